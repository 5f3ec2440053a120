"""Formats exceptions in the user's code."""

import os
import traceback
from pathlib import Path
from typing import Callable

from .method_errors import get_place


def format_traceback(failure: BaseException, plug_in: str, is_own: Callable[[Path], bool], shorten: Callable[[str], str]) -> str:
    """Format an exception as `net.py:11: TypeError: …`, followed by the lines of the user's code in the traceback, last first."""
    frames = [frame for frame in traceback.extract_tb(failure.__traceback__) if is_own(Path(frame.filename))]
    what = f"{type(failure).__name__}: {failure}"
    if "CUDA" in what and "out of memory" in what:
        what += f" {_advise_on_gpu_memory()}"
    elif isinstance(failure, MemoryError) or "out of memory" in what or "can't allocate memory" in what:
        what += " The worker ran out of memory; lower local.batch_size or a task's model.micro_batch, or lower parallelism."
    if "'indices'" in what and "FloatTensor" in what:
        what += ". A plain module gets its inputs as float32; call .long() on them, or use a starling.Task."
    if isinstance(failure, SystemExit):
        what = (
            f"sys.exit({failure.code!r}) was called, but a plug-in must not exit; put code that runs the file as a script, "
            'such as a parser of required arguments, under if __name__ == "__main__":'
        )
    if isinstance(failure, SyntaxError) and failure.filename and is_own(Path(failure.filename)):
        return f"{shorten(failure.filename)}:{failure.lineno}: {type(failure).__name__}: {failure.msg}"
    context = "".join(f"\n  {vars(failure)[key]}" for key in ("starling_sample", "starling_context", "starling_remedy") if key in vars(failure))
    if not frames:
        return f"{get_place(failure) or plug_in}: {what}{context}"
    callers = "".join(f"\n  called from {shorten(frame.filename)}:{frame.lineno}: {frame.line}" for frame in frames[-2:-12:-1])
    return f"{shorten(frames[-1].filename)}:{frames[-1].lineno}: {what}\n    {frames[-1].line}{callers}{context}"


def _advise_on_gpu_memory() -> str:
    runs = os.environ.get("STARLING_RUNS_ON_GPU", "1")
    if runs != "1":
        return (
            f"The GPU ran out of memory, because {runs} runs share it. Repeat the study with a shorter list for --gpus; "
            "its runs continue from their checkpoints."
        )
    return (
        "The GPU ran out of memory. Lower max_memory, which limits the clients' states, in the run's experiment.yaml, and resume "
        "the run. If one batch does not fit, start a new run with a lower local.batch_size or a task's model.micro_batch."
    )
