"""The precompiled engine trains at full speed from its first round."""

import os
import shlex
import subprocess

from conftest import ROOT


def test_precompiled_kernels_inline_their_vector_operations(folder):
    listing = folder / "compiled.txt"
    environment = {**os.environ, "DOTNET_JitDisasmSummary": "1", "DOTNET_JitStdOutFile": str(listing)}
    command = ["run", ROOT / "examples/quickstart.yaml", "--set", "rounds=2", "--set", "compression={ up: { kind: qsgd } }"]

    subprocess.run([*shlex.split(os.environ["STARLING"]), *command], env=environment, check=True, capture_output=True, timeout=300)

    # An operation that is inlined everywhere is never compiled on its own.
    assert "JIT compiled Starling." in listing.read_text()
    assert "JIT compiled System.Runtime.Intrinsics.Vector512:LoadUnsafe" not in listing.read_text()
