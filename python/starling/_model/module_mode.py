"""Switches a module between training and evaluation. Setting the mode of every layer takes much longer than reading it."""

from __future__ import annotations

from typing import Any

from torch import nn


def set_mode(module: nn.Module, is_training: bool) -> None:
    """Call the module's `train` or `eval`, unless that would change nothing."""
    if getattr(module.eval, "__func__", None) is nn.Module.eval and _has_mode(module, is_training):
        return
    if is_training:
        module.train()
    else:
        module.eval()


# A layer's own `train` may do more than set the mode.
def _has_mode(module: Any, is_training: bool) -> bool:
    if module.training != is_training or getattr(module.train, "__func__", None) is not nn.Module.train:
        return False
    for child in module._modules.values():
        if child is not None and not _has_mode(child, is_training):
            return False
    return True
