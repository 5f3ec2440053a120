"""The models, as PyTorch modules whose parameters() have the same order and shapes as Starling's.

To train another architecture, return it from build(). The server sees only the flattened parameter vector.
"""

from torch import nn

from training import LOSSES


def build(configuration):
    """Builds the experiment's model. Its input has shape (batch, features)."""
    data, model = configuration["data"], configuration["model"]
    if model["loss"] not in LOSSES:
        raise ValueError(f"this client supports only the losses {' and '.join(LOSSES)}, not {model['loss']}")
    outputs = data["classes"] if model["loss"] == "cross_entropy" else 1
    if model["kind"] == "linear":
        return _dense([data["features"], outputs], model["bias"])
    if model["kind"] == "mlp":
        return _dense([data["features"], *model["hidden"], outputs], model["bias"])
    if model["kind"] == "cnn":
        return _convolutional(data["image"], outputs)
    raise ValueError(f"this client supports only the models linear, mlp and cnn, not {model['kind']}")


def _dense(widths, bias):
    layers = []
    for inputs, outputs in zip(widths, widths[1:]):
        layers += [nn.Linear(inputs, outputs, bias), nn.ReLU()]
    return nn.Sequential(*layers[:-1])


def _convolutional(image, outputs):
    channels, *size = image
    height, width = [((side - 4) // 2 - 4) // 2 for side in size]
    return nn.Sequential(
        nn.Unflatten(1, (channels, *size)),
        nn.Conv2d(channels, 32, 5), nn.ReLU(), nn.MaxPool2d(2),
        nn.Conv2d(32, 64, 5), nn.ReLU(), nn.MaxPool2d(2),
        nn.Flatten(),
        nn.Linear(64 * height * width, 512), nn.ReLU(),
        nn.Linear(512, outputs),
    )
