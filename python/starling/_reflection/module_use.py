"""
Decides from an algorithm's source whether it can do without the module and the samples, so that the native kernels can serve it.

It follows `f` and its batches through variables and helpers. Any use that it does not know keeps the module in Python.
"""

from __future__ import annotations

import ast
import builtins
import inspect
import os
import textwrap
from types import FunctionType, ModuleType
from typing import Any, Dict, List, Optional, Sequence, Set, Tuple

from .user_code import References

# The roles of an expression.
_OBJECTIVE = "f"
_BATCH = "batch"
_BATCHES = "batches"
_NUMBERED = "numbered batches"

_BUILT_IN_RESULTS = {"list": _BATCHES, "tuple": _BATCHES, "iter": _BATCHES, "reversed": _BATCHES, "enumerate": _NUMBERED, "next": _BATCH}
_OPAQUE_NAMES = {"autocast", "eval", "exec", "globals", "locals", "vars", "setattr", "environ"}


class ModuleUse:
    """The findings about the methods of an algorithm whose first argument is `f`."""

    def __init__(self, kind: type, methods: Sequence[str]) -> None:
        self.kind = kind
        self.members: Set[str] = set()
        """The members of `f` that the code may use."""
        self.doubts: List[str] = []
        """Each completes "the algorithm Mine ..."."""
        self._references = References([kind])
        self.assigned = self._references.assigned
        self._functions: Dict[FunctionType, _Function] = {}
        for method in methods:
            if not self.follow_argument(inspect.getattr_static(kind, method), 1, _OBJECTIVE):
                self.lose_track(f"has a method {method} whose source cannot be analysed")
        self._check_shared_variables()

    def describe(self) -> Dict[str, Any]:
        """Return the entries for AlgorithmSignature.cs."""
        mixes = "model" in self.members and not self.members.isdisjoint(["gradient", "train", "loss"])
        return dict(module_use=next(iter(self.doubts), None), mixes_model_and_requests=mixes)

    def lose_track(self, doubt: str) -> None:
        """Record that `f` reaches code that is not analysed."""
        self.doubts.append(doubt)
        self.members |= self._references.names

    def follow_argument(self, function: Any, argument: Any, role: str) -> bool:
        """Analyse the uses of a function's argument, given by position or name. Returns False if that is not possible."""
        # Decorators such as torch.no_grad pass their arguments on unchanged.
        while hasattr(function, "__wrapped__") and _is_gradient_mode(function):
            function = function.__wrapped__
        if not isinstance(function, FunctionType) or (tree := _parse(function)) is None:
            return False
        code = function.__code__
        name = dict(enumerate(code.co_varnames[:code.co_argcount])).get(argument, argument)
        if name not in code.co_varnames[:code.co_argcount + code.co_kwonlyargcount]:
            return False
        self._functions.setdefault(function, _Function(self, function, tree)).follow_variable(name, role)
        return True

    # An algorithm could also steer the module through a global variable or a class attribute that `forward` reads.
    def _check_shared_variables(self) -> None:
        references = self._references
        suspects = references.assigned_globals | (references.names & _OPAQUE_NAMES)
        for (_, name), namespace in references.globals.items():
            value = namespace.get(name)
            if name in references.assigned or not _is_constant(value, references.names, references.assigned):
                suspects.add(name)
        if suspects:
            self.doubts.append(f"uses {min(suspects)}, through which it could affect the module")


