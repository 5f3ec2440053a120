"""Makes all workers of a plug-in run the same source code, even if its files are edited or deleted while they run."""

from __future__ import annotations

import ast
import importlib.abc
import importlib.util
import linecache
import os
import sys
import sysconfig
from contextlib import suppress
from importlib.machinery import ModuleSpec, SourceFileLoader
from pathlib import Path
from types import CodeType, ModuleType
from typing import Callable, Dict, Iterator, List, Optional, Sequence

from .._reflection.user_code import is_installed_file
from .recorded_imports import RecordedImports


class Sources(importlib.abc.MetaPathFinder):
    """The contents of a plug-in's files. Those that the engine has not sent are read from disk once."""

    def __init__(self, home: Path, contents: Dict[Path, bytes], is_own: Callable[[Path], bool]) -> None:
        self._home = home
        self._is_own = is_own
        self._contents = contents

    def install(self) -> None:
        """Make imports use these contents. The loader is patched so that this includes modules that are imported by path."""
        get_code = SourceFileLoader.get_code
        recorded = RecordedImports(self._home)

        def get_fixed_code(loader: SourceFileLoader, name: str) -> Optional[CodeType]:
            file = Path(loader.path)
            if recorded.includes(file, name):
                recorded.report(file, name, self.read(file))
            if file in self._contents or self._is_user_code(file):
                return self._compile(file)
            return get_code(loader, name)

        setattr(SourceFileLoader, "get_code", get_fixed_code)
        sys.meta_path.append(self)

    def read(self, file: Path) -> bytes:
        """Return the bytes that an import of the file executes."""
        if file not in self._contents:
            self._contents[file] = file.read_bytes()
        return self._contents[file]

    def find_spec(self, fullname: str, path: Optional[Sequence[str]], target: Optional[ModuleType] = None) -> Optional[ModuleSpec]:
        """Find a module whose file has been deleted."""
        for folder in path or sys.path:
            base = Path(folder, fullname.rpartition(".")[2])
            for file in _module_files(base):
                if file in self._contents:
                    return importlib.util.spec_from_file_location(fullname, file)
        return None

    def collect_files(self, main: Path, imported: List[Path]) -> List[Path]:
        """Return the plug-in's file, the user's modules that it has imported, and those that their functions import when called."""
        loaded = list(dict.fromkeys([main, *filter(self._is_user_code, imported)]))
        files = list(loaded)
        for file in files:
            for statement in _import_statements(self.read(file), only_in_functions=file in loaded):
                files.extend(found for found in self._resolve_import(file, statement) if found not in files)
        return files

    def list_libraries(self) -> List[str]:
        """Return the name and version of each installed package that the user's modules have imported."""
        names = set()
        for content in self._contents.values():
            for statement in _import_statements(content, only_in_functions=False):
                if isinstance(statement, ast.Import):
                    names.update([alias.name.partition(".")[0] for alias in statement.names])
                elif isinstance(statement, ast.ImportFrom) and statement.module and not statement.level:
                    names.add(statement.module.partition(".")[0])
        libraries = []
        for name in sorted((names | {"numpy"}) - {"starling"}):
            module = getattr(sys.modules.get(name), "__dict__", {})
            if is_installed_file(Path(module.get("__file__") or "")):
                version = module.get("__version__")
                libraries.append(f"{name} {version}" if isinstance(version, str) else name)
        return libraries

    def _resolve_import(self, importer: Path, statement: ast.AST) -> Iterator[Path]:
        roots = [Path(folder) for folder in sys.path if str(folder).startswith(str(self._home)) and ".." not in Path(folder).parts]
        names = []
        if isinstance(statement, ast.Import):
            names = [alias.name for alias in statement.names]
        elif isinstance(statement, ast.ImportFrom):
            names = [f"{statement.module or ''}.{alias.name}".lstrip(".") for alias in statement.names]
            if statement.level:
                roots = list(importer.parents)[statement.level - 1:statement.level]
        for name in names:
            for base in roots:
                for part in name.split("."):
                    base = base / part
                    yield from (file for file in _module_files(base) if os.path.isfile(file) and self._is_user_code(file))

    # Python itself may be installed below the plug-in's directory.
    def _is_user_code(self, file: Path) -> bool:
        return str(file).startswith(str(self._home)) and self._is_own(file) and _STANDARD_LIBRARY not in file.parents

    def _compile(self, file: Path) -> CodeType:
        content = self.read(file)
        code: CodeType = compile(content, str(file), "exec", dont_inherit=True)
        # Tracebacks and torch.jit.script read source lines. An entry without a modification time is never refreshed.
        with suppress(UnicodeError, SyntaxError):
            lines = [line + "\n" for line in importlib.util.decode_source(content).split("\n")]
            linecache.cache[str(file)] = (len(content), None, lines, str(file))
        return code


_STANDARD_LIBRARY = Path(sysconfig.get_path("stdlib"))


def _module_files(base: Path) -> List[Path]:
    return [base / "__init__.py", Path(f"{base}.py")]


def _import_statements(source: bytes, only_in_functions: bool) -> List[ast.AST]:
    try:
        tree = ast.parse(source)
    except (SyntaxError, ValueError):       # reported if the module is ever imported
        return []
    scopes: List[ast.AST] = [tree]
    if only_in_functions:
        scopes = [node for node in ast.walk(tree) if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef))]
    return [node for scope in scopes for node in ast.walk(scope) if isinstance(node, (ast.Import, ast.ImportFrom))]
