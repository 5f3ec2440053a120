"""The layers of the package, and the calls that the engine makes."""

import ast
import graphlib
import importlib
import inspect
import re
import subprocess
import sys
from importlib.util import resolve_name

import pytest
from conftest import ROOT

from starling._protocol import calls

PACKAGE = ROOT / "python" / "starling"
MODULES = {".".join(path.relative_to(PACKAGE.parent).with_suffix("").parts): path for path in PACKAGE.rglob("*.py")}

# Everything at the top level. Each entry may import only from those before it.
LAYERS = [
    "_common", "_protocol", "_reflection", "_state",
    "errors", "layout", "algorithm", "gossip", "components", "task", "client",
    "_data", "_graph", "_model", "_task", "_gpu", "_notebook", "_plugin",
    "_results", "_launcher", "runs", "studies", "__init__", "__main__",
    "_worker", "_algorithms", "_main", "start", "doctor",
]


def list_imports(module):
    """Includes the imports in functions and for type checking."""
    names = set()
    for node in ast.walk(ast.parse(MODULES[module].read_bytes())):
        if isinstance(node, ast.Import):
            names.update(alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            origin = resolve_name("." * node.level + (node.module or ""), module.rpartition(".")[0])
            names.update([origin] if origin in MODULES else [f"{origin}.{alias.name}" for alias in node.names])
    return {name for name in names if name.partition(".")[0] == "starling"}


def find_layer(module):
    return LAYERS.index(module.split(".")[1])


def test_the_top_level_has_only_the_listed_entries_and_no_folder_is_large():
    assert {module.split(".")[1] for module in MODULES} == set(LAYERS)
    for folder in {path.parent for path in MODULES.values()}:
        assert len(list(folder.glob("*.py"))) <= 25, folder
        assert ast.get_docstring(ast.parse((folder / "__init__.py").read_bytes())), folder


def test_imports_follow_the_layers_and_form_no_cycle():
    imports = {module: list_imports(module) for module in MODULES}

    assert set().union(*imports.values()) <= set(MODULES)
    assert [(module, other) for module in MODULES for other in imports[module] if find_layer(other) > find_layer(module)] == []
    graphlib.TopologicalSorter(imports).prepare()


def test_importing_the_package_loads_neither_pytorch_nor_the_worker():
    output = subprocess.check_output([sys.executable, "-c", "import starling, sys; print(*sys.modules)"], cwd=PACKAGE.parent, text=True)

    assert "starling.runs" in output.split()
    assert {"torch", "starling._worker", "starling._model", "starling._graph"}.isdisjoint(output.split())


def read_engine_calls():
    """Returns each call's number of arguments, which is None if it varies, and whether it trains."""
    source = (ROOT / "src" / "Python" / "Protocol" / "WorkerCall.cs").read_text()
    found = {}
    for name, arguments, training in re.findall(r'new\("(\w+)", \[(.*)\](, CallTraining\.(?:Step|Round))?\);', source):
        count = None if arguments.startswith("..") else len(re.findall("[^,]+", arguments))
        found[name] = count, bool(training)
    assert len(found) == source.count("static WorkerCall ")
    return found


def read_declared_calls():
    members = {}
    for module in MODULES:
        if "starling._protocol.calls" in list_imports(module):
            members.update(vars(importlib.import_module(module)))
    found = {}
    for name, handler in calls.HANDLERS.items():
        signature = inspect.getfullargspec(getattr(members[handler], name))
        count = None if signature.varargs else len(signature.args) - 1
        found[name] = count, name in calls.TRAINING
    return found


def test_the_engine_makes_exactly_the_calls_that_python_declares():
    assert read_engine_calls() == read_declared_calls()


def test_only_declared_methods_are_calls_and_a_duplicate_is_an_error(monkeypatch):
    monkeypatch.setattr(calls, "HANDLERS", {})

    class First:
        @calls.engine_call
        def answer(self):
            return self.compute()

        def compute(self):
            return 42

    assert {name: method() for name, method in calls.bind_calls([First()]).items()} == {"answer": 42}
    with pytest.raises(TypeError, match="both First and Second declare the call answer"):
        class Second:
            @calls.engine_call
            def answer(self):
                return 0
