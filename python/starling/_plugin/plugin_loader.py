"""Loads a Python plug-in and describes its classes, so that an experiment file can name them."""

from __future__ import annotations

import base64
import functools
import hashlib
import importlib.util
import inspect
import os
import sys
import sysconfig
from contextlib import suppress
from pathlib import Path
from types import ModuleType
from typing import TYPE_CHECKING, Any, Callable, Dict, Iterator, List, Optional, Tuple, Type

from .._common import project_paths, seeds
from .._data.task_data import has_client_datasets
from .._notebook.listing import cache_cells
from .._reflection import options
from .._reflection.construction import converts_options, create_with_options, list_options_of_init
from .._reflection.method_errors import get_place
from .._reflection.tracebacks import format_traceback
from .._reflection.user_code import is_installed_file
from .._task.task_methods import find_python_reason
from ..algorithm import Algorithm
from ..client import Client
from ..components import Compressor, Participation, Topology
from ..gossip import Gossip
from ..task import Task, Workload, require_module
from . import script_values, site_options
from .ignored_methods import find_ignored_methods
from .packages import find_package
from .signatures import describe_algorithm, describe_component, describe_gossip
from .sources import Sources

if TYPE_CHECKING:
    from torch import nn

# Arguments of a module that follow from the data.
TOLD = ("features", "classes", "image")

# What a data set is asked twice with: True for training samples, False for test samples.
SPLIT = "train"

# A required argument of this name gives each client its own dataset.
CLIENT = "client"

# The engine's name for a built-in model, which any worker can compute.
GRAPH_KIND = "starling.graph"

# These are only ever classes, not functions that create them.
_BASES = (Algorithm, Gossip, Task, Client, Topology, Compressor, Participation)


