"""Usage: plain.py NAME ROUNDS DEVICE

Trains a workload in plain PyTorch, evaluates it once, and prints the seconds of each round and the metrics as JSON.
compare.py starts it with bench and bench/commands in PYTHONPATH, and with the directory of CIFAR-10 in BENCH_DATASET.
"""
from __future__ import annotations

import json
import sys
import time

import torch

from algorithms import ALGORITHMS
from client_data import ClientData, load_images
from networks import Network
from workloads import WORKLOADS


def read_clock(device: torch.device) -> float:
    """Return the time in seconds, once the device has finished its work."""
    if device.type == "cuda":
        torch.cuda.synchronize(device)
    return time.perf_counter()


def main() -> None:
    workload, rounds, device = WORKLOADS[sys.argv[1]], int(sys.argv[2]), torch.device(sys.argv[3])
    torch.manual_seed(0)
    torch.backends.cudnn.benchmark = True
    train, test = load_images(train=True, device=device), load_images(train=False, device=device)
    algorithm = ALGORITHMS[workload.algorithm](workload, Network(workload.model, device), ClientData(train, workload))
    seconds = []
    for number in range(1, rounds + 1):
        start = read_clock(device)
        algorithm.run_round(number)
        seconds.append(read_clock(device) - start)
    print(json.dumps(dict(seconds=seconds, metrics=algorithm.evaluate(train, test))))


if __name__ == "__main__":
    main()
