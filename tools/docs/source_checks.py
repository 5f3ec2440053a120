"""Compares the hand-written tables of the command reference with the product's source."""

import functools
import re

from repository import ROOT, DocumentationError, read_text

# The engine and the Python package pass these to their own child processes.
INTERNAL_VARIABLES = {
    "STARLING_HAS_TERMINAL", "STARLING_PROJECT_ROOT", "STARLING_RUNS_ON_GPU", "STARLING_SCRIPT_VALUES", "STARLING_SITE_OPTIONS",
    "STARLING_STOP_FILE",
}
VARIABLE_READ = re.compile(r'(?:\b(?:GetEnvironmentVariable|ExternalValues\.Variable|environ\.get|getenv)\(|\benviron\[(?!\S+ = ))("?\w+)')


def check_variables(page: str) -> None:
    """Raise DocumentationError if the page lacks an environment variable that the source reads, or has one that the source lacks."""
    documented = set(re.findall(r"^\| `(\w+)` \|", page, re.MULTILINE))
    used = {name for source in _read_sources() for name in _find_variables(source)}
    _require_equal("environment variables", documented, used - INTERNAL_VARIABLES)


def check_exit_codes(page: str) -> None:
    """Raise DocumentationError unless the page lists exactly the exit codes of the source."""
    documented = set(re.findall(r"^\| (\d+) \|", page, re.MULTILINE))
    used = set()
    for source in _read_sources():
        used.update(re.findall(r"(?:const int \w*ExitCode = |Environment\.Exit\()(\d+)", source))
        for body in re.findall(r"class ExitCode\n\{(.*?)\n\}", source, re.DOTALL):
            used.update(re.findall(r"const int \w+ = (\d+)", body))
    _require_equal("exit codes", documented, used)


def _find_variables(source: str) -> set[str]:
    # The server reads OpenTelemetry's variables by their prefix, and names the ones that it inspects in constants.
    names = set(re.findall(r'"(OTEL_\w+)";', source))
    constants = dict(re.findall(r'\b(\w+) = "(\w+)"', source))
    for argument in VARIABLE_READ.findall(source):
        if argument.startswith('"'):
            names.add(argument.removeprefix('"'))
        elif argument in constants:
            names.add(constants[argument])
    return names | set(re.findall(r"STARLING_[A-Z_]+", source))


@functools.cache
def _read_sources() -> list[str]:
    paths = [*ROOT.glob("src/**/*.cs"), *ROOT.glob("python/starling/**/*.py")]
    return [read_text(path) for path in paths if {"bin", "obj"}.isdisjoint(path.relative_to(ROOT).parts)]


def _require_equal(subject: str, documented: set[str], used: set[str]) -> None:
    if missing := used - documented:
        raise DocumentationError(f"Add these {subject} to tools/docs/Templates/commands.md: {', '.join(sorted(missing))}")
    if unused := documented - used:
        raise DocumentationError(f"tools/docs/Templates/commands.md lists {subject} that the source lacks: {', '.join(sorted(unused))}")
