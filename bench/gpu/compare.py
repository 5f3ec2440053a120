#!/usr/bin/env python3
"""Compares Starling with plain PyTorch scripts on a GPU.

It runs $STARLING, or else the starling of this checkout. Both programs use the PyTorch of $STARLING_PYTHON, or else of this interpreter.
"""
from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Sequence
from functools import partial

from programs import MeasurementError, Timing, locate_dataset, prepare_starling, time_script, time_starling
from workloads import WORKLOADS

COLUMNS = ("workload    ", "round, Starling", "round, script", "Starling / script", "command, Starling", "command, script")
SKIPPED = "-"
FAILED = "failed"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"the workloads to run (default: all): {', '.join(WORKLOADS)}")
    parser.add_argument("--device", default="cuda", help="cuda (the default), cuda:N, or cpu to try the command")
    parser.add_argument(
        "--rounds", type=int, metavar="N",
        help="the number of rounds, of which the first half is the warm-up; one more round follows for the evaluation (default: 2 to 10)")
    parser.add_argument("--only", choices=["starling", "script"], help="run only this program")
    parser.add_argument(
        "--set", action="append", default=[], dest="overrides", metavar="KEY=VALUE",
        help="override a key of Starling's experiment file, without changing the script; can be repeated")
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.names if name not in WORKLOADS]:
        parser.error(f"unknown workload {', '.join(unknown)}; choose from {', '.join(WORKLOADS)}")
    if arguments.rounds is not None and arguments.rounds < 2:
        parser.error("--rounds must be at least 2, because the first round is a warm-up")
    return arguments


def measure(run: Callable[[], Timing]) -> Timing | str:
    """Return the timing of a program. A failure is reported, and does not stop the other measurements."""
    try:
        return run()
    except MeasurementError as error:
        print(error, file=sys.stderr, flush=True)
        return FAILED


def format_results(starling: Timing | str, script: Timing | str) -> list[str]:
    rounds = [f"{result.round_seconds:.4f} s" if isinstance(result, Timing) else result for result in (starling, script)]
    commands = [f"{result.command_seconds:.1f} s" if isinstance(result, Timing) else result for result in (starling, script)]
    ratio = f"{starling.round_seconds / script.round_seconds:.2f}" if isinstance(starling, Timing) and isinstance(script, Timing) else SKIPPED
    return [*rounds, ratio, *commands]


def print_row(cells: Sequence[str]) -> None:
    """Print a row of a Markdown table."""
    print("|", " | ".join(cell.ljust(len(column)) for cell, column in zip(cells, COLUMNS)), "|", flush=True)


def main() -> int:
    arguments = parse_arguments()
    try:
        if arguments.only != "script":
            prepare_starling()
        dataset = locate_dataset()
    except MeasurementError as error:
        print(error, file=sys.stderr)
        return 1

    print_row(COLUMNS)
    print_row(["-" * len(column) for column in COLUMNS])
    has_failed = False
    for name in arguments.names or WORKLOADS:
        rounds = arguments.rounds or WORKLOADS[name].default_rounds
        script = SKIPPED if arguments.only == "starling" else measure(partial(time_script, name, rounds, arguments.device, dataset))
        starling = SKIPPED if arguments.only == "script" else measure(partial(time_starling, name, rounds, arguments.device, arguments.overrides))
        print_row([name, *format_results(starling, script)])
        has_failed |= FAILED in (starling, script)
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
