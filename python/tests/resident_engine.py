"""
Runs commands in one long-lived engine, because compiling its code takes longer than most tests' runs.

The slow suite names the assembly with tests/Testing/StartupHook.cs in STARLING_TEST_RESIDENT. Without it, every command gets a new process.
"""

import atexit
import json
import os
import re
import shlex
import socket
import subprocess
import tempfile
import threading
from contextlib import ExitStack

# The others take signals, serve, or show that a new process continues or repeats a run.
COMMANDS = "run", "plan"
# A shared process could hide that a result depends on the start of the process.
COMPARES_RUNS = re.compile("hash|_bit|same|depend")
# Neither the engine nor its workers need these, which pytest and PyTorch set in this process.
IGNORED = "PYTEST_", "TORCHINDUCTOR_CACHE_DIR", "KMP_"


def describe(environment):
    return {name: value for name, value in environment.items() if not name.startswith(IGNORED)}


class ResidentEngine:
    def __init__(self, environment):
        self.environment = describe(environment)
        self.process = None
        self.files = ExitStack()
        self.test_with_run = None
        atexit.register(self.stop)

    def accepts(self, arguments, environment):
        """Whether it may run a command. After a test's first complete run, its further commands get new processes."""
        test = environment.get("PYTEST_CURRENT_TEST")
        if not self.environment.get("STARLING_TEST_RESIDENT") or describe(environment) != self.environment:
            return False
        if test == self.test_with_run or COMPARES_RUNS.search(test) or threading.current_thread() is not threading.main_thread():
            return False
        # The engine remembers its last plug-in, so each command must bring one.
        return len(arguments) > 1 and arguments[0] in COMMANDS and arguments[1].endswith(".py")

    def call(self, arguments, cwd):
        """Returns the exit code and the output."""
        try:
            if self.process is None:
                self.start()
            self.connection.sendall(json.dumps([os.path.abspath(cwd or "."), *arguments]).encode() + b"\n")
            reply = self.connection.recv(1)
            assert reply, f"The resident engine has ended:\n{self.output.read()}"
        except BaseException:
            self.stop()
            raise
        if reply[0] == 0 and arguments[0] == "run":
            self.test_with_run = os.environ["PYTEST_CURRENT_TEST"]
        return reply[0], self.output.read()

    def start(self):
        environment = {**self.environment, "DOTNET_STARTUP_HOOKS": self.environment["STARLING_TEST_RESIDENT"]}
        with tempfile.TemporaryDirectory() as folder, socket.socket(socket.AF_UNIX) as listener, open(f"{folder}/output", "a") as output:
            listener.bind(f"{folder}/socket")
            listener.listen()
            listener.settimeout(120)
            line = [*shlex.split(environment["STARLING"]), f"{folder}/socket"]
            self.output = self.files.enter_context(open(output.name))
            self.process = subprocess.Popen(line, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
            self.connection = self.files.enter_context(listener.accept()[0])

    def stop(self):
        self.files.close()
        if self.process is not None:
            self.process.kill()
            self.process.wait()
            self.process = None
