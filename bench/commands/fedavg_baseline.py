"""fedavg.yaml in plain PyTorch."""
import torch

from lenet import EVALUATION_BATCH_SIZE, augment_images, create_fast_lenet, load_images
from training import Trainer, draw_clients, draw_samples, partition_rows, split_batches

ROUNDS = 24

torch.manual_seed(0)
train = load_images(train=True)
test = load_images(train=False)
partition = partition_rows(train[1], clients=100, alpha=0.5)
model = create_fast_lenet()
trainer = Trainer(model, EVALUATION_BATCH_SIZE)
for _ in range(ROUNDS):
    epochs = (draw_samples(train, rows, len(rows)) for rows in draw_clients(partition, count=10))
    clients = (split_batches(augment_images(epoch), batch_size=32) for epoch in epochs)
    trainer.train_round(clients, learning_rate=0.1)
trainer.record_metrics(ROUNDS, train, test)
trainer.save_results("fedavg")
