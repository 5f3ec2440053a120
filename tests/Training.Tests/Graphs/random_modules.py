"""Generates random modules from all operators of the layer graph, with odd sizes, branches, shared weights and broadcasting."""

import math
import random

import torch
from torch import nn
from torch.nn import functional as F

TOKENS = 11
MAX_ELEMENTS = 5000


class Step(nn.Module):
    """
    Computes `function(self, x, *others)`. Keywords become attributes.

    `kinks` are the inputs at which the derivative jumps, and `selects` says that the step takes a maximum.
    """

    def __init__(self, function, kinks=(), selects=False, **attributes):
        super().__init__()
        self.function = function
        self.kinks = kinks
        self.selects = selects
        for name, value in attributes.items():
            if isinstance(value, torch.Tensor) and not isinstance(value, nn.Parameter):
                self.register_buffer(name, value)
            else:
                setattr(self, name, value)

    def forward(self, *values):
        return self.function(self, *values)


class RandomModule(nn.Module):
    """Each step reads earlier values by number. Value 0 is the input."""

    def __init__(self):
        super().__init__()
        self.steps = nn.ModuleList()
        self.sources = []
        self.representation = None

    def forward(self, x):
        values = [x]
        for step, sources in zip(self.steps, self.sources):
            values.append(step(*[values[source] for source in sources]))
        if self.representation is None:
            return values[-1]
        return values[-1], values[self.representation].flatten(1)


def wrap(layer, **keywords):
    return Step(lambda step, x: step.layer(x), layer=layer, **keywords)


