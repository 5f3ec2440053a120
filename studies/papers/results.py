"""Copies the results of a study from its run directories to its `results` directory."""
import csv
import io
import json
import os
import shutil
import statistics
from pathlib import Path
from typing import Any

from finished_runs import FINAL_STATUSES, save_runs
from verdicts import Row, identify_run

FINAL_COLUMNS = ["round", "test_accuracy", "mean_node_accuracy", "consensus_distance", "test_loss"]


def read_rows(path: Path) -> list[Row]:
    with path.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))


def locate_results(study: str) -> Path:
    return Path(__file__).parent / study / "results"


def locate_archives(study: str) -> Path:
    return locate_results(study) / "finished"


def read_results(study: str) -> list[Row]:
    path = locate_results(study) / "runs.csv"
    return read_rows(path) if path.exists() else []


def average_last_quarter(rounds: list[Row], column: str) -> str:
    start = 0.75 * int(rounds[-1]["round"])
    values = [float(record[column]) for record in rounds if int(record["round"]) > start and record[column]]
    return f"{statistics.fmean(values):.10g}" if values else ""


def count_rounds_to_target(rounds: list[Row], target: dict[str, Any]) -> str:
    low, high = target["region"]
    for record in rounds:
        value = record[target["column"]]
        if value and low <= float(value) <= high:
            return record["round"]
    return ""


def describe_run(directory: Path, target: dict[str, Any]) -> Row:
    rounds = read_rows(directory / "metrics.csv")
    row = {f"final_{column}": rounds[-1][column] for column in FINAL_COLUMNS}
    for column in ["bytes_up", "bytes_down"]:
        row[column] = str(sum(int(record[column]) for record in rounds))
    row["final_hash"] = json.loads((directory / "manifest.json").read_bytes())["hashes"]["final"]
    row["last_quarter_test_accuracy"] = average_last_quarter(rounds, "test_accuracy")
    if target:
        row["rounds_to_target"] = count_rounds_to_target(rounds, target)
    return row


def describe_finished_study(study: Path, tables: Path, target: dict[str, Any]) -> list[Row]:
    design = json.loads((study / "study.json").read_bytes())
    folders = {}
    for arm in design["arms"]:
        cell = " ".join(arm.get("setting", {}).values())
        for run in arm["runs"]:
            folders[arm["name"], cell, run["seed"]] = study / run["folder"]
    rows = read_rows(tables / "runs.csv")
    for row in rows:
        if "varied" in design:
            row["cell"] = " ".join(row.pop(key) for key in design["varied"])
        row.update(describe_run(folders[identify_run(row)], target))
    return rows


def describe_unfinished_study(study: Path, target: dict[str, Any]) -> list[Row]:
    design = json.loads((study / "study.json").read_bytes())
    if "varied" in design:
        raise SystemExit(f"{study}: this sweep has no table yet. Finish it with run.sh.")
    measure = design.get("measure", "test_accuracy")
    rows = []
    for path in sorted(study.glob("*/*/manifest.json")):
        manifest = json.loads(path.read_bytes())
        if manifest["status"] in FINAL_STATUSES and manifest["seed"] in design["seeds"]:
            row = {"arm": manifest["name"], "seed": str(manifest["seed"]), "status": manifest["status"], "measure": measure}
            row["last_quarter"] = average_last_quarter(read_rows(path.with_name("metrics.csv")), measure)
            rows.append(row | describe_run(path.parent, target))
    return rows


def replace_text(path: Path, text: str) -> None:
    temporary = path.with_suffix(f".{os.getpid()}.partial")
    temporary.write_bytes(text.encode())
    temporary.replace(path)


def copy_tables(study: Path, tables: Path, results: Path) -> None:
    sources = {f"{path.parent.name}.txt": path for path in study.glob("other-tables/*/table.txt")}
    sources |= {name: tables / name for name in ["table.txt", "figure.svg"]}
    for name, path in sources.items():
        replace_text(results / name, path.read_text(encoding="utf-8"))


def store_results(study: Path, tables: Path, target: dict[str, Any]) -> None:
    """Records the runs that have ended, and keeps the recorded runs that the directory lacks."""
    is_finished = (tables / "runs.csv").exists()
    if is_finished:
        rows = describe_finished_study(study, tables, target)
    else:
        save_runs(study, locate_archives(study.name))
        rows = describe_unfinished_study(study, target)
    if not rows:
        raise SystemExit(f"{study}: no run has ended yet. Continue the study with run.sh.")
    present = {identify_run(row) for row in rows}
    rows += [row for row in read_results(study.name) if identify_run(row) not in present]
    text = io.StringIO()
    columns = dict.fromkeys(column for row in rows for column in row)
    writer = csv.DictWriter(text, list(columns), lineterminator="\n")
    writer.writeheader()
    writer.writerows(rows)
    results = locate_results(study.name)
    results.mkdir(parents=True, exist_ok=True)
    replace_text(results / "runs.csv", text.getvalue())
    if is_finished:
        copy_tables(study, tables, results)
        shutil.rmtree(locate_archives(study.name), ignore_errors=True)
