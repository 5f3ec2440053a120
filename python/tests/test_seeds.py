"""Seeding skips `torch.manual_seed` only if there can be no GPU."""

import sys
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
import torch

from starling._common import accelerators, seeds


@pytest.mark.parametrize("has_accelerator", [False, True])
def test_both_ways_of_seeding_give_one_state(monkeypatch, has_accelerator):
    expected = torch.manual_seed(2**63 - 5).get_state()
    torch.rand(1)
    monkeypatch.setattr(seeds, "may_have_accelerator", lambda _: has_accelerator)
    monkeypatch.setattr(torch, "manual_seed", Mock(wraps=torch.manual_seed))
    seeds.seed_all(2**63 - 5)
    assert torch.get_rng_state().equal(expected)
    assert torch.manual_seed.called == has_accelerator


@pytest.mark.parametrize(("facts", "expected"), [
    ("", False), ("cuda", False), ("driver", False), ("win32", False),
    ("cuda driver", True), ("cuda win32", True), ("mps", True), ("xpu", True), ("npu", True), ("initialised", True),
])
def test_any_possible_accelerator_counts(monkeypatch, tmp_path, facts, expected):
    build = Mock(**({"npu": object()} if "npu" in facts else {}))
    build._C = SimpleNamespace(_has_mps="mps" in facts, _has_xpu="xpu" in facts, _get_privateuse1_backend_name=lambda: "npu")
    build.cuda.default_generators = [object()] if "initialised" in facts else []
    build.backends.cuda.is_built.return_value = "cuda" in facts
    monkeypatch.setattr(sys, "platform", "win32" if "win32" in facts else "linux")
    monkeypatch.setattr(accelerators, "_DRIVER_PATHS", [tmp_path if "driver" in facts else tmp_path / "missing"])
    assert accelerators.may_have_accelerator(build) == expected
