"""Derives the site's navigation from the headings and tables of docs/index.md."""

import re

from repository import DOCS, DocumentationError, read_text
from staging import locate_on_site

Entry = dict[str, str]
Group = dict[str, list[Entry]]


def read_navigation() -> list[Entry | Group]:
    """Return MkDocs' `nav`. Raises DocumentationError if the index lacks or misnames a page of docs/."""
    navigation: list[Entry | Group] = [{"Home": "index.md"}]
    unlisted = {page.relative_to(DOCS).as_posix() for page in DOCS.glob("*/*.md")}
    _, *sections = read_text(DOCS / "index.md").split("\n## ")
    for section in sections:
        entries = []
        for title, link in re.findall(r"^\| \[(.+?)\]\((.+?)\)", section, re.MULTILINE):
            page = (DOCS / link).resolve()
            if page.is_relative_to(DOCS) and f"# {title}" not in read_text(page).splitlines():
                raise DocumentationError(f'docs/index.md calls {link} "{title}". Use the title of the page instead.')
            entries.append({title: locate_on_site(page).as_posix()})
            unlisted.discard(link)
        heading = section.splitlines()[0]
        navigation.append({heading: entries})
    if unlisted:
        raise DocumentationError(f"Add these pages to docs/index.md: {', '.join(sorted(unlisted))}")
    return navigation
