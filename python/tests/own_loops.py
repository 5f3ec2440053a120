"""The plug-in of test_own_loops.py: ordinary training scripts, each followed by the task that wraps it."""

import torch
from torch import nn
from torch.nn import functional as F
from torch.utils.data import DataLoader, TensorDataset, WeightedRandomSampler

import starling


def blobs(train, client):
    generator = torch.Generator().manual_seed(2 * client + train)
    labels = torch.randint(4, (20,), generator=generator)
    return TensorDataset(3 * torch.eye(4)[labels] + torch.randn(20, 4, generator=generator), labels)


def train_classifier(model, loader, optimizer, loss=lambda model, batch: F.cross_entropy(model(batch[0]), batch[1])):
    for batch in loader:
        optimizer.zero_grad()
        loss(model, batch).backward()
        optimizer.step()


class Plain(starling.Task):
    def model(self):
        return nn.Sequential(nn.BatchNorm1d(4), nn.Linear(4, 4))

    def data(self, train, client):
        return blobs(train, client)


class Fitting(Plain):
    passes: int = 1

    def fit(self, model, loader, step):
        assert len(loader.dataset) == 20
        for _ in range(self.passes):
            train_classifier(model, loader, torch.optim.SGD(model.parameters(), step.rate))


class Optimizing(Plain):
    def optimizer(self, model, rate):
        return torch.optim.Adam(model.parameters(), rate)


class Weighted(Fitting):
    def data(self, train, client):
        samples = blobs(train, client)
        return DataLoader(samples, 8, sampler=WeightedRandomSampler(samples.tensors[1] == 2, 20), drop_last=True) if train else samples


class WeightedByMethod(Plain):
    def sample_weights(self, data):
        return data.tensors[1] == 2


class Stepping(Plain):
    def loss(self, model, batch, step):
        assert step.is_training == model.training
        return model[1].bias.sum() * (100 * step.round + 10 * (step.client or 0) + step.number)


class Copying(Plain):
    def fit(self, model, loader, step):
        return self.model()


class OwnNames(Plain):
    optimizer: str = "sgd"

    def fit(self, net, train_loader, info):
        assert self.optimizer == "adam"
        train_classifier(net, train_loader, torch.optim.SGD(net.parameters(), info.rate))

    def evaluate(self, net, test_loader):
        return {"batches": len(test_loader)}


class Helping(Plain):
    def fit(self, x, y):
        raise AssertionError


class Averaging(starling.Algorithm):
    pass


def create_gan():
    return nn.ModuleList([nn.Sequential(nn.Linear(2, 8, bias=False), nn.BatchNorm1d(8), nn.Tanh(), nn.Linear(8, 4)), nn.Linear(4, 1)])


def train_gan(generator, critic, loader, rate, seed):
    torch.manual_seed(seed)
    of_generator, of_critic = (torch.optim.Adam(part.parameters(), rate, betas=(0.5, 0.999)) for part in (generator, critic))
    for real, _ in loader:
        fake = generator(torch.randn(len(real), 2))
        critic.requires_grad_(True).zero_grad()
        (F.softplus(-critic(real)) + F.softplus(critic(fake.detach()))).mean().backward()
        of_critic.step()
        generator.zero_grad()
        F.softplus(-critic.requires_grad_(False)(fake)).mean().backward()
        of_generator.step()


class Gan(starling.Task):
    def model(self):
        return create_gan()

    def data(self, train, client):
        return blobs(train, client)

    def fit(self, model, loader, step):
        train_gan(*model, loader, step.rate, seed=10 * step.round + step.client)

    def evaluate(self, model, loader):
        return {"Median score": torch.cat([model[1](real) for real, _ in loader]).median()}


class Transformer(nn.Module):
    def __init__(self):
        super().__init__()
        self.tokens = nn.Embedding(9, 8)
        self.positions = nn.Embedding(5, 8)
        self.norm = nn.LayerNorm(8)
        self.attention = nn.MultiheadAttention(8, 2, bias=False, batch_first=True)
        self.mlp = nn.Sequential(nn.Linear(8, 16), nn.GELU(), nn.Linear(16, 8))
        self.head = nn.Linear(8, 9, bias=False)
        self.head.weight = self.tokens.weight

    def forward(self, text):
        x = self.norm(self.tokens(text[:, :-1]) + self.positions.weight)
        x = x + self.attention(x, x, x, attn_mask=torch.ones(5, 5).triu(1).bool())[0]
        return F.cross_entropy(self.head(x + self.mlp(x)).transpose(1, 2), text[:, 1:])

    def configure_optimizers(self, rate):
        matrices = [p for p in self.parameters() if p.dim() > 1]
        others = [p for p in self.parameters() if p.dim() == 1]
        return torch.optim.AdamW([{"params": matrices}, {"params": others, "weight_decay": 0, "lr": 2 * rate}], rate, weight_decay=0.1)


class GptWithoutOptimizer(starling.Task):
    def model(self):
        return Transformer()

    def data(self, train, client):
        return torch.randint(9, (20, 6), generator=torch.Generator().manual_seed(2 * client + train))

    def loss(self, model, batch):
        return model(batch)


class Gpt(GptWithoutOptimizer):
    def optimizer(self, model, rate):
        return model.configure_optimizers(rate)


def create_detector():
    from torchvision.models.detection import FasterRCNN
    from torchvision.models.detection.faster_rcnn import FastRCNNPredictor, TwoMLPHead
    from torchvision.models.detection.rpn import AnchorGenerator

    backbone = nn.Sequential(nn.Conv2d(3, 4, 8, stride=8, bias=False), nn.BatchNorm2d(4), nn.Tanh())
    backbone.out_channels = 4
    return FasterRCNN(
        backbone, min_size=32, max_size=32, rpn_anchor_generator=AnchorGenerator(((16,),), ((1.0,),)), box_head=TwoMLPHead(4 * 49, 8),
        box_predictor=FastRCNNPredictor(8, 2))


def scenes(train, client):
    images = torch.rand(10, 3, 32, 32, generator=torch.Generator().manual_seed(2 * client + train))
    return [(image, {"boxes": torch.tensor([[i, 3.0, i + 15, 20]]), "labels": torch.tensor([1])}) for i, image in enumerate(images)]


def train_detector(model, loader, rate, seed):
    torch.manual_seed(seed)
    train_classifier(model, loader, torch.optim.SGD(model.parameters(), rate, 0.9), lambda model, batch: sum(model(*batch).values()))


class Detection(starling.Task):
    def model(self):
        return create_detector()

    def data(self, train, client):
        return scenes(train, client)

    def collate(self, samples):
        return tuple(zip(*samples))

    def fit(self, model, loader, step):
        train_detector(model, loader, step.rate, seed=10 * step.round + step.client)

    def evaluate(self, model, loader):
        return {"boxes": sum(len(found["boxes"]) for images, _ in loader for found in model(images))}
