"""Configures a package as soon as user code imports it, without importing it for code that does not."""

from __future__ import annotations

import importlib.abc
import sys
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any, Callable, Optional

from .._common import seeds


def when_imported(name: str, configure: Callable[[ModuleType], None]) -> None:
    """Call `configure` with a module now if it has been imported, and otherwise right after its import."""
    if module := sys.modules.get(name):
        configure(module)
    else:
        sys.meta_path.insert(0, _Finder(name, configure))


class _Finder(importlib.abc.MetaPathFinder):
    def __init__(self, name: str, configure: Callable[[ModuleType], None]) -> None:
        self._name, self._configure = name, configure

    def find_spec(self, fullname: str, path: Any, target: Optional[ModuleType] = None) -> Optional[ModuleSpec]:
        # Two hooks for one module would otherwise ask each other without end.
        others = sys.meta_path[sys.meta_path.index(self) + 1:] if fullname == self._name else []
        spec = next(filter(None, (finder.find_spec(fullname, path, target) for finder in others)), None)
        if spec is not None and spec.loader is not None:
            execute, state = spec.loader.exec_module, seeds.State()

            def execute_and_configure(module: ModuleType) -> None:
                execute(module)
                # Only the first call of a worker imports it, so the import must not change what that call draws.
                state.restore()
                self._configure(module)

            setattr(spec.loader, "exec_module", execute_and_configure)
        return spec