class Generator:
    """Builds one module. Each add_ method tries to append steps, and does nothing if PyTorch rejects their attributes."""

    def __init__(self, seed):
        torch.manual_seed(seed)
        self.random = random.Random(seed)
        self.module = RandomModule().eval()
        self.has_tokens = seed % 8 == 7
        self.shape = self.draw_sample_shape()
        self.values = [self.draw_samples(2)]
        if self.has_tokens:
            self.add_embedding()
        adders = [getattr(self, name) for name in dir(self) if name.startswith("add_") and name != "add_embedding"]
        adders += [self.add_conv, self.add_activation, self.add_activation, self.add_arithmetic]
        length = self.random.randint(3, 14)
        while len(self.module.steps) < length:
            self.random.choice(adders)()
            if len(self.module.steps) == 2:
                self.add_activation(seed)
        self.finish()

    def draw_samples(self, count):
        if self.has_tokens:
            return torch.randint(TOKENS, (count, *self.shape)).float()
        return torch.randn(count, *self.shape)

    def draw_sample_shape(self):
        if self.has_tokens:
            return [self.random.randint(2, 9) for _ in range(self.pick(1, 1, 2))]
        sides = [self.random.randint(1, 13) for _ in range(self.pick(0, 1, 2, 2, 2))]
        if len(sides) == 2 and self.flip(0.3):
            sides = [self.pick(4, 8, 12)] * 2
        return [self.pick(1, 2, 3, 5, 7, 16, 19), *sides]

    @property
    def x(self):
        return self.values[-1]

    def pick(self, *choices):
        return self.random.choice(choices)

    def flip(self, probability=0.5):
        return self.random.random() < probability

    def pick_axis(self):
        axis = self.random.randrange(1, self.x.dim())
        return self.pick(axis, axis - self.x.dim())

    def pick_divisor(self, number):
        return self.pick(*[divisor for divisor in range(1, number + 1) if number % divisor == 0])

    def pick_per_axis(self, *choices):
        if self.flip():
            return [self.pick(*choices)] * (self.x.dim() - 2)
        return [self.pick(*choices) for _ in self.x.shape[2:]]

    def find_spatial(self, name):
        return getattr(nn, f"{name}{self.x.dim() - 2}d")

    def append(self, step, *others):
        sources = [len(self.values) - 1, *others]
        try:
            with torch.no_grad():
                value = step.eval()(*[self.values[source] for source in sources])
        except (RuntimeError, ValueError):
            return False
        if not (2 <= value.dim() <= 5 and len(value) == 2 and 1 < value[0].numel() <= MAX_ELEMENTS and value.isfinite().all()):
            return False
        self.module.steps.append(step)
        self.module.sources.append(sources)
        self.values.append(value)
        return True

    def finish(self):
        if self.flip(0.3):
            self.module.representation = self.random.randrange(1, len(self.values))
        if self.flip(0.7) or not list(self.module.parameters()):
            self.append(wrap(nn.Sequential(nn.Flatten(), nn.Linear(self.x[0].numel(), self.pick(2, 3, 10)))))
        for name, tensor in self.module.state_dict().items():
            if name.endswith("num_batches_tracked"):
                tensor.fill_(self.pick(0, 3))
            elif name.endswith("running_var"):
                tensor.uniform_(0.5, 2)
            elif tensor.min() == tensor.max():
                tensor.add_(0.3 * torch.randn(tensor.shape))

    def add_embedding(self):
        width = self.pick(2, 3, 16, 21)
        words = nn.Embedding(TOKENS, width, padding_idx=self.pick(None, 0, -2))
        positions = nn.Embedding(12, width)

        def embed(step, x):
            tokens = x.long().transpose(1, -1)[:, 1:]
            return step.words(tokens) + step.positions(torch.arange(tokens.shape[-1])) + 0.1 * tokens.to(x.dtype)[..., None]

        self.append(Step(embed, words=words, positions=positions))

    def add_linear(self):
        self.append(wrap(nn.Linear(self.x.shape[-1], self.pick(1, 3, 7, 16, 33), self.flip(0.7))))

    def add_conv(self):
        if self.x.dim() not in (3, 4):
            return
        channels = self.x.shape[1]
        groups = self.pick(1, 1, channels, self.pick_divisor(channels))
        outputs = groups * (self.pick(1, 2, 5, 16, 17, 32) if groups == 1 else self.pick(1, 1, 2, 3))
        stride = self.pick_per_axis(1, 1, 2, 3)
        padding = "same" if set(stride) == {1} and self.flip(0.3) else self.pick_per_axis(0, 1, 2, 3)
        kernel = self.pick_per_axis(1, 2, 3, 3, 4, 5, 7)
        dilation = self.pick_per_axis(1, 1, 1, 2, 3)
        self.append(wrap(self.find_spatial("Conv")(channels, outputs, kernel, stride, padding, dilation, groups, self.flip())))

    # The engine fuses this pattern and the next one.
    def add_pooled_stage(self):
        if self.x.dim() != 4:
            return
        conv = nn.Conv2d(self.x.shape[1], self.pick(3, 6, 16, 20, 32), self.pick(2, 3, 5), padding=self.pick(0, 1, 2), bias=self.flip(0.8))
        if self.append(wrap(conv)):
            for step in self.random.sample([wrap(nn.ReLU(), kinks=[0]), wrap(nn.MaxPool2d(2), selects=True)], 2):
                self.append(step)

    def add_residual_block(self):
        if self.x.dim() != 4:
            return
        channels = self.pick(5, 16, 16, 32)
        for is_second in False, True:
            start = len(self.values) - 1
            side = self.pick(1, 3, 3)
            stride = 1 if is_second else self.pick(1, 2)
            if not self.append(wrap(nn.Conv2d(self.x.shape[1], channels, side, stride, side // 2, bias=False))):
                return
            self.append(wrap(self.pick(nn.BatchNorm2d(channels), nn.GroupNorm(self.pick_divisor(channels), channels))))
            if is_second:
                self.append(Step(lambda step, x, other: x + other), start)
            self.append(self.pick(wrap(nn.ReLU(), kinks=[0]), wrap(nn.ReLU6(), kinks=[0, 6])))

    def add_pool(self):
        if self.x.dim() not in (3, 4):
            return
        kernel = self.pick_per_axis(1, 2, 3, 4)
        window = dict(stride=self.pick_per_axis(1, 2, 3), padding=[self.random.randint(0, side // 2) for side in kernel])
        if self.flip():
            self.append(wrap(self.find_spatial("MaxPool")(kernel, **window, ceil_mode=self.flip()), selects=True))
        else:
            self.append(wrap(self.find_spatial("AvgPool")(kernel, **window, ceil_mode=self.flip(), count_include_pad=self.flip())))

    def add_adaptive_pool(self):
        if self.x.dim() in (3, 4):
            name = self.pick("AdaptiveAvgPool", "AdaptiveMaxPool")
            self.append(wrap(self.find_spatial(name)(self.pick_per_axis(1, 2, 3, 5, 7)), selects="Max" in name))

    def add_batch_norm(self):
        kind = {2: nn.BatchNorm1d, 3: nn.BatchNorm1d, 4: nn.BatchNorm2d, 5: nn.BatchNorm3d}[self.x.dim()]
        self.append(wrap(kind(self.x.shape[1], self.pick(1e-5, 1e-2), self.pick(0.1, 0.7, None), self.flip(0.7), self.flip(0.8))))

    def add_other_norm(self):
        channels = self.x.shape[1]
        groups = self.pick_divisor(channels)
        shape = self.x.shape[self.pick_axis():]
        # Normalising fewer than three numbers leaves almost no gradient but rounding errors.
        if self.flip() and self.x[0].numel() >= 3 * groups:
            self.append(wrap(nn.GroupNorm(groups, channels, self.pick(1e-5, 1e-2), self.flip(0.7))))
        elif math.prod(shape) >= 3:
            self.append(wrap(nn.LayerNorm(shape, self.pick(1e-5, 1e-2), self.flip(0.7))))

    # Consecutive seeds pass their number, so that a few modules cover all activations.
    def add_activation(self, number=None):
        activations = [
            wrap(nn.ReLU(), kinks=[0]), wrap(nn.Sigmoid()), wrap(nn.Tanh()), wrap(nn.SiLU()),
            wrap(nn.GELU()), wrap(nn.GELU("tanh")), wrap(nn.Hardtanh(-0.5, 0.75), kinks=[-0.5, 0.75]),
            wrap(nn.Hardswish(), kinks=[-3, 3]), wrap(nn.Hardsigmoid(), kinks=[-3, 3]),
            wrap(nn.LeakyReLU(self.pick(0.01, 0.3, -0.5)), kinks=[0]), wrap(nn.ELU(self.pick(1.0, 0.4)), kinks=[0]),
            wrap(nn.PReLU(self.pick(1, self.x.shape[1])), kinks=[0]), Step(lambda step, x: x.clamp(0, 1.25), kinks=[0, 1.25]),
        ]
        self.append(self.pick(*activations) if number is None else activations[number % len(activations)])

    def add_softmax(self):
        axis = self.pick_axis()
        if self.x.shape[axis] > 1:
            self.append(wrap(self.pick(nn.Softmax, nn.LogSoftmax)(axis)))

    def pick_operation(self):
        return self.pick(
            lambda a, b: a + b, lambda a, b: a - b, lambda a, b: b - a, lambda a, b: a * b, lambda a, b: b * a,
            lambda a, b: a / (1 + b * b), lambda a, b: b / (1 + a * a))

    def add_arithmetic(self):
        operation = self.pick_operation()
        shape = [self.pick(1, size) for size in self.x.shape[self.random.randint(1, self.x.dim()):]]
        other = self.pick(self.pick(0.25, -3, 2.5), torch.randn(shape), nn.Parameter(torch.randn(shape)))
        self.append(Step(lambda step, x: operation(x, step.other), other=other))

    def add_computed_operand(self):
        operation = self.pick_operation()
        transform = self.pick(
            lambda table: table.t()[1, :].sigmoid(), lambda table: table.softmax(0).mean(1), lambda table: table[:, 0] * table.sum(),
            lambda table: torch.cat([table[1:, 0], table[:1, 2]]), lambda table: F.pad(table, (0, 0, 1, 0))[:-1, 1],
            lambda table: F.linear(table, table)[:, 0].tanh())
        table = nn.Parameter(torch.randn(self.x.shape[-1], 3))
        if self.x.shape[-1] > 1:
            self.append(Step(lambda step, x: operation(x, transform(step.table)), table=table))

    def add_branch(self):
        operation = self.pick_operation()
        earlier = [number for number, value in enumerate(self.values) if value.dim() == self.x.dim()]
        if not self.has_tokens or earlier[0] > 0:
            self.append(Step(lambda step, x, other: operation(x, other)), self.pick(*earlier))

    def pick_reduction(self, keep):
        axes = self.random.sample(range(1, self.x.dim()), self.random.randint(1, self.x.dim() - 1))
        if self.flip():
            return lambda x: x.mean(axes, keep)
        scale = math.prod(self.x.shape[axis] for axis in axes) ** -0.5
        return lambda x: scale * x.sum(axes, keep)

    def add_gate(self):
        operation = self.pick_operation()
        reduce = self.pick_reduction(keep=True)
        self.append(Step(lambda step, x: operation(x, reduce(x).sigmoid())))

    def add_reduction(self):
        reduce = self.pick_reduction(self.flip())
        axis = self.pick_axis()
        self.append(Step(lambda step, x: reduce(x)) if self.flip(0.8) else Step(lambda step, x: x.max(axis)[0], selects=True))

    # Other probabilities have masks that differ from PyTorch's.
    def add_dropout(self):
        layer = nn.Dropout2d(1.0) if self.x.dim() == 4 else nn.Dropout(1.0)
        self.append(Step(lambda step, x: x + step.layer(x), layer=layer))

    def add_reshape(self):
        shape = [self.x[0].numel()]
        for _ in range(self.pick(0, 1, 2, 2, 3)):
            divisor = self.pick_divisor(shape[-1])
            shape[-1:] = [divisor, shape[-1] // divisor]
        self.append(Step(lambda step, x: x.reshape(-1, *shape)))

    def add_layer_on_rows(self):
        if self.x.dim() < 3:
            return
        shape = self.x.shape[1:]
        layers = [nn.BatchNorm1d(shape[1]), nn.Softmax(1), nn.Linear(shape[-1], shape[-1])]
        if self.x.dim() == 4:
            layers.append(nn.Conv1d(shape[1], shape[1], 3, padding=1))
        if self.x.dim() < 5:
            self.append(Step(lambda step, x: step.layer(x.flatten(0, 1)).reshape(-1, *shape), layer=self.pick(*layers)))

    def add_permutation(self):
        axes = [0, *self.random.sample(range(1, self.x.dim()), self.x.dim() - 1)]
        self.append(Step(lambda step, x: x.permute(axes).contiguous()))

    def add_slice(self):
        key = [slice(None)]
        for size in self.x.shape[1:]:
            start = self.random.randrange((size + 1) // 2)
            part = slice(start, self.random.randint(start + 1, size + 2), self.pick(1, 1, 2, 3))
            key.append(self.pick(slice(None), slice(None), part, part, start))
        self.append(Step(lambda step, x: x[tuple(key)]))

    def add_padding(self):
        widths = [self.pick(0, 0, 1, 2) for _ in range(2 * self.random.randint(1, self.x.dim() - 1))]
        self.append(Step(lambda step, x: F.pad(x, widths)))

    def add_concat(self):
        axis = self.pick_axis() % self.x.dim()
        first = 1 if self.has_tokens else 0
        fitting = [
            number for number, value in enumerate(self.values)
            if number >= first and value.shape[:axis] == self.x.shape[:axis] and value.shape[axis + 1:] == self.x.shape[axis + 1:]
        ]
        join = self.pick(torch.cat, torch.cat, torch.stack)
        self.append(Step(lambda step, *parts: join(parts, axis)), *self.random.choices(fitting, k=self.pick(1, 2)))

    def add_shared_layer(self):
        reusable = [
            step for step, sources in zip(self.module.steps, self.module.sources)
            if hasattr(step, "layer") and list(step.parameters()) and self.values[sources[0]].dim() == self.x.dim()
        ]
        if reusable:
            self.append(self.pick(*reusable))
