"""Workers cache the bytecode of installed libraries, and of nothing else."""

import pytest
from conftest import call

PLUG_IN = """
import installed.part
import mine

import starling


class Nothing(starling.Client):
    def fit(self, parameters, samples, config):
        return parameters, 1, {}
"""


@pytest.mark.parametrize(("setting", "cached"), [("", {"__init__", "part"}), ("1", set())])
def test_only_libraries_are_cached_unless_the_user_forbids_it(folder, monkeypatch, setting, cached):
    library = folder / ".venv" / "site-packages" / "installed"
    library.mkdir(parents=True)
    for file in library / "__init__.py", library / "part.py", folder / "mine.py":
        file.write_text("VALUE = 1\n")
    (folder / "net.py").write_text(PLUG_IN)
    monkeypatch.setenv("PYTHONPATH", str(library.parent))
    monkeypatch.setenv("PYTHONDONTWRITEBYTECODE", setting)

    code, output = call("algorithms", "net.py")

    assert code == 0, output
    assert {file.name.partition(".")[0] for file in folder.rglob("*.pyc")} == cached
