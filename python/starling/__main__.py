"""The command `starling` of an installed package: the engine, with this Python for files of Python."""

import os
import sys

from . import engine


def main() -> None:
    """Becomes the engine, whose exit code and signals are the command's then."""
    line = [*engine.command(), *sys.argv[1:]]
    os.execvpe(line[0], line, {"STARLING_PYTHON": sys.executable, **os.environ})


if __name__ == "__main__":
    main()
