"""Turns the arms and grids of `starling.study` into experiment files and options."""

from __future__ import annotations

import json
import os
import re
import warnings
from pathlib import Path
from typing import Any, Callable, Dict, Iterable, List, Mapping, Tuple

from .plug_ins import Definitions

SpellPath = Callable[[str], str]


class Arms:
    """The arms of a study, each with the keys that all of them share."""

    def __init__(self, arms: Any, shared: Mapping[str, Any], definitions: Definitions, spell_path: SpellPath) -> None:
        self._file = os.fspath(arms) if isinstance(arms, (str, os.PathLike)) else None
        arms = {} if self._file is not None else arms
        if not isinstance(arms, Mapping) or not all(isinstance(arm, (Mapping, str, os.PathLike)) for arm in arms.values()):
            raise TypeError('arms: give a dict of files or keys by name, as in {"fedavg": "fedavg.yaml", "ours": {"algorithm.name": "scaffold"}}')
        if wrong := [name for name in arms if not re.fullmatch(r"[A-Za-z0-9][\w.-]*", name, re.ASCII)]:
            raise ValueError(f"arms: {wrong[0]!r} cannot name an arm; use letters, digits, '.', '-' and '_'")
        self.files: Dict[str, Dict[str, Any]] = {}
        """The LauncherArm of each arm that is a file, by its path."""
        self._arms = arms
        self._shared = shared
        self._definitions = definitions
        self._spell_path = spell_path

    def write(self, folder: str) -> List[str]:
        """Write the arms that are dicts to a directory, and return the arguments that name all arms."""
        if self._file is not None:
            sets, tune = self._format_keys(dict(self._shared))
            return [self._file, *(f"--set={text}" for text in sets), *(f"--tune={text}" for text in tune)]
        return [self._write_keys(name, arm, folder) if isinstance(arm, Mapping) else self._add_file(name, arm) for name, arm in self._arms.items()]

    def _write_keys(self, name: str, arm: Mapping[str, Any], folder: str) -> str:
        shared: Dict[str, Any] = {}
        for key, value in self._shared.items():
            shared = _with_key(shared, key, value)
        # As an entry of `arms`, it follows the engine's rules for grids and varied keys.
        experiment = {**self._convert(shared), "arms": {name: self._convert({"name": _name_experiment(name), **arm})}}
        path = Path(folder, f"{name}.yaml")
        if path.exists():
            raise ValueError(f"arms: {name} differs from another name only in case, which this file system ignores; rename one of them")
        path.write_text(json.dumps(experiment), encoding="utf-8")
        return str(path)

    def _convert(self, keys: Mapping[str, Any]) -> Dict[str, Any]:
        return {key: _convert_value(key, value, self._definitions, self._spell_path) for key, value in keys.items()}

    def _add_file(self, name: str, file: Any) -> str:
        path: str = os.fspath(file)
        if path in self.files:
            raise ValueError(f"arms: {self.files[path]['name']} and {name} are both {path}; remove one of them")
        if "algorithm" in self._shared or "algorithm.name" in self._shared:
            warnings.warn(f"arm {name}: the study's shared algorithm replaces that of {path}; to keep the file's, move the key into the other arms")
        sets, tune = self._format_keys({**self._shared, "name": _name_experiment(name)})
        self.files[path] = dict(name=name, sets=sets, tune=tune)
        return path

    def _format_keys(self, keys: Dict[str, Any]) -> Tuple[List[str], List[str]]:
        tune = format_grid("tune", keys.pop("tune", {}), self._definitions)
        sets = [f"{key}={json.dumps(_convert_value(key, value, self._definitions, self._spell_path))}" for key, value in keys.items()]
        return sets, tune


def format_grid(argument: str, grid: Mapping[str, Iterable[Any]], definitions: Definitions) -> List[str]:
    """Return `KEY=A,B,…` for each key of `vary` or `tune`."""
    if not isinstance(grid, Mapping) or any(isinstance(values, (str, Mapping)) or not isinstance(values, Iterable) for values in grid.values()):
        raise TypeError(f'{argument}: give a list of values for each key, as in {{"local.learning_rate": [0.05, 0.1]}}')
    # These values are also labels, by which scripts look up their results, so paths stay absolute.
    texts = {key: [json.dumps(_convert_value(key, value, definitions, os.path.abspath)) for value in values] for key, values in grid.items()}
    return [f"{key}={','.join(values)}" for key, values in texts.items()]


# The key `name` allows only lower-case letters, digits, hyphens and single dots.
def _name_experiment(arm: str) -> str:
    return re.sub(r"_|\.(?=\.|$)", "-", arm.lower())


# Like --set. The user's dicts are copied, because all arms share them.
def _with_key(section: Any, key: str, value: Any) -> Dict[str, Any]:
    copy = dict(section) if isinstance(section, Mapping) else {}
    first, dot, rest = key.partition(".")
    copy[first] = _with_key(copy.get(first), rest, value) if dot else value
    return copy


def _convert_value(key: str, value: Any, definitions: Definitions, spell_path: SpellPath) -> Any:
    return _convert_paths(definitions.plain(key, value), key, spell_path)


# The engine reads a path relative to the experiment's file, but the script means its working directory.
def _convert_paths(value: Any, key: str, spell_path: SpellPath) -> Any:
    if isinstance(value, dict):
        return {name: _convert_paths(item, name, spell_path) for name, item in value.items()}
    return spell_path(value) if isinstance(value, str) and key.endswith("path") and os.path.exists(value) else value
