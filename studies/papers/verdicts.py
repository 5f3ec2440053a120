"""The rule that turns a claim of claims.yaml and the rows of its study's runs.csv into a verdict."""
from __future__ import annotations

import math
import statistics
from dataclasses import dataclass
from typing import Any

from scipy import stats

Row = dict[str, str]
MINIMUM_SEEDS = 3
MAXIMUM_EXTRA_DIGITS = 4


@dataclass(frozen=True)
class Quantity:
    """One number per seed. README.md describes the fields."""

    arm: str
    cell: str = ""
    versus: str = ""
    versus_cell: str = ""
    column: str = "last_quarter"
    scale: str = "points"
    factor: float = 1

    def __post_init__(self) -> None:
        if self.scale not in ("points", "plain", "log"):
            raise ValueError(f"claims.yaml: '{self.scale}' is not a scale; use points, plain or log.")

    def list_runs(self, seed: int) -> list[tuple[str, str, int]]:
        runs = [(self.arm, self.cell, seed)]
        if self.versus:
            runs.append((self.versus, self.versus_cell, seed))
        return runs

    def read_value(self, row: Row) -> float:
        value = self.factor * float(row[self.column])
        if self.scale == "log":
            return math.log(value)
        return 100 * value if self.scale == "points" else value

    def measure_seed(self, rows: list[Row]) -> float:
        value = self.read_value(rows[0])
        return value - self.read_value(rows[1]) if self.versus else value

    def undo_logarithm(self, value: float) -> float:
        return math.exp(value) if self.scale == "log" else value

    def format_value(self, value: float, extra_digits: int = 0) -> str:
        sign = "+" if self.versus and self.scale != "log" else ""
        if self.scale == "points":
            digits = 2 if abs(value) < 0.05 else 1
            text = f"{value:{sign}.{digits + extra_digits}f}"
        elif abs(value) >= 100:
            text = f"{value:{sign},.{extra_digits}f}"
        else:
            text = f"{value:{sign}#.{3 + extra_digits}g}"
        return text.replace("-", "−")

    def format_interval_end(self, value: float, region: list[float]) -> str:
        """Adds digits until the reader can see on which side of the region's ends the value lies."""
        for extra_digits in range(MAXIMUM_EXTRA_DIGITS + 1):
            text = self.format_value(value, extra_digits)
            shown = float(text.replace("−", "-").replace(",", ""))
            if all(shown != end and (shown < end) == (value < end) for end in region):
                break
        return text


def identify_run(row: Row) -> tuple[str, str, int]:
    return row["arm"], row.get("cell", ""), int(row["seed"])


def compute_interval(values: list[float]) -> tuple[float, float, float]:
    """Returns the mean, and the ends of its two-sided 95 % t interval."""
    mean = statistics.fmean(values)
    margin = stats.t.ppf(0.975, len(values) - 1) * statistics.stdev(values) / math.sqrt(len(values))
    return mean, mean - margin, mean + margin


def judge_interval(low: float, high: float, region: list[float]) -> str:
    if region[0] < low and high < region[1]:
        return "supported"
    if high < region[0] or low > region[1]:
        return "contradicted"
    return "undecided"


def judge_deterministic_run(quantity: Quantity, region: Any, row: Row) -> tuple[str, str]:
    expects_divergence = region == "diverged"
    if row["status"] == "diverged":
        return f"diverges in step {int(row['final_round']) + 1:,}", "supported" if expects_divergence else "contradicted"
    value = quantity.undo_logarithm(quantity.read_value(row))
    return quantity.format_value(value), "contradicted" if expects_divergence else judge_interval(value, value, region)


def judge_seeds(quantity: Quantity, region: list[float], seeds: list[list[Row]]) -> tuple[str, str]:
    diverged = sum(any(row["status"] == "diverged" for row in rows) for rows in seeds)
    if diverged:
        return f"{diverged} of {len(seeds)} seeds diverged", "undecided"
    missed = sum(any(not row[quantity.column] for row in rows) for rows in seeds)
    if missed:
        return f"{missed} of {len(seeds)} seeds missed the target", "undecided"
    values = [quantity.measure_seed(rows) for rows in seeds]
    if len(values) < MINIMUM_SEEDS:
        return ", ".join(quantity.format_value(quantity.undo_logarithm(value)) for value in values), "none"
    mean, low, high = map(quantity.undo_logarithm, compute_interval(values))
    interval = " to ".join(quantity.format_interval_end(end, region) for end in (low, high))
    return f"{quantity.format_value(mean)} ({interval})", judge_interval(low, high, region)


def judge_claim(study: dict[str, Any], claim: dict[str, Any], rows: list[Row]) -> tuple[str, str]:
    """Returns the result and the verdict. Exactly the declared seeds count, so there is no verdict until all have run."""
    quantity = Quantity(**claim["quantity"])
    runs = {identify_run(row): row for row in rows}
    planned = [quantity.list_runs(seed) for seed in study["seeds"]]
    finished = [[runs[key] for key in keys] for keys in planned if all(key in runs for key in keys)]
    if len(finished) < len(planned):
        return f"{len(finished)} of {len(planned)} seeds have run", "none"
    if study.get("deterministic"):
        return judge_deterministic_run(quantity, claim["region"], finished[0][0])
    return judge_seeds(quantity, claim["region"], finished)
