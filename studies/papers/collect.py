"""Records a study's results, judges all claims of claims.yaml, and writes the tables of verdicts into docs/concepts/reproductions.md."""
import argparse
import re
from pathlib import Path
from typing import Any

import yaml

from finished_runs import restore_runs
from results import locate_archives, read_results, replace_text, store_results
from verdicts import judge_claim

PAPERS = Path(__file__).resolve().parent
PAGE = PAPERS.parents[1] / "docs" / "concepts" / "reproductions.md"
COLUMNS = {
    "published": ["Study", "Claim", "Published", "Starling", "Verdict"],
    "scaled-down": ["Study", "Claim", "Starling", "Verdict"],
}


def read_studies() -> list[dict[str, Any]]:
    return list(yaml.safe_load((PAPERS / "claims.yaml").read_bytes()))


def link_study(study: dict[str, Any]) -> str:
    anchor = re.sub(r"[^a-z0-9 -]", "", study["title"].lower()).replace(" ", "-")
    mark = " †" if study.get("reanalysis") else ""
    return f"[{study['title']}](../../studies/papers/RESULTS.md#{anchor}){mark}"


def render_table(studies: list[dict[str, Any]], columns: list[str]) -> str:
    lines = [columns, ["---"] * len(columns)]
    for study in studies:
        rows = read_results(study["study"])
        for number, claim in enumerate(study["claims"]):
            result, verdict = judge_claim(study, claim, rows)
            cells = {
                "Study": link_study(study) if number == 0 else "",
                "Claim": claim["text"],
                "Published": claim.get("published"),
                "Starling": result,
                "Verdict": f"**{verdict}**" if verdict == "contradicted" else verdict,
            }
            lines.append([cells[column] for column in columns])
    return "".join(f"| {' | '.join(line)} |\n" for line in lines)


def render_page() -> str:
    """Returns the page with the tables that follow from the recorded results."""
    page = PAGE.read_text(encoding="utf-8")
    for name, columns in COLUMNS.items():
        marker = f"<!-- collect.py: {name} -->\n"
        start = page.index(marker) + len(marker)
        end = page.index("<!-- end -->", start)
        table = render_table([study for study in read_studies() if study["table"] == name], columns)
        page = f"{page[:start]}\n{table}\n{page[end:]}"
    return page


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("study", type=Path, nargs="?", help="a study directory, such as runs/papers/fedau, which may be unfinished")
    parser.add_argument("tables", type=Path, nargs="?", help="the directory with its table and figure, if that is another")
    parser.add_argument("--restore", type=Path, metavar="STUDY", help="only unpack the recorded runs into this study directory")
    arguments = parser.parse_args()
    if arguments.restore:
        restore_runs(arguments.restore, locate_archives(arguments.restore.name))
        return
    if arguments.study:
        targets = {study["study"]: study.get("target", {}) for study in read_studies()}
        store_results(arguments.study, arguments.tables or arguments.study, targets.get(arguments.study.name, {}))
    replace_text(PAGE, render_page())


if __name__ == "__main__":
    main()
