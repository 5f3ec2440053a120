"""The call with which the engine has a module translated into a layer graph."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any, Callable, Dict, List, Optional

import torch
from torch import Tensor, nn

from . import seeds, tensors
from .buffers import Buffers
from .network import Traits
from .worker import Worker

_TRIAL_SAMPLES = 16


class NativeWorker:
    """Translates a new copy of a module, so that the worker's own is unaffected."""

    def __init__(self, worker: Worker) -> None:
        self._worker = worker

    def translate(
        self, model: Dict[str, Any], traits: Dict[str, Any], buffers: Optional[str],
        batch_sizes: List[int], freezes: bool, path: str,
    ) -> Dict[str, str]:
        """Return a `translation_report`. `buffers` is a file with those of `model.init`."""
        with seeds.preserved():
            network = self._worker.create_network(model, 0, Traits(**traits), buffers)
            generator = torch.Generator().manual_seed(0)

            # Values below 2 are valid indices, too.
            def draw_samples(count: int) -> Tensor:
                return 2 * torch.rand(count, *network.shape, generator=generator)

            sizes = range(batch_sizes[0], batch_sizes[1] + 1)
            return translation_report(
                network.module, network.buffers, draw_samples, sizes, freezes, Path(path))


def translation_report(
    module: nn.Module, buffers: Buffers, samples: Callable[[int], Tensor],
    batch_sizes: range, freezes: bool, path: Path,
) -> Dict[str, str]:
    """
    Return the graph and its form for the trial step, or the reason why there is none.

    The constants and PyTorch's results of the trial step are written to `path`.
    """
    # Runs in Python need not pay for these imports.
    from .graph_translation import Unsupported, make_trial, translate

    def train(are_frozen: bool) -> None:
        buffers.are_frozen = are_frozen
        buffers.train()

    def evaluate() -> None:
        module.eval()

    modes: Dict[str, Callable[[], Any]] = {"training": lambda: train(False), "evaluation": evaluate}
    if freezes and buffers.dim > 0:
        modes["frozen"] = lambda: train(True)
    try:
        translation = translate(module, samples, modes, list(buffers.tensors), batch_sizes)
        train(False)
        inputs = samples(_TRIAL_SAMPLES)
        trial = make_trial(translation, module, inputs)
    except Unsupported as reason:
        return {"reason": str(reason)}
    results = {
        "model": trial.model,
        "inputs": inputs,
        "output_deltas": trial.output_deltas,
        "outputs": trial.outputs,
        "gradient": trial.gradient,
    }
    tensors.write(path, {**translation.constants, **results})
    return {"graph": _to_json(translation.graph), "trial": _to_json(trial.graph)}


def _to_json(graph: Dict[str, Any]) -> str:
    return json.dumps(graph, separators=(",", ":"))
