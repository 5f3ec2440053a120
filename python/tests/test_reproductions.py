"""The rule for verdicts in studies/papers, and the cells of EControl's Figure 6."""
import csv
import importlib
import json
import math
import shutil
import sys

import pytest

from conftest import ROOT, call

PAPERS = ROOT / "studies" / "papers"
SCRIPTS = ["collect", "finished_runs", "results", "verdicts"]


@pytest.fixture
def collect(monkeypatch):
    pytest.importorskip("scipy")
    monkeypatch.syspath_prepend(str(PAPERS))
    for name in SCRIPTS:
        monkeypatch.delitem(sys.modules, name, raising=False)
    yield importlib.import_module("collect")
    for name in SCRIPTS:
        del sys.modules[name]


def list_runs(arm, values):
    return [
        {"arm": arm, "seed": str(seed), "status": "diverged" if value is None else "complete", "last_quarter": str(value)}
        for seed, value in enumerate(values)
    ]


def judge(collect, rows, region, seeds=3, **quantity):
    return collect.judge_claim({"seeds": range(seeds)}, {"quantity": {"arm": "a", **quantity}, "region": region}, rows)


def test_the_page_has_the_tables_that_follow_from_the_recorded_runs(collect):
    assert collect.PAGE.read_text(encoding="utf-8") == collect.render_page()


def test_a_finished_study_has_every_run_that_its_claims_name(collect):
    finished = [study for study in collect.read_studies() if (PAPERS / study["study"] / "results" / "table.txt").exists()]
    assert len(finished) >= 6
    for study in finished:
        for claim in study["claims"]:
            assert collect.judge_claim(study, claim, collect.read_results(study["study"]))[1] != "none"


@pytest.mark.parametrize("region, verdict", [
    ([0, math.inf], "undecided"), ([-1, math.inf], "supported"), ([-5, 5], "supported"), ([-4, 4], "undecided"),
    ([5, math.inf], "contradicted"), ([-math.inf, -1], "contradicted"),
])
def test_the_verdict_follows_from_the_interval_of_paired_differences(collect, region, verdict):
    # The differences are 1, 2 and 3 points, and the tabulated t of 4.303 gives a margin of 2.48.
    rows = list_runs("a", [0.11, 0.52, 0.93]) + list_runs("b", [0.1, 0.5, 0.9])[::-1]
    assert judge(collect, rows, region, versus="b") == ("+2.0 (−0.5 to +4.5)", verdict)


@pytest.mark.parametrize("region, expected", [
    ([-0.5, math.inf], ("+2.0 (−0.48 to +4.5)", "supported")),
    ([-0.49, math.inf], ("+2.0 (−0.48 to +4.5)", "supported")),
    ([-0.484, math.inf], ("+2.0 (−0.5 to +4.5)", "undecided")),
    ([-math.inf, 4.5], ("+2.0 (−0.5 to +4.48)", "supported")),
])
def test_rounding_does_not_hide_the_verdict(collect, region, expected):
    # The interval is from −0.4841 to 4.4841.
    rows = list_runs("a", [0.11, 0.52, 0.93]) + list_runs("b", [0.1, 0.5, 0.9])
    assert judge(collect, rows, region, versus="b") == expected


def test_counts_have_a_geometric_mean(collect):
    assert judge(collect, list_runs("a", [10, 20, 40]), [3, 120], scale="log") == ("20.0 (3.57 to 112)", "supported")


@pytest.mark.parametrize("values, seeds, expected", [
    ([0.5, 0.5, 0.5, None], 4, ("1 of 4 seeds diverged", "undecided")),
    ([0.5, 0.5, 0.5, ""], 4, ("1 of 4 seeds missed the target", "undecided")),
    ([0.5, 0.5, 0.5], 4, ("3 of 4 seeds have run", "none")),
    ([0.5, 0.6, 0.7], 2, ("50.0, 60.0", "none")),
])
def test_no_seed_is_dropped_or_added(collect, values, seeds, expected):
    assert judge(collect, list_runs("a", values), [0, 100], seeds) == expected


def test_an_unfinished_study_gives_the_scores_of_its_table_and_keeps_other_seeds(collect, tmp_path, monkeypatch):
    monkeypatch.setattr(sys.modules["results"], "locate_results", lambda study: tmp_path / "results")
    study = tmp_path / "study"
    call("run", ROOT / "examples" / "quickstart.yaml", "--seeds", 2, "--out", study)
    collect.store_results(study, study, {})
    finished = {row["seed"]: float(row["last_quarter"]) for row in collect.read_results("study")}
    (study / "runs.csv").unlink()
    shutil.rmtree(next(study.glob("*/*/manifest.json")).parent)

    collect.store_results(study, study, {})

    rows = collect.read_results("study")
    assert [bool(row["best"]) for row in rows] == [False, True]
    assert {row["seed"]: float(row["last_quarter"]) for row in rows} == pytest.approx(finished)


