"""Collects the sources of the site: the pages in docs/, and every file of the repository that their links reach."""

import os
import re
import shutil
from pathlib import Path

from markup import format_code, join_blocks
from repository import DOCS, ROOT, read_text

CODE_OR_LINK = re.compile(r"^```.*?^```|`[^`\n]*`|(?<=\]\()(?P<path>[^)\s:#]+)(?=[)#])", re.MULTILINE | re.DOTALL)
LEADING_COMMENT = re.compile(r"\A<!--.*?-->\s*", re.DOTALL)
TABLE_ROW = re.compile(r"^\|.*", re.MULTILINE)
KEY_TABLE = re.compile(r"^\| key \|.*\n(?:\|.*\n)+", re.MULTILINE)
KIND_ROW = re.compile(r"^\| (`[\w.]+: [^|]*) (?:\| )+?(\(default\) )?\| \| ([^|].*) \|\n", re.MULTILINE)
COPIED_SUFFIXES = {".png", ".jpg", ".svg", ".pdf", ".zip", ".gz", ".npz", ".csv", ".safetensors"}
LANGUAGES = {".cs": "csharp", ".py": "python", ".yaml": "yaml", ".yml": "yaml", ".proto": "protobuf", ".js": "javascript", ".sh": "bash"}
SOURCE_DIRECTORY = "source"


def stage_pages(directory: Path) -> None:
    """Write the files for MkDocs to `directory`. Links to missing files are kept, so that MkDocs reports them."""
    pending = set(DOCS.rglob("*.md"))
    staged: set[Path] = set()
    while pending:
        source = pending.pop()
        staged.add(source)
        _stage_file(source, directory / locate_on_site(source))
        if source.suffix == ".md":
            pending |= _list_targets(source) - staged


def locate_on_site(source: Path) -> Path:
    """Return the path of a repository file among the staged files."""
    if source.suffix != ".md" and source.suffix not in COPIED_SUFFIXES:
        # MkDocs skips names that start with a dot.
        parts = [part.lstrip(".") for part in source.relative_to(ROOT).parts]
        return Path(SOURCE_DIRECTORY, f"{'/'.join(parts)}.md")
    if source.is_relative_to(DOCS):
        return source.relative_to(DOCS)
    return "repository" / source.relative_to(ROOT)


def resolve_link(page: Path, link: str) -> Path | None:
    """Return the file or directory that a relative link shows, or None if the repository lacks it."""
    target = (page.parent / link).resolve()
    if not target.is_relative_to(ROOT) or not target.exists():
        return None
    readme = target / "README.md"
    return readme if readme.exists() else target


def _list_targets(page: Path) -> set[Path]:
    targets = [resolve_link(page, link) for link in CODE_OR_LINK.findall(read_text(page)) if link]
    return {target for target in targets if target}


def _stage_file(source: Path, destination: Path) -> None:
    destination.parent.mkdir(parents=True, exist_ok=True)
    if source.suffix in COPIED_SUFFIXES:
        shutil.copyfile(source, destination)
    elif source.suffix == ".md":
        destination.write_text(_convert_page(source), encoding="utf-8")
    else:
        destination.write_text(_render_source(source), encoding="utf-8")


def _convert_page(page: Path) -> str:
    # MkDocs finds a page's title only on its first line.
    text = LEADING_COMMENT.sub("", read_text(page))
    text = CODE_OR_LINK.sub(lambda match: _rewrite_link(page, match), text)
    # MkDocs drops the # at the end of a heading such as "Extending Starling in C#", unless another one closes the heading.
    text = re.sub(r"^#+ .*C#$", r"\g<0> #", text, flags=re.MULTILINE)
    text = KEY_TABLE.sub(_separate_kinds, text)
    return TABLE_ROW.sub(_unescape_pipes, text)


def _separate_kinds(table: re.Match[str]) -> str:
    """Give the kinds in a table of keys their own table, because their empty cells would squeeze their descriptions."""
    rows = [f"| {kind} {default}| {description} |\n" for kind, default, description in KIND_ROW.findall(table[0])]
    if not rows:
        return table[0]
    return "".join(["| kind | description |\n|---|---|\n", *rows, "\n", KIND_ROW.sub("", table[0])])


def _rewrite_link(page: Path, match: re.Match[str]) -> str:
    if match["path"] and (target := resolve_link(page, match["path"])):
        return os.path.relpath(locate_on_site(target), locate_on_site(page).parent)
    return match[0]


def _unescape_pipes(row: re.Match[str]) -> str:
    """Remove the backslash that GitHub needs before a pipe in a table's code, because MkDocs would show it."""
    return re.sub("`[^`]*`", lambda code: code[0].replace(r"\|", "|"), row[0])


def _render_source(source: Path) -> str:
    """Return a page with the text of a file, or with the names in a directory."""
    if source.is_dir():
        content = "\n".join(sorted(os.listdir(source)))
    else:
        content = read_text(source)
    code = format_code(content.rstrip(), LANGUAGES.get(source.suffix, "text"))
    return join_blocks([f"# {source.name}", f"This is `{source.relative_to(ROOT)}` in the repository.", code])
