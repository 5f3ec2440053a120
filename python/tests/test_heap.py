"""A worker keeps freed memory, but not that of the datasets which it only had to describe."""

import platform
import re

import pytest
from conftest import call, write_all

TASK = """
import mmap
import starling
import torch

class Large(starling.Task):
    def model(self):
        return torch.nn.Linear(4, 2)

    def data(self, train):
        if not train:
            return None
        with open("/proc/self/statm") as file:
            print("resident megabytes:", int(file.read().split()[1]) * mmap.PAGESIZE >> 20)
        samples = torch.arange(40_000_000.0).view(8, -1).cos_()
        return [(sample[:4], row % 2) for row, sample in enumerate(samples)]
"""


@pytest.mark.skipif(platform.libc_ver()[0] != "glibc", reason="needs glibc")
def test_the_first_copy_of_a_dataset_is_released_before_the_second_is_created(folder):
    (folder / "large.py").write_text(TASK)
    keys = {"rounds": 1, "data": {"source": "Large", "clients": 2}, "model": {"kind": "Large"}, "participation": {"kind": "full"}}

    code, output = call("run", "large.py", *write_all(folder, {"large": keys}), "--set", "parallelism=1", cwd=folder)

    assert code == 0, output
    first, second = map(int, re.findall(r"resident megabytes: (\d+)", output))
    assert second < first + 80
