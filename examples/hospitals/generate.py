"""Writes the tables beside this file: invented patients of four hospitals, for docs/guides/data.md and docs/deploy/sites.md."""

import csv
import math
import random
from pathlib import Path
from typing import List

HEADER = ["id", "age", "weight", "dose", "ward", "outcome"]
WARD_RISKS = {"cardiology": 1.0, "general": 0.0, "surgery": -1.0}
# The number of training rows and the mean age of each hospital.
HOSPITALS = {"north": (200, 55), "south": (120, 62), "east": (60, 48), "west": (24, 58)}


def draw_patient(number: int, mean_age: float, generator: random.Random) -> List[object]:
    age = generator.gauss(mean_age, 12)
    weight = generator.gauss(78, 13)
    dose = generator.uniform(0, 10)
    ward = generator.choice(list(WARD_RISKS))
    risk = -2 + 0.08 * (age - 55) + 0.05 * (weight - 78) - 0.3 * (dose - 5) + WARD_RISKS[ward]
    is_ill = generator.random() < 1 / (1 + math.exp(-risk))
    outcome = generator.choice(["mild", "severe"]) if is_ill else "well"
    is_weighed = generator.random() > 0.1
    return [number, round(age), round(weight, 1) if is_weighed else "", round(dose, 1), ward, outcome]


def main() -> None:
    generator = random.Random(0)
    for name, (rows, mean_age) in HOSPITALS.items():
        for split, numbers in {"train": range(rows), "test": range(rows, rows + 60)}.items():
            path = Path(__file__).parent / split / f"{name}.csv"
            path.parent.mkdir(exist_ok=True)
            with path.open("w", newline="") as file:
                writer = csv.writer(file, lineterminator="\n")
                writer.writerow(HEADER)
                writer.writerows(draw_patient(number, mean_age, generator) for number in numbers)


if __name__ == "__main__":
    main()
