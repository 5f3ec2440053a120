"""Generates docs/reference/commands.md from the help texts, which SnapshotTests keeps equal to the tool's."""

import re
from collections.abc import Iterator

from markup import format_code, format_table, join_blocks, link_heading
from repository import ROOT, read_template, read_text
from source_checks import check_exit_codes, check_variables

SNAPSHOTS = ROOT / "tests/Client.Tests/Snapshots"
# Any other section of a help text is a group of commands.
OTHER_SECTIONS = {"Description", "Usage", "Arguments", "Options", "Examples", "Get started"}
CODE_OR_NAME = re.compile(r"`[^`]*`|(?P<name>--[a-z][a-z-]*(?: -(?=[,:]))?|\bSTARLING_\w+)")


def render_page() -> str:
    template = read_template("commands")
    check_exit_codes(template)
    check_variables(template)
    return template.format(commands=join_blocks(_render_command([])))


def _render_command(words: list[str]) -> Iterator[str]:
    """Yield the blocks of a command, followed by those of its subcommands."""
    sections = _read_help(words)
    title = " ".join(["starling", *words])
    level = "###" if len(words) > 1 else "##"
    yield f"{level} {title}"
    yield _mark_names(" ".join(sections["Description"]))
    yield format_code("\n".join(sections["Usage"]))

    parameters = sections.get("Arguments", []) + sections["Options"]
    rows = [_describe_parameter(line) for line in parameters if not line.startswith(("-?", "-h,"))]
    yield format_table(["Argument or option", "Description"], rows)

    subcommands = []
    for group, lines in sections.items():
        if group in OTHER_SECTIONS:
            continue
        names = [line.split()[0] for line in lines]
        rows = [[link_heading(f"{title} {name}"), _summarise_command([*words, name])] for name in names]
        yield format_table(["Command" if words else group, "Description"], rows)
        subcommands += names

    if "Examples" in sections:
        yield "Examples:"
        yield format_code("\n".join(sections["Examples"]))
    for name in subcommands:
        yield from _render_command([*words, name])


def _read_help(words: list[str]) -> dict[str, list[str]]:
    """Return the lines of a command's help by section."""
    name = "-".join(["help", *words])
    text = read_text(SNAPSHOTS / f"{name}.txt")
    sections = {}
    for section in text.strip().split("\n\n"):
        heading, *lines = section.strip().splitlines()
        sections[heading.removesuffix(":")] = [line.strip() for line in lines]
    return sections


def _summarise_command(words: list[str]) -> str:
    description = _read_help(words)["Description"][0]
    sentences = re.split(r"(?<=\.) ", description)
    return _mark_names(sentences[0])


def _describe_parameter(line: str) -> list[str]:
    syntax, description = re.split(r" {2,}", line, maxsplit=1)
    description = re.sub(r"\[default: (.+)\]$", r"Default: `\1`.", description)
    if syntax.endswith(" (REQUIRED)"):
        syntax = syntax.removesuffix(" (REQUIRED)")
        description = f"**Required.** {description}"
    return [f"`{syntax}`", _mark_names(description)]


def _mark_names(text: str) -> str:
    """Format options and environment variables as code."""
    return CODE_OR_NAME.sub(lambda match: f"`{match[0]}`" if match["name"] else match[0], text)
