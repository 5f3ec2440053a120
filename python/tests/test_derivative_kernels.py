"""The kernels with which `gradient_norm` and `sharpness` are computed."""

import pytest
import torch
from torch import nn

from starling._worker.derivative_calls import _use_differentiable_kernels


@pytest.mark.parametrize(("layer", "uses_cudnn"), [(nn.Conv2d(1, 1, 1), True), (nn.GRU(1, 1), False)])
def test_cudnn_is_off_only_for_recurrent_layers(layer, uses_cudnn, monkeypatch):
    if hasattr(torch.backends.cudnn, "conv"):
        monkeypatch.setattr(torch.backends.cudnn.conv, "fp32_precision", "ieee")
    with _use_differentiable_kernels(nn.Sequential(layer)):
        assert torch.backends.cudnn.enabled == uses_cudnn
    assert torch.backends.cudnn.enabled