class _Function:
    """Follows values through one function, including its nested functions."""

    def __init__(self, use: ModuleUse, function: FunctionType, tree: ast.AST) -> None:
        self._use = use
        self._function = function
        self._parents = {child: node for node in ast.walk(tree) for child in ast.iter_child_nodes(node)}
        self._seen: Set[Tuple[str, str]] = set()

    def follow_variable(self, name: str, role: str) -> None:
        if (name, role) in self._seen:
            return
        self._seen.add((name, role))
        for node in self._parents:
            if isinstance(node, ast.Name) and node.id == name and isinstance(node.ctx, ast.Load):
                self._follow(node, role)

    def _follow(self, node: ast.expr, role: str) -> None:
        parent = self._parents[node]
        if self._is_known_use(node, parent, role):
            return
        code = self._function.__code__
        place = f"{os.path.basename(code.co_filename)}:{code.co_firstlineno + node.lineno - 1}"
        if isinstance(parent, ast.Attribute):
            self._use.doubts.append(f"uses {role}.{parent.attr} ({place})")
        elif role == _OBJECTIVE:
            self._use.lose_track(f"passes f to code that may need the module ({place})")
        else:
            self._use.doubts.append(f"may read the samples of a batch ({place})")

    def _is_known_use(self, node: ast.expr, parent: ast.AST, role: str) -> bool:
        if isinstance(parent, ast.Attribute):
            return self._follow_member(parent) if role == _OBJECTIVE else parent.attr == "number"
        if isinstance(parent, ast.Assign):
            return all(self._bind(target, role) for target in parent.targets)
        if isinstance(parent, (ast.For, ast.comprehension)):
            if role == _NUMBERED and isinstance(parent.target, ast.Tuple):
                return self._bind(parent.target.elts[-1], _BATCH)
            return role == _BATCHES and self._bind(parent.target, _BATCH)
        if isinstance(parent, ast.Subscript) and role == _BATCHES:
            self._follow(parent, _BATCHES if isinstance(parent.slice, ast.Slice) else _BATCH)
            return True
        if isinstance(parent, ast.keyword) and isinstance(call := self._parents[parent], ast.Call):
            return self._follow_call(call, parent.arg, role)
        if isinstance(parent, ast.Call) and node in parent.args and not any(isinstance(other, ast.Starred) for other in parent.args):
            return self._follow_call(parent, parent.args.index(node), role)
        return False

    def _bind(self, target: ast.expr, role: str) -> bool:
        if isinstance(target, ast.Name):
            self.follow_variable(target.id, role)
        return isinstance(target, ast.Name)

    def _follow_member(self, member: ast.Attribute) -> bool:
        self._use.members.add(member.attr)
        call = self._parents[member]
        if member.attr in ("batches", "data") and isinstance(call, ast.Call) and call.func is member:
            self._follow(call, _BATCHES)
            return True
        return member.attr not in ("batches", "data", "model", "vector") and not member.attr.startswith("_")

    def _follow_call(self, call: ast.Call, argument: Any, role: str) -> bool:
        callee = call.func
        if isinstance(callee, ast.Attribute) and isinstance(callee.value, ast.Name) and self._is_objective(callee.value.id):
            return role == _BATCH and callee.attr in ("gradient", "loss")
        target, bound = self._resolve(callee)
        if role == _BATCHES and isinstance(callee, ast.Name) and target is getattr(builtins, callee.id, False):
            if callee.id in _BUILT_IN_RESULTS:
                self._follow(call, _BUILT_IN_RESULTS[callee.id])
            return callee.id in _BUILT_IN_RESULTS or callee.id == "len"
        # A helper must know which of its arguments is `f` before it can tell what happens to a batch.
        for other, value in [*enumerate(call.args), *((keyword.arg, keyword.value) for keyword in call.keywords)]:
            if isinstance(value, ast.Name) and self._is_objective(value.id):
                self._use.follow_argument(target, _shift(other, bound), _OBJECTIVE)
        return self._use.follow_argument(target, _shift(argument, bound), role)

    def _is_objective(self, name: str) -> bool:
        return (name, _OBJECTIVE) in self._seen

    # Returns the called object, or None if it is unknown, and the number of its bound arguments.
    def _resolve(self, callee: ast.expr) -> Tuple[Any, int]:
        code = self._function.__code__
        if isinstance(callee, ast.Name) and callee.id not in (*code.co_varnames, *code.co_cellvars, *code.co_freevars):
            return self._function.__globals__.get(callee.id, getattr(builtins, callee.id, None)), 0
        if not isinstance(callee, ast.Attribute):
            return None, 0
        owner = self._resolve(callee.value)[0]
        if isinstance(owner, ModuleType):
            return vars(owner).get(callee.attr), 0
        method = next((vars(base)[callee.attr] for base in self._list_bases(callee.value) if callee.attr in vars(base)), None)
        if callee.attr in self._use.assigned:
            return None, 0
        return (method.__func__, 0) if isinstance(method, staticmethod) else (method, 1)

    # The classes in which a method of `self` or `super()` is looked up.
    def _list_bases(self, owner: ast.expr) -> Sequence[type]:
        bases = self._use.kind.__mro__
        for index, base in enumerate(bases):
            method = vars(base).get(self._function.__name__)
            if isinstance(method, FunctionType) and inspect.unwrap(method) is self._function:
                return {self._function.__code__.co_varnames[0]: bases, "super()": bases[index + 1:]}.get(ast.unparse(owner), ())
        return ()


def _shift(argument: Any, bound: int) -> Any:
    return argument + bound if isinstance(argument, int) else argument


def _parse(function: FunctionType) -> Optional[ast.AST]:
    try:
        tree = ast.parse(textwrap.dedent(inspect.getsource(function.__code__))).body[0]
    except Exception:       # a notebook's cell may have no source
        return None
    return tree if isinstance(tree, ast.FunctionDef) and tree.name == function.__code__.co_name else None


def _is_gradient_mode(wrapper: Any) -> bool:
    return isinstance(wrapper, FunctionType) and wrapper.__code__.co_name == "decorate_context"


def _is_constant(value: Any, names: Set[str], assigned: Set[str]) -> bool:
    if isinstance(value, (tuple, frozenset)):
        return all(_is_constant(item, names, assigned) for item in value)
    if isinstance(value, type):
        is_module = any(base.__name__ == "Module" for base in value.__mro__)
        named = [item for name, item in vars(value).items() if name in names and not hasattr(item, "__get__")]
        return not is_module and assigned.isdisjoint(dir(value)) and all(_is_constant(item, set(), assigned) for item in named)
    return value is None or isinstance(value, (int, float, str, bytes, ModuleType)) or inspect.isroutine(value)
