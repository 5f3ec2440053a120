#!/usr/bin/env python3
"""Builds the documentation site in artifacts/site, and fails on a broken link or anchor."""

import argparse
import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from link_checks import check_links
from navigation import read_navigation
from repository import ROOT, TOOLS, DocumentationError, read_text
from staging import SOURCE_DIRECTORY, stage_pages

SITE = ROOT / "artifacts/site"
UNSEARCHED = (f"{SOURCE_DIRECTORY}/", "repository/tests/", "repository/studies/", "repository/bench/")


def run_mkdocs(directory: Path) -> None:
    """Build the site from the pages in `directory`/docs."""
    settings = {"INHERIT": str(TOOLS / "mkdocs.yml"), "site_dir": str(SITE), "nav": read_navigation()}
    (directory / "mkdocs.yml").write_text(json.dumps(settings), encoding="utf-8")
    # With --quiet, --strict would not count warnings.
    result = subprocess.run(["mkdocs", "build", "--strict"], cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if result.returncode != 0:
        raise DocumentationError(result.stdout)


def exclude_sources_from_search() -> None:
    """Keep source files, and the pages of tests, studies and benchmarks, from displacing the manual in search results."""
    path = SITE / "search/search_index.json"
    index = json.loads(read_text(path))
    index["docs"] = [entry for entry in index["docs"] if not entry["location"].startswith(UNSEARCHED)]
    path.write_text(json.dumps(index), encoding="utf-8")


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    if not shutil.which("mkdocs"):
        raise DocumentationError("MkDocs is missing. On Debian, run: apt-get install mkdocs mkdocs-material python3-pymdownx python3-pygments")
    with tempfile.TemporaryDirectory() as directory:
        stage_pages(Path(directory, "docs"))
        shutil.copytree(TOOLS / "theme", Path(directory, "theme"))
        run_mkdocs(Path(directory))
    exclude_sources_from_search()
    check_links(SITE)
    print(f"The site is built. To read and search it, run: python3 -m http.server --bind 127.0.0.1 --directory {SITE}")


if __name__ == "__main__":
    try:
        main()
    except DocumentationError as error:
        sys.exit(str(error))
