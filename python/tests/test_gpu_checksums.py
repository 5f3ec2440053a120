"""The state hash of vectors on a GPU, which is computed from checksums instead of copies."""

import csv
import json
import shutil
from pathlib import Path

import pytest
import starling
import torch
from conftest import call, run_all
from starling._gpu.vector_operations import checksum

needs_second_device = pytest.mark.skipif(torch.__version__ < (2, 10), reason="the second device needs PyTorch 2.10 or later")

PLUG_IN = """
import second_device
from torch import nn

def Net():
    return nn.Sequential(nn.Flatten(), nn.Linear(64, 1000), nn.Linear(1000, 10))
"""


def compute_with_integers(x, part):
    total = 0
    for index, bits in enumerate(x.view(torch.int32).tolist()):
        if index % part == 0:
            total *= 0x9E3779B97F4A7C15
        factor = (index % part + 1) * 0x9E3779B97F4A7C15
        for multiplier in 0xBF58476D1CE4E5B9, 0x94D049BB133111EB:
            factor = factor * multiplier % 2**64
            factor ^= factor >> 32
        total += (factor | 1) * bits
    return total % 2**64


@pytest.mark.parametrize("length", [1, 3, 1001])
@pytest.mark.parametrize("part", [2, 1024])
def test_the_checksum_is_exact(monkeypatch, length, part):
    monkeypatch.setattr("starling._gpu.vector_operations._CHECKSUM_PART", part)
    x = torch.randn(length, generator=torch.Generator().manual_seed(length))
    assert int(checksum(x)) % 2**64 == compute_with_integers(x, part)


def test_the_checksum_depends_on_every_bit_and_on_the_order():
    x = torch.arange(6.0)
    variants = [x, -x, x.flip(0)]
    for position in range(len(x)):
        for mask in [1 << bit for bit in range(31)] + [-2**31]:
            variants.append(x.clone())
            variants[-1].view(torch.int32)[position] ^= mask
    assert len({int(checksum(variant)) for variant in variants}) == len(variants)


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("checksums")
    (folder / "net.py").write_text(PLUG_IN)
    shutil.copy(Path(__file__).with_name("second_device.py"), folder)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    gpu = dict(device="cuda", model={"kind": "Net", "cpu_backend": "python"}, algorithm={"name": "scaffold"})
    return run_all(home, "net.py", {
        "gpu": gpu,
        "spilled": dict(gpu, max_memory="1MB"),
        "earlier": dict(gpu, rounds=2),
        "cpu": dict(gpu, device="cpu"),
    })


def read_state_hashes(run):
    with open(run.path / "metrics.csv") as file:
        return [row["state_hash"] for row in csv.DictReader(file)]


@needs_second_device
def test_checksums_change_only_the_state_hash_and_survive_spilling(runs):
    assert "with checksums" in json.dumps(runs["gpu"].manifest)
    assert runs["gpu"].hash == runs["cpu"].hash
    assert len({*read_state_hashes(runs["gpu"]), *read_state_hashes(runs["cpu"])}) == 8
    assert read_state_hashes(runs["spilled"]) == read_state_hashes(runs["gpu"])


@needs_second_device
def test_a_run_of_worker_3_continues_with_checksums_to_the_same_model(home, runs):
    [path] = (home / "runs" / "earlier").glob("*/manifest.json")
    manifest = json.loads(path.read_text().replace(", with checksums 2", ""))
    manifest["packages"]["Starling Python worker"] = "3"
    path.write_text(json.dumps(manifest))

    code, output = call("resume", "net.py", path.parent, "--rounds", 4, cwd=home)

    assert code == 0 and "different kernels" in output, output
    assert starling.load(path.parent).hash == runs["gpu"].hash
    assert read_state_hashes(starling.load(path.parent))[2:] == read_state_hashes(runs["gpu"])[2:]
