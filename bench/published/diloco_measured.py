#!/usr/bin/env python3
"""The share of time spent computing, as `starling time` predicts it, beside what the authors of diloco-measured measured.

Their figures are from github.com/Adnan082/diloco-measured at 07b7885 (Apache-2.0), results/raw: four GPUs in four machines, TCP behind a shaper.
Only the ratio of bytes to speed counts, so a small model on slower links stands for theirs. Ends with 1 if a point of DiLoCo is off by more than 2.
"""
import json
import subprocess
import sys
import tempfile
from pathlib import Path

PARAMETERS, SMALL = 30_846_720, 640
STEP = 0.0246           # seconds, of their run without shaping
ARRIVES = 0.993         # of the nominal speed, by their iperf3
FIRST = 0.387           # seconds by which the first exchange is longer, read from their records of H = 32
MBITS = 50, 200, 1000, 5000

# For each H and speed: steps of the warm-up, steps in all, and per cent of the time between them spent computing.
DILOCO = {
    1: [(2, 12, 0.07), (5, 35, 0.32), (10, 100, 1.74), (10, 100, 7.76)],
    8: [(8, 80, 0.55), (10, 150, 2.48), (10, 150, 12.35), (10, 150, 40.24)],
    32: [(10, 150, 2.41), (10, 150, 10.01), (10, 150, 36.01), (10, 150, 68.10)],
    128: [(20, 200, 11.55), (20, 200, 36.09), (20, 200, 71.52), (20, 200, 87.00)],
}
# Mbit/s, the last by their test of NCCL without shaping; seconds of a step's gradient; per cent. They do not count the optimiser as computing.
DDP = [(50 * ARRIVES, 0.0206, 0.04), (200 * ARRIVES, 0.0207, 0.18), (1000 * ARRIVES, 0.0226, 1.13), (5000 * ARRIVES, 0.0222, 5.28),
       (14_900, 0.0207, 16.68)]
OPTIMISER = 0.0045


def seconds(rounds: int, steps: int, step: float, mbits: float) -> float:
    """Simulated time of some rounds in a ring."""
    speed = round(mbits * 1e6 * SMALL / PARAMETERS)
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        json.dump({
            "rounds": rounds,
            "data": {"source": "digits", "clients": 4},
            "model": {"kind": "linear", "bias": False},
            "local": {"steps": steps, "batch_size": 1, "learning_rate": 0.001},
            "algorithm": {"name": "diloco"},
            "devices": {"kind": "constant", "per_sample": f"{round(step * 1e9)}ns"},
            "network": {"kind": "constant", "up": f"{speed}bit", "down": f"{speed}bit", "all_reduce": "ring"},
        }, file)
        file.flush()
        return float(json.loads(subprocess.check_output([Path(__file__).resolve().parents[2] / "starling", "time", file.name, "--json"]))["seconds"])


def main() -> int:
    errors, steady = [], []
    print("| H | " + " | ".join(f"{mbits:,} Mbit/s" for mbits in MBITS) + " | unshaped |\n" + "|---" * 6 + "|")
    for steps, points in DILOCO.items():
        cells = []
        for mbits, (begin, end, published) in zip(MBITS, points):
            rounds, work = end // steps - begin // steps, (end - begin) * STEP
            whole = seconds(rounds, steps, STEP, mbits * ARRIVES)
            share = 100 * work / (work + whole - rounds * steps * STEP + (FIRST if begin < steps else 0))
            errors.append(abs(share - published))
            steady.append(abs(100 * rounds * steps * STEP / whole - published))
            cells.append(f"{share:.2f} ({published:.2f})")
        print(f"| {steps} | {' | '.join(cells)} | |")
    cells = [f"{100 * step / seconds(1, 1, step + OPTIMISER, mbits):.2f} ({published:.2f})" for mbits, step, published in DDP]
    print(f"| DDP | {' | '.join(cells)} |\n")
    for name, off in ("In their windows", errors), ("In steady state", steady):
        print(f"{name}: off by {sum(off) / len(off):.1f} points on average, {max(off):.1f} at most.")
    return int(max(errors) > 2)


if __name__ == "__main__":
    sys.exit(main())
