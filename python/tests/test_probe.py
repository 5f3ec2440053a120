"""What a worker finds out about a module before the first round."""

from types import SimpleNamespace

import pytest
import torch
from conftest import probe
from torch import nn

from starling._model.network import Network

NET = """
import torch
from torch import nn
from torch.nn import functional as F

class Net(nn.Module):
    def __init__(self, outputs=10):
        super().__init__()
        self.layer, self.out = {layer}, nn.Linear(64, outputs)
        nn.init.zeros_(self.out.weight), nn.init.zeros_(self.out.bias)
        self.loss = {loss}

    def forward(self, x):
        self.hidden = x = x.flatten(1)
        return self.out({forward})
"""
SUM = 'F.cross_entropy(z, y.long(), reduction="sum")'


def found(plug_in, folder, loss=None, layer=None, forward="x", task="cross_entropy", **keywords):
    outputs = 10 if task == "cross_entropy" else 1
    program = plug_in(NET.format(loss=loss, layer=layer, forward=forward).replace("outputs=10", f"outputs={outputs}"))
    return probe(program, folder, task, outputs, **keywords)


@pytest.mark.parametrize(
    ("loss", "labels", "is_sum", "is_whole"),
    [
        (f"lambda z, y: {SUM}", "given", True, False),
        ('nn.CrossEntropyLoss(reduction="sum", weight=torch.arange(10.0))', "int64", True, False),
        ('nn.CrossEntropyLoss(reduction="none")', "int64", True, False),
        (f"lambda z, y: {SUM} + 100 + self.out.weight.norm()", "given", True, True),
        (f"lambda z, y: {SUM} / len(y)", "given", False, True),
        ("nn.CrossEntropyLoss()", "int64", False, True),
        ("nn.CrossEntropyLoss(ignore_index=0)", "int64", False, True),
        ("lambda z, y: F.cross_entropy(z, y) + 1e-3 * self.hidden.sum()", "int64", False, True),
        ("lambda z, y: F.cross_entropy(z, y).sqrt()", "int64", False, True),
    ],
)
def test_a_sum_is_told_from_a_mean(plug_in, folder, loss, labels, is_sum, is_whole):
    report = found(plug_in, folder, loss)
    assert (report["traits"]["labels"], report["traits"]["is_sum"], report["whole_batch"]) == (labels, is_sum, is_whole)
    assert bool(report["corrections"]) == is_whole


@pytest.mark.parametrize(
    ("loss", "task", "labels"),
    [
        ("nn.BCEWithLogitsLoss()", "logistic", "column"),
        ("nn.MSELoss()", "half_squared_error", "column"),
        ("lambda z, y: (z - y).square().sum()", "half_squared_error", "column"),
        ("lambda z, y: (z[:, 0] - y).square().sum()", "half_squared_error", "given"),
    ],
)
def test_labels_get_the_shape_of_a_single_output_where_they_would_be_broadcast(plug_in, folder, loss, task, labels):
    assert found(plug_in, folder, loss, task=task)["traits"]["labels"] == labels


def test_a_loss_that_tells_nothing_is_taken_for_a_sum_with_a_note(plug_in, folder):
    report = found(plug_in, folder, "lambda z, y: (z - 9).relu().mean()")
    assert report["traits"]["is_sum"] and "it is taken for a sum" in report["notes"][0]


def test_a_forward_pass_that_clears_the_gradients_gets_a_note(plug_in, folder):
    report = found(plug_in, folder, "nn.CrossEntropyLoss()", forward="self.zero_grad(set_to_none=True) or x")
    assert "remove the call of zero_grad" in report["notes"][0]


def test_a_loss_that_cannot_work_fails_before_the_first_round(plug_in, folder):
    with pytest.raises(TypeError, match="loss returned a float for 10 samples"):
        found(plug_in, folder, "lambda z, y: 1.0")


@pytest.mark.parametrize(
    ("layer", "forward", "in_training", "in_evaluation"),
    [
        ("nn.LayerNorm(64)", "self.layer(x)", False, False),
        ("nn.Dropout(0.5)", "self.layer(x)", False, False),
        ("nn.BatchNorm1d(64, track_running_stats=False)", "self.layer(x)", True, True),
        ("nn.LSTM(64, 64)", "self.layer(x)[0]", True, True),
        (None, "x - x.mean(0) if self.training else x", True, False),
    ],
)
def test_a_module_that_mixes_samples_gets_whole_batches(plug_in, folder, layer, forward, in_training, in_evaluation):
    report = found(plug_in, folder, layer=layer, forward=forward)
    assert (report["whole_batch"], report["whole_evaluation"]) == (in_training, in_evaluation)


class Restless(nn.Linear):
    def __init__(self):
        super().__init__(3, 2)
        self.register_buffer("largest", torch.tensor(2.0))

    def forward(self, x):
        self.largest.data.clamp_(min=len(x))
        self.weight.data = self.weight.data.clone()
        return super().forward(x)


def test_forward_may_replace_a_parameter_but_never_change_a_buffer():
    network = Network(Restless(), "cross_entropy", [3], 2)
    flat, gradient = torch.zeros(8), torch.zeros(8)
    network.memory.place(flat, gradient)
    network.gradient(torch.ones(2, 3), torch.zeros(2), 0.5)
    assert gradient.tolist() == [-0.5] * 3 + [0.5] * 3 + [-0.5, 0.5]
    assert network.module.weight.data_ptr() == flat.data_ptr()
    with pytest.raises(TypeError, match="training changes the buffer largest"):
        network.gradient(torch.ones(3, 3), torch.zeros(3), 1 / 3)


def test_the_logits_of_a_result_object_are_the_outputs():
    class Wrapped(nn.Linear):
        def forward(self, x):
            return SimpleNamespace(logits=super().forward(x))

    module = Wrapped(3, 2)
    assert torch.equal(Network(module, "cross_entropy", [3], 2).forward(torch.ones(1, 3))[0], module(torch.ones(1, 3)).logits)