class Program:
    """A plug-in: the user's Python file."""

    def __init__(self, path: Path, files: Optional[Dict[str, bytes]] = None) -> None:
        self.path = path
        sent = dict(files or {})
        source = sent.pop(path.name) if path.name in sent else path.read_bytes()
        self._package = find_package(path, source)
        self._home = path.parent if self._package is None else self._package.root
        if path.name == project_paths.GENERATED_PLUG_IN:
            self._home = Path(os.environ.get(project_paths.ROOT_VARIABLE, self._home))
        self._working = Path.cwd()
        self.sources = Sources(self._home, {path: source, **{self._home / name: content for name, content in sent.items()}}, self._is_own)

    def load(self) -> None:
        """Import the file as a module named after it. It sees no command-line arguments, and seeded random number generators."""
        sys.path.insert(0, str(self._home))
        sys.argv = [self.path.name]
        seeds.seed_all(0)
        self._module = self._import_file() if self._package is None else importlib.import_module(self._package.module_name)
        self.random_state = seeds.State()

    def definition(self, kind: str) -> Any:
        """Return the class or function named `kind`."""
        if kind == GRAPH_KIND:
            from .._graph.graph_module import GraphModule
            return GraphModule
        return getattr(self._module, kind)

    def module(self, kind: str, values: Dict[str, Any], told: Dict[str, Any]) -> nn.Module:
        """Create the model named `kind` from its options and what the data say."""
        return create_module(self.definition(kind), kind, self._prepare_options(kind, values), told)

    def task(self, kind: str, values: Dict[str, Any]) -> Any:
        """Create the task, client or component named `kind`, and set its options."""
        return options.with_attributes(self.definition(kind), self._prepare_options(kind, values))

    def has_clients(self) -> bool:
        """Whether the plug-in has a `starling.Client`."""
        return any(_is_subclass(value, Client) for value in vars(self._module).values())

    def algorithm(self, kind: str, values: Dict[str, Any]) -> Algorithm:
        """Create the algorithm named `kind`, and set its options."""
        algorithm: Algorithm = create_with_options(self.definition(kind), self._prepare_options(kind, values))
        return algorithm

    def samples(self, kind: str, values: Dict[str, Any]) -> Tuple[Any, Optional[Any]]:
        """Return the training and test datasets, or the whole dataset and None if there is no test set."""
        from torch.utils.data import DataLoader, Dataset

        target = self.definition(kind)
        values = self._expand_paths(values)
        if SPLIT in options.signature(target).parameters:
            return _dataset(kind, _make(target, values, {SPLIT: True})), _dataset(kind, _make(target, values, {SPLIT: False}))
        data = _make(target, values, {})
        if isinstance(data, (tuple, list)) and len(data) == 2 and all(isinstance(part, (Dataset, DataLoader)) for part in data):
            return _dataset(kind, data[0]), _dataset(kind, data[1])
        return _dataset(kind, data), None

    def is_per_client(self, kind: str, values: Dict[str, Any]) -> bool:
        """Whether a dataset requires an argument `client` that the experiment leaves to Starling."""
        argument = options.signature(self.definition(kind)).parameters.get(CLIENT)
        return argument is not None and argument.default is options.EMPTY and values.get(CLIENT) is None

    def describe(self) -> Dict[str, Any]:
        """Describe the plug-in's classes and functions for the engine."""
        script_values.compare(vars(self._module))
        return {
            **(self._torch_kinds() if sys.modules.get("torch") else dict(models=[], sources=[])),
            "libraries": self.sources.list_libraries(),
            "algorithms": self._kinds(Algorithm, describe_algorithm),
            "gossip": self._kinds(Gossip, describe_gossip),
            "topologies": self._kinds(Topology, functools.partial(describe_component, Topology)),
            "compressors": self._kinds(Compressor, functools.partial(describe_component, Compressor)),
            "participation": self._kinds(Participation, functools.partial(describe_component, Participation)),
            "tasks": self._kinds(Task, lambda name, kind: dict(options=options.of_attributes(name, kind), python_reason=find_python_reason(kind))),
            "clients": [*self._kinds(Client, lambda name, kind: dict(options=options.of_attributes(name, kind))), *self._flower_clients()],
        }

    def describe_sources(self) -> Dict[str, Any]:
        """Return the plug-in's files for other workers, and the hash of those that it has imported, which a run's manifest records."""
        imported = [self._home / name for name in sorted(self._imports())]
        digests = [hashlib.sha256(self.sources.read(file)).digest() for file in [self.path, *imported]]
        main = self.path if self._package is None else self._package.file
        files = {self.path.name: self.path, **{self._name(str(file)): file for file in self.sources.collect_files(main, imported)}}
        return {
            "sha256": hashlib.sha256(b"".join(digests)).hexdigest() if imported else digests[0].hex(),
            "files": [dict(name=name, content=base64.b64encode(self.sources.read(file)).decode()) for name, file in files.items()],
        }

    def explain(self, failure: BaseException) -> str:
        """Format an exception for the user."""
        with cache_cells(self.sources.read(self.path)) as cells:
            return format_traceback(
                failure, self.path.name, lambda file: str(file) in cells or self._is_own(file), lambda file: cells.get(file) or self._name(file))

    def _prepare_options(self, kind: str, values: Dict[str, Any]) -> Dict[str, Any]:
        expanded: Dict[str, Any] = self._expand_paths(values)
        site_options.compare(kind, self.definition(kind), expanded)
        return expanded

    def _expand_paths(self, values: Dict[str, Any]) -> Dict[str, Any]:
        return project_paths.expand_paths(values, self._working, self.path)

    def _import_file(self) -> ModuleType:
        name = self.path.stem if self.path.stem not in sys.modules else f"program_{self.path.stem}"
        spec = importlib.util.spec_from_file_location(name, self.path)
        assert spec is not None and spec.loader is not None
        module = sys.modules[name] = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(module)
        return module

    def _torch_kinds(self) -> Dict[str, Any]:
        from torch import nn
        from torch.utils.data import Dataset

        return {
            "models": self._kinds(nn.Module, lambda name, kind: dict(options=options.of_callable(name, kind, _told(kind)))),
            "sources": self._kinds(Dataset, lambda name, kind: dict(options=_source_options(name, kind))),
        }

    # An experiment that names one is told how to port it.
    def _flower_clients(self) -> Iterator[Dict[str, Any]]:
        for name, value in list(vars(self._module).items()):
            has_methods = _is_subclass(value, object) and all(hasattr(value, method) for method in ("get_parameters", "fit"))
            if has_methods and not issubclass(value, _BASES) and not hasattr(value, "forward") and not hasattr(value, "__getitem__"):
                fault = (
                    f"{self.path.name}: {name} must derive from starling.Client; rename get_parameters to parameters, return the samples from "
                    "data(self, train), and give fit and evaluate the arguments (self, parameters, samples, config)"
                )
                yield dict(name=name, summary=name, is_own_class=False, options=[], fault=fault, has_client_datasets=False, has_groups=False)

    # What is wrong with a class or function matters only if an experiment names it.
    def _kinds(self, base: Type[Any], details: Callable[[str, Any], Dict[str, Any]]) -> List[Dict[str, Any]]:
        kinds = []
        for name, value in list(vars(self._module).items()):
            if not _is_subclass(value, base) and (base in _BASES or name.startswith("_") or not _may_create(value, base)):
                continue
            is_own = isinstance(value, type) and value.__module__ == self._module.__name__
            kind: Dict[str, Any] = dict(name=name, summary=_summary(name, value), is_own_class=is_own, options=[], fault=None)
            if issubclass(base, Workload):
                kind.update(has_client_datasets=has_client_datasets(value), has_groups=value.groups is not Workload.groups)
            try:
                kind.update(details(name, value))
                if base in _BASES:
                    kind["options_of_init"] = list_options_of_init(value, [option.name for option in kind["options"]])
                    kind["converts_options"] = converts_options(value, kind["options_of_init"])
                    kind["notes"] = [*kind.get("notes", []), *find_ignored_methods(value, base)]
                kinds.append(kind)
            except Exception as failure:
                kinds.append({**kind, "fault": f"{get_place(failure) or self.path.name}: {failure}"})
        return kinds

    def _imports(self) -> Iterator[str]:
        for module in list(sys.modules.values()):
            file = getattr(module, "__file__", None) if isinstance(module, ModuleType) else None
            if file and file.endswith(".py") and module is not self._module and self._is_own(Path(file)):
                yield self._name(file)

    def _is_own(self, file: Path) -> bool:
        # This test is the quickest, and it excludes PyTorch's thousand modules.
        if is_installed_file(file):
            return False
        return self._home in file.parents and Path(__file__).parents[1] not in file.parents

    def _name(self, file: str) -> str:
        if Path(file) == self.path and self._package is None:
            return self.path.name
        return Path(file).relative_to(self._home).as_posix()