def test_another_directory_completes_a_study_from_its_recorded_runs(collect, tmp_path, monkeypatch):
    monkeypatch.setattr(sys.modules["results"], "locate_results", lambda study: tmp_path / "results")
    first = tmp_path / "first"
    second = tmp_path / "second"
    command = ["run", ROOT / "examples" / "quickstart.yaml", "--seeds", 3, "--out"]
    call(*command, first)
    (first / "runs.csv").unlink()
    manifest = next(first.glob("*/*/manifest.json"))
    manifest.write_text(manifest.read_text().replace('"complete"', '"running"'))
    collect.store_results(first, first, {})
    archives = collect.locate_archives("study")

    collect.restore_runs(second, archives)
    _, output = call(*command, second)
    collect.store_results(second, second, {})

    assert "2 kept, 1 to train" in output
    for name in ["table.txt", "figure.svg"]:
        assert (tmp_path / "results" / name).read_bytes() == (first / name).read_bytes()
    assert not archives.exists()


def write_run(study, name):
    run = study / name / "run"
    run.mkdir(parents=True)
    for file in ["experiment.yaml", "metrics.csv", "manifest.json"]:
        (run / file).write_text('{"status": "complete"}')
    return run


def test_a_run_with_input_files_is_not_recorded(collect, tmp_path):
    write_run(tmp_path / "study", "plain")
    inputs = write_run(tmp_path / "study", "private") / "inputs"
    inputs.mkdir()
    (inputs / "model.safetensors").write_text("weights")

    sys.modules["finished_runs"].save_runs(tmp_path / "study", tmp_path / "archives")

    assert [path.parent.name for path in tmp_path.glob("archives/*/*")] == ["plain"]


def write_run_with_inputs(study, name, seed, initial):
    run = write_run(study, name)
    (run / "manifest.json").write_text(json.dumps({"status": "complete", "seed": seed, "hashes": {"initial": initial}, "inputs": {}}))
    (run / "inputs").mkdir()
    (run / "inputs" / "model.safetensors").write_text(initial)


def test_a_recorded_run_gets_only_input_files_that_match_it(collect, tmp_path):
    write_run_with_inputs(tmp_path / "first" / "fedau-sine", "arm", 2, "weights of seed 2")
    (tmp_path / "first" / "fedau-sine-inputs").mkdir()
    sys.modules["finished_runs"].save_runs(tmp_path / "first" / "fedau-sine", tmp_path / "archives")
    study = tmp_path / "second" / "fedau-sine"
    originals = tmp_path / "second" / "fedau-sine-inputs"
    write_run_with_inputs(originals, "other-seed", 1, "weights of seed 1")
    write_run_with_inputs(originals, "other-machine", 2, "other weights")

    with pytest.raises(SystemExit, match="no run has the input files"):
        collect.restore_runs(study, tmp_path / "archives")
    assert not list(study.glob("*/*/*"))
    write_run_with_inputs(originals, "same", 2, "weights of seed 2")
    collect.restore_runs(study, tmp_path / "archives")

    assert (study / "arm" / "run" / "inputs" / "model.safetensors").read_text() == "weights of seed 2"
    assert b"model.safetensors" not in (tmp_path / "archives" / "arm" / "run.zip").read_bytes()


@pytest.mark.parametrize("damage", [lambda data: data[:-30], lambda data: data.replace(b"metrics.csv", b"metrics.tsv")])
def test_a_damaged_archive_is_named_and_restores_nothing(collect, tmp_path, damage):
    write_run(tmp_path / "first", "arm")
    sys.modules["finished_runs"].save_runs(tmp_path / "first", tmp_path / "archives")
    archive = tmp_path / "archives" / "arm" / "run.zip"
    archive.write_bytes(damage(archive.read_bytes()))

    with pytest.raises(SystemExit, match="run.zip: the archive is damaged"):
        collect.restore_runs(tmp_path / "second", tmp_path / "archives")

    assert not list(tmp_path.glob("second/*/*/*"))


def test_other_tables_of_a_finished_study_are_recorded(collect, tmp_path, monkeypatch):
    monkeypatch.setattr(sys.modules["results"], "locate_results", lambda study: tmp_path / "results")
    study = tmp_path / "study"
    call("run", ROOT / "examples" / "quickstart.yaml", "--seeds", 2, "--out", study)
    call("compare", study, "--result", "best", "--out", study / "other-tables" / "best")

    collect.store_results(study, study, {})

    assert "best evaluation" in " ".join((tmp_path / "results" / "best.txt").read_text().split())
    assert "last quarter" in " ".join((tmp_path / "results" / "table.txt").read_text().split())


@pytest.mark.parametrize("cell", ["zero-third", "gradient-third"])
def test_econtrol_reaches_the_published_distance(cell, tmp_path):
    code, output = call("run", PAPERS / "econtrol-stability" / f"{cell}.yaml", cwd=tmp_path)

    assert code == 0, output
    *_, last = csv.DictReader(next(tmp_path.rglob("metrics.csv")).read_text().splitlines())
    assert last["round"] == "50000"
    assert 6 * float(last["test_loss"]) == pytest.approx(0.0120, rel=0.02)


def test_econtrol_diverges_as_published_without_error_control(tmp_path):
    code, output = call("run", PAPERS / "econtrol-stability" / "zero-one.yaml", cwd=tmp_path)

    assert code != 0
    assert "Diverged" in output
