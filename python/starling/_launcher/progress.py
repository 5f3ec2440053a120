"""Reads the engine's JSON events: shows progress on standard error, and passes rounds to `on_round`."""

from __future__ import annotations

import json
import sys
import time
from collections import Counter
from typing import Any, Callable, Dict, Mapping, Optional

from .._results import columns
from .status_line import STATUS

OnRound = Optional[Callable[[Dict[str, Any]], object]]

# The seconds between two lines of progress in a terminal or notebook, and in a log.
_WATCHED, _LOGGED = 0.2, 10.0
_BAR = 20       # characters


class _Display:
    def __init__(self, on_round: OnRound) -> None:
        if on_round is not None and not callable(on_round):
            raise TypeError(f"on_round: give a function that takes a dict, such as print, not an instance of {type(on_round).__name__}")
        self._on_round = on_round
        self._is_watched = sys.stderr.isatty() or "ipykernel" in sys.modules
        self._shown = time.monotonic()

    def _is_due(self) -> bool:
        return time.monotonic() - self._shown >= (_WATCHED if self._is_watched else _LOGGED)

    def _draw(self, fraction: float, text: str) -> None:
        if self._is_watched:
            STATUS.replace(f"[{'#' * int(_BAR * fraction):<{_BAR}}] {text}")
        else:
            STATUS.write_above(f"{text}\n")
        self._shown = time.monotonic()


class Progress(_Display):
    """Follows one run."""

    def __init__(self, on_round: OnRound = None) -> None:
        super().__init__(on_round)
        self.directory = ""
        self._plan: Dict[str, Any] = {}
        self._score = ""

    def show(self, line: str) -> None:
        """Handle one line of the engine's output."""
        event = parse_event(line)
        kind = event.pop("event", None)
        if kind == "started":
            self._plan, self._shown = event, time.monotonic()
            for note in event.get("notes", []):
                STATUS.write_above(f"{note}\n")
        elif kind == "round":
            self._take_score(self._plan.get("measure"), event)
            if self._is_due():
                self._draw_round(event["round"])
            if self._on_round is not None:
                self._on_round(_select_measured(event))
        elif kind == "finished":
            self.directory = event["directory"]
            for finding in event.get("findings", []):
                if finding["severity"] != "advice" and finding["text"] not in self._plan.get("notes", []):
                    STATUS.write_above(f"{finding['text']}\n")
            self._take_score(event.get("measure"), event)
            if self._is_watched:
                self._draw_round(event["rounds"])

    def _take_score(self, measure: Optional[str], event: Mapping[str, Any]) -> None:
        if measure is None or not isinstance(value := event.get(measure), (int, float)):
            return
        title = "accuracy" if measure == "test_accuracy" else measure.replace("_", " ")
        self._score = f", {title} {100 * value:5.1f} %" if measure.endswith("accuracy") else f", {title} {value:.4g}"

    def _draw_round(self, done: int) -> None:
        self._draw(done / self._plan["rounds"], f"{self._plan['name']}: round {done}/{self._plan['rounds']}{self._score}")


class StudyProgress(_Display):
    """Follows a study."""

    def __init__(self, on_round: OnRound) -> None:
        super().__init__(on_round)
        self._total = 0
        self._ended: Counter[str] = Counter()

    def show(self, line: str) -> None:
        """Handle one line of the engine's output."""
        event = parse_event(line)
        kind = event.get("event")
        if kind == "planned":
            self._total = event["runs"]
        if kind in ("planned", "waiting"):
            STATUS.write_above(f"{event['message']}\n")
        elif kind == "progress" and self._is_due():
            phase = "tuning" if event["is_tuning"] else "training"
            left = f", about {event['time_left']} left" if event["time_left"] else ""
            self._draw(event["fraction"], f"{phase}: {self._describe_runs()}{left}")
        elif kind == "finished":
            # Tuning can add runs.
            self._total = event["runs"]
            self._ended[_classify_run(event)] += 1
            if sum(self._ended.values()) == self._total:
                self._draw(1, f"done: {self._describe_runs()}")
        elif kind == "round" and self._on_round is not None:
            self._on_round(_label_round(event))

    def _describe_runs(self) -> str:
        runs = f"{sum(self._ended.values())}/{self._total} runs"
        counts = ", ".join(f"{self._ended[kind]} {kind}" for kind in ("kept", "tuning", "trained") if self._ended[kind])
        return f"{runs} ({counts})" if counts else runs


def parse_event(line: str) -> Dict[str, Any]:
    """Return the JSON object of a line. It is empty for other output."""
    return dict(json.loads(line)) if line.startswith("{") else {}


def _classify_run(event: Mapping[str, Any]) -> str:
    if event["is_reused"]:
        return "kept"
    return "tuning" if event["is_trial"] else "trained"


def _label_round(event: Mapping[str, Any]) -> Dict[str, Any]:
    setting = {key: columns.parse_label(label) for key, label in event["setting"].items()}
    return dict(arm=event["arm"], setting=setting, seed=event["seed"], **_select_measured(event["values"]))


# JSON has NaN and the infinities as strings.
def _select_measured(values: Mapping[str, Any]) -> Dict[str, Any]:
    measured = {name: value for name, value in values.items() if value is not None and name != "state_hash"}
    return {name: float(value) if isinstance(value, str) else value for name, value in measured.items()}