def create_module(target: Any, name: str, values: Dict[str, Any], told: Dict[str, Any]) -> nn.Module:
    """Call a class or function with its options and what the data say."""
    return require_module(_make(target, values, {argument: told[argument] for argument in _told(target)}), name)


def _source_options(name: str, kind: Any) -> List[options.Option]:
    return [option._replace(required=False) if option.name == CLIENT else option for option in options.of_callable(name, kind, [SPLIT])]


def _make(target: Any, values: Dict[str, Any], filled: Dict[str, Any]) -> Any:
    given = {name: value for name, value in values.items() if value is not None}
    declared, state = options.as_declared(target, given), seeds.State()
    try:
        return target(**declared, **filled)
    except (TypeError, AttributeError):
        # A plug-in may rely on lists for tuples, and on 1 for 1.0.
        if repr(declared) != repr(given):
            state.restore()
            with suppress(TypeError, AttributeError):
                return target(**given, **filled)
        raise


def _is_subclass(value: Any, base: Type[Any]) -> bool:
    # On Python 3.9 and 3.10, isinstance takes an alias such as list[int] for a class.
    is_class = issubclass(type(value), type)
    return is_class and issubclass(value, base) and value not in (base, getattr(sys.modules.get("torch.utils.data"), "IterableDataset", None))


# Only a call could tell what a function without a return annotation creates.
def _may_create(value: Any, base: Type[Any]) -> bool:
    from torch import Tensor, nn
    from torch.utils.data import Dataset

    if isinstance(value, functools.partial):
        return _is_subclass(value.func, base) or _may_create(value.func, base)
    try:
        function = inspect.unwrap(value) if callable(value) else None
        if not inspect.isfunction(function) or _is_of_library(function):
            return False
        result = options.resolve(function, options.signature(function).return_annotation)
    except Exception:       # any object may be a global of the file
        return False
    if isinstance(result, type) and issubclass(result, (nn.Module, Dataset)):
        return issubclass(result, base)
    return not any(result is other for other in (None, bool, int, float, str, dict, Tensor))


def _is_of_library(function: Any) -> bool:
    file = Path(function.__code__.co_filename)
    is_standard = Path(sysconfig.get_path("stdlib")) in file.parents and "site-packages" not in file.parts
    return is_standard or str(function.__module__).split(".")[0] in ("starling", "torch", "numpy")


def _summary(name: str, kind: Any) -> str:
    text = vars(kind).get("__doc__") if isinstance(kind, type) else kind.__doc__ if inspect.isfunction(kind) else None
    lines = text.strip().splitlines() if isinstance(text, str) else []
    return lines[0] if lines else name


# In `features=(64, 128)`, the word means the widths of layers.
def _told(kind: Any) -> List[str]:
    parameters = options.signature(kind).parameters
    return [name for name in TOLD if name in parameters and (name != "features" or not isinstance(parameters[name].default, (list, tuple)))]


def _dataset(kind: str, data: Any) -> Any:
    from torch.utils.data import DataLoader

    if isinstance(data, DataLoader):
        raise TypeError(f"{kind} returned a DataLoader; return its dataset, because Starling forms the batches")
    if not hasattr(data, "__iter__") and not hasattr(data, "__getitem__"):
        raise TypeError(f"{kind} returned a {type(data).__name__}; return a Dataset, or a pair of training and test Datasets")
    return data
