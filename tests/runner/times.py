#!/usr/bin/env python3
"""Prints the longest stages, jobs and tests from the results in .starling/tests, or in the given directories."""

import sys
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path
from xml.etree import ElementTree

# A name and its seconds.
Time = tuple[str, float]


def read_job(file: Path) -> Iterator[Time]:
    *_, wall, cpu = file.read_text().split()
    yield f"{file.parent.name}: {file.stem} (CPU {cpu} s)", float(wall)


def read_cpu_seconds(file: Path) -> float:
    return float(file.with_suffix(".counts").read_text().split()[-1])


def read_stage(file: Path) -> Iterator[Time]:
    yield file.parent.name, read_cpu_seconds(file)


def estimate_classes(file: Path) -> Iterator[Time]:
    """The classes of a job run in one process, so its CPU time is divided in proportion to their durations."""
    methods = list(read_dotnet_tests(file))
    share = read_cpu_seconds(file) / (sum(seconds for _, seconds in methods) or 1)
    for name, seconds in methods:
        yield name.rpartition(".")[0], share * seconds


def read_dotnet_tests(file: Path) -> Iterator[Time]:
    for result in ElementTree.parse(file).iterfind(".//{*}UnitTestResult"):
        hours, minutes, seconds = map(float, result.get("duration", "0:0:0").split(":"))
        method = result.attrib["testName"].partition("(")[0].split(".")[-2:]
        yield f"{file.parent.name}: {file.stem}: {'.'.join(method)}", 3600 * hours + 60 * minutes + seconds


def read_pytest_cases(file: Path) -> Iterator[Time]:
    for case in ElementTree.parse(file).iter("testcase"):
        module = case.get("classname", "").rpartition(".")[2]
        yield f"{file.stem}: {module}.py", float(case.get("time", 0))


def print_longest(title: str, count: int, times: Iterable[Time]) -> None:
    totals: dict[str, float] = defaultdict(float)
    for name, seconds in times:
        totals[name] += seconds
    if totals:
        print(f"The longest {title}:")
    for name in sorted(totals, key=lambda name: -totals[name])[:count]:
        print(f"{totals[name]:7.1f} s  {name}")


def main() -> None:
    folders = [Path(name) for name in sys.argv[1:]] or list(Path(__file__).resolve().parents[2].glob(".starling/tests/*"))
    for title, count, pattern, read in [
        ("stages, by CPU time", 10, "*.counts", read_stage),
        ("jobs", 10, "*.counts", read_job),
        ("test classes, by estimated CPU time", 30, "*.trx", estimate_classes),
        ("test methods", 30, "*.trx", read_dotnet_tests),
        ("pytest files", 30, "*.xml", read_pytest_cases),
    ]:
        files = [file for folder in folders for file in folder.glob(pattern)]
        print_longest(title, count, (time for file in files for time in read(file)))


if __name__ == "__main__":
    main()
