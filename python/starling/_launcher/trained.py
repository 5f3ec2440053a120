"""Recreates the trained module of a run."""

from __future__ import annotations

import copy
import json
import sys
from pathlib import Path
from typing import Any, Dict, Mapping

import torch
from torch import nn

from .._common import project_paths, seeds, tensors
from .._data.task_data import TaskData
from .._plugin.plugin_loader import Program, create_module
from .._reflection import options
from .._task.task_network import base_hash, create_task_module, untrained_hashes
from ..task import Task
from . import scale_hooks


def load(file: Path, manifest: Mapping[str, Any], kind: Any, known: Mapping[str, Any]) -> nn.Module:
    """Return the module in evaluation mode. If `kind` is None, its class is one of the `known`, or that in the run's plug-in."""
    directory = file.parent
    program = (manifest.get("program") or {}).get("name")
    if kind is None and program is None:
        raise ValueError(f"{directory} has no copy of its plug-in; pass the model's class, as in run.model(Net)")
    model, state = json.loads(tensors.metadata(file)["python_model"]), tensors.read(file)
    model["options"] = project_paths.expand_paths(model["options"], Path.cwd(), file)
    with seeds.preserved():
        kind = kind or known.get(model["kind"]) or _load_definition(directory / "inputs" / str(program), model["kind"])
        if isinstance(kind, type) and issubclass(kind, Task):
            task = options.with_attributes(kind, model["options"])
            module = _of_task(task, model, state)
            if _is_fitted_by_data(manifest):
                _create_datasets(task)
            return module.eval()
        seeds.seed_all(model.get("seed", 0))
        module = create_module(kind, model["kind"], model["options"], model["told"])
    return _restore(module, file, state)


def load_built_in(file: Path, equivalent: Any) -> nn.Module:
    """Return a copy of the user's module with the tensors of a built-in model, in evaluation mode."""
    if not isinstance(equivalent, nn.Module):
        raise ValueError(f"{file.parent} has no Python model; pass an equivalent module, as in run.model(nn.Sequential(...))")
    # The hooks of a second run must not be added to those of the first.
    return _restore(copy.deepcopy(equivalent), file, tensors.read(file))


def _restore(module: nn.Module, file: Path, state: Dict[str, torch.Tensor]) -> nn.Module:
    module.load_state_dict(state)
    scale_hooks.install(module, json.loads(tensors.metadata(file).get("starling", "{}")).get("normalisation", {}))
    return module.eval()


def _of_task(task: Task, model: Dict[str, Any], state: Dict[str, torch.Tensor]) -> nn.Module:
    module = create_task_module(task, model["task"]["seed"])
    own: Dict[str, torch.Tensor] = dict([*module.named_parameters(), *module.named_buffers()])
    if not set(state) <= set(own) or base_hash(untrained_hashes(module), model["task"]["changing"]) != model["task"]["base"]:
        raise ValueError(f"{type(task).__name__}.model gives other frozen tensors than in the run, so the trained ones do not fit it")
    for name, values in state.items():
        own[name].data.copy_(values)
    return module


def _is_fitted_by_data(manifest: Mapping[str, Any]) -> bool:
    if any(finding["topic"] == "fitted_by_data" for finding in manifest.get("findings") or []):
        return True
    # A server records a worker's notes without their topics, as did every run before 0.6.0.
    return any("which the task's `data` sets" in text for text in manifest.get("observations") or [])


def _create_datasets(task: Task) -> None:
    data = TaskData(task, {})
    for split in 0, 1:
        data.dataset(split)


def _load_definition(path: Path, name: str) -> Any:
    if sys.modules.get("cloudpickle") is None:
        return _import(path, name)
    from .._notebook.pickled_file import load_separately

    return load_separately(lambda: _import(path, name))


def _import(path: Path, name: str) -> Any:
    arguments, folders, modules = sys.argv, list(sys.path), set(sys.modules)
    program = Program(path)
    try:
        program.load()
        return program.definition(name)
    finally:
        sys.argv, sys.path[:] = arguments, folders
        # The next import of the user's own files must not find the run's copies.
        for key in set(sys.modules) - modules:
            if path.parent in Path(getattr(sys.modules[key], "__file__", None) or "").parents:
                sys.modules[f"starling_run_{key}"] = sys.modules.pop(key)
