"""starling.join uses the options that a site's script gives, or fails before training."""

import importlib
from pathlib import Path

import pytest
from test_served_code import server, succeed  # noqa: F401

import starling

COUNT = """
import os
import numpy as np
import starling

class Count(starling.Client):
    rows: int = 64

    def data(self, train):
        return [row + 1000 * train for row in range(int(os.environ.get("SITE_ROWS", self.rows)))]

    def parameters(self):
        return [np.zeros(1)]

    def fit(self, parameters, samples, config):
        return [np.full(1, float(len(samples)))], len(samples), {}

    def evaluate(self, parameters, samples, config):
        return 0.0, len(samples), {}
"""
EXPERIMENT = "rounds: 1\ndata: { source: Count, clients: 0, external_clients: 1 }\nmodel: { kind: Count }\nalgorithm: { name: fedavg }\n"


def test_a_site_never_ignores_an_option(server, monkeypatch):  # noqa: F811
    Path("counting_site.py").write_text(COUNT)
    Path("count.yaml").write_text(EXPERIMENT)
    count = importlib.import_module("counting_site").Count
    server.start("counting_site.py")

    def train(kind, *sets):
        name = server.submit("counting_site.py", "count.yaml", *sets)
        starling.join(server.options[1], kind, client=0, state="state", experiment=name)
        parameters = starling.load(succeed("fetch", name, *server.options).split()[-1]).parameters
        return next(iter(parameters.values())).item()

    assert train(count, "--set", "model.rows=70") == 70
    with pytest.raises(RuntimeError, match="Count.rows: .* environment variable"):
        train({"kind": count, "rows": 160})
    count.rows = 160
    with pytest.raises(RuntimeError, match="Count.rows: .* environment variable"):
        train(count)
    assert train(count, "--set", "model.rows=160") == 160
    count.rows = 64
    monkeypatch.setenv("SITE_ROWS", "33")
    assert train(count) == 33
