"""The `starling` command of the installed package. It starts the engine, which runs Python plug-ins with this interpreter."""

import os
import sys

from . import engine


def main() -> None:
    """Replace this process with the engine, so that signals and the exit code pass through directly."""
    line = [*engine.command(), *sys.argv[1:]]
    os.execvpe(line[0], line, {"STARLING_PYTHON": sys.executable, **os.environ})


if __name__ == "__main__":
    main()
