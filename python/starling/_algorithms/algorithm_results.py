"""Checks what the methods of a Python algorithm return."""

from __future__ import annotations

from typing import Any, Dict, List, Optional

import numpy as np
import torch
from torch import Tensor

from .._reflection.method_errors import create_method_error

_MAX_NUMBERS = 1 << 28


def copy_results(owner: Any, method: str, result: Any, targets: Dict[str, Tensor], sent: Optional[List[str]] = None) -> None:
    """Copy a returned dict to tensors with the same names and shapes. Raises TypeError if they differ. `sent` is the result of `sends`."""
    if not isinstance(result, dict) or set(result) != set(targets):
        wanted = ", ".join(f"{name}=…" for name in targets)
        condition = "" if sent is None else f" if f.sends is {sent}"
        raise create_method_error(owner, method, f" must return dict({wanted}){condition}, but {_describe_difference(result, targets)}")
    for name, target in targets.items():
        value = convert_to_tensor(result[name])
        if value is None or (isinstance(result[name], (int, float)) and target.dim() > 0):
            raise create_method_error(
                owner, method,
                f": '{name}' is a {type(result[name]).__name__}, but must be a tensor of shape {tuple(target.shape)}; for a single number, "
                f"return {name}=0 from init(self, x, layout), or use torch.full_like(x, number)")
        if value.shape != target.shape:
            problem = f": '{name}' has shape {tuple(value.shape)}, not {tuple(target.shape)}; init(self, x, layout) declares other shapes"
            raise create_method_error(owner, method, problem)
        target.copy_(value)


def copy_vector(owner: Any, method: str, result: Any, target: Tensor) -> None:
    """Copy a returned tensor of shape (d). Raises TypeError for anything else."""
    value = convert_to_tensor(result)
    if value is None or value.shape != target.shape:
        found = f"a {type(result).__name__}" if value is None else f"shape {tuple(value.shape)}"
        raise create_method_error(owner, method, f" must return a tensor of shape {tuple(target.shape)}, but returned {found}")
    target.copy_(value)


def check_initial_values(owner: Any, result: Any, names: List[str], x: Tensor) -> Dict[str, Tensor]:
    """Return the result of `init` as tensors. `names` has all state and messages, starting with the model, whose value is `x`."""
    if not isinstance(result, dict):
        raise create_method_error(owner, "init", f" must return a dict of tensors, but returned a {type(result).__name__}")
    values = {}
    for name, given in result.items():
        value = convert_to_tensor(given)
        if name not in names:
            raise create_method_error(owner, "init", f": '{name}' is neither state nor a message; the names are {', '.join(names)}")
        if value is None or not 0 < value.numel() <= _MAX_NUMBERS:
            raise create_method_error(owner, "init", f": '{name}' must be a number, or a real tensor with 1 to {_MAX_NUMBERS} elements")
        if name == names[0] and not value.to(x).equal(x):
            raise create_method_error(owner, "init", f": '{name}' is the model; leave it out, and set model.init in the experiment file")
        values[name] = value
    return values


def convert_to_tensor(value: Any) -> Optional[Tensor]:
    """Return a dense, real tensor for a tensor, an array or a number, and otherwise None."""
    if isinstance(value, (np.ndarray, np.generic)) and value.dtype.kind in "biuf":
        return torch.from_numpy(np.array(value))
    if isinstance(value, (int, float)):
        return torch.tensor(value)
    if isinstance(value, Tensor) and not value.is_complex() and value.layout == torch.strided:
        return value.detach()
    return None


def _describe_difference(result: Any, targets: Dict[str, Tensor]) -> str:
    if not isinstance(result, dict):
        return f"it returned a {type(result).__name__}"
    missing = [f"'{name}' is missing" for name in targets if name not in result]
    return " and ".join(missing + [f"'{name}' is unknown" for name in result if name not in targets])
