"""Generates docs/reference/python-api.md.

It parses the package instead of importing it, because attribute docstrings exist only in the source.
"""

import ast
import functools
import itertools
from collections.abc import Iterator

from docstrings import join_lines, render_docstring, summarise_docstring
from markup import format_code, format_table, join_blocks, link_heading
from repository import ROOT, DocumentationError, read_template, read_text

Definition = ast.ClassDef | ast.FunctionDef
SIGNATURE_WIDTH = 80


def render_page() -> str:
    exports = _list_exports()
    rows = [[link_heading(_format_heading(node)), summarise_docstring(_read_docstring(node))] for _, node in exports]
    blocks = [format_table(["Name", "Description"], rows)]
    for module, node in exports:
        blocks.append(f"## {_format_heading(node)}")
        if isinstance(node, ast.ClassDef):
            blocks.extend(_render_class(module, node))
        else:
            blocks.extend(_render_function(node))
    return read_template("python-api").format(definitions=join_blocks(blocks))


@functools.cache
def _parse_module(module: str) -> list[ast.stmt]:
    source = read_text(ROOT / "python/starling" / f"{module}.py")
    return ast.parse(source).body


def _list_imports(module: str) -> dict[str, str]:
    """Return the module of each name that `module` imports from a public module of the package."""
    imports = [node for node in _parse_module(module) if isinstance(node, ast.ImportFrom) and node.level == 1]
    return {alias.name: node.module for node in imports for alias in node.names if node.module and not node.module.startswith("_")}


def _find_definition(module: str, name: str) -> tuple[str, Definition] | None:
    """Return the defining module and the definition of a name, or None if it comes from another package."""
    origin = _list_imports(module).get(name, module)
    for node in _parse_module(origin):
        if isinstance(node, (ast.ClassDef, ast.FunctionDef)) and node.name == name:
            return origin, node
    return None


def _list_exports() -> list[tuple[str, Definition]]:
    """Return the exported functions and then the classes, each in alphabetical order."""
    names = sorted(_list_imports("__init__"), key=lambda name: (name[0].isupper(), name))
    definitions = [_find_definition("__init__", name) for name in names]
    return [definition for definition in definitions if definition]


def _list_members(module: str, node: ast.ClassDef) -> Iterator[ast.stmt]:
    """Yield the statements of a class without its docstring, after those of its base classes in the package."""
    for base in node.bases:
        match _find_definition(module, ast.unparse(base)):
            case (str(origin), ast.ClassDef() as parent):
                yield from _list_members(origin, parent)
    yield from node.body[1:] if ast.get_docstring(node) else node.body


def _format_heading(node: Definition) -> str:
    # Anchors ignore case, so starling.Run needs a suffix to differ from starling.run.
    if isinstance(node, ast.ClassDef) and node.name.lower() in _list_imports("__init__"):
        return f"starling.{node.name} (class)"
    return f"starling.{node.name}"


def _read_docstring(node: Definition) -> str:
    if docstring := ast.get_docstring(node):
        return docstring
    raise DocumentationError(f"{node.name} is part of the Python API, and needs a docstring.")


def _render_class(module: str, node: ast.ClassDef) -> Iterator[str]:
    members = list(_list_members(module, node))
    functions = {member.name: member for member in members if isinstance(member, ast.FunctionDef)}
    public = [function for name, function in functions.items() if not name.startswith("_")]
    properties = [function for function in public if "property" in map(ast.unparse, function.decorator_list)]
    attributes = list(_describe_attributes(members))
    if constructor := functions.get("__init__"):
        yield format_code(f"{node.name}({', '.join(_list_parameters(constructor.args)[1:])})")
        attributes.extend(_describe_attributes(constructor.body))
    for function in properties:
        attributes.append([f"`{_declare_name(function.name, function.returns)}`", join_lines(_read_docstring(function))])

    yield render_docstring(_read_docstring(node))
    yield format_table(["Attribute", "Description"], attributes)
    for function in public:
        if function not in properties:
            yield f"### {node.name}.{function.name}"
            yield from _render_function(function)


def _describe_attributes(statements: list[ast.stmt]) -> Iterator[list[str]]:
    """Yield a table row for each public attribute that has a docstring."""
    for statement, following in itertools.zip_longest(statements, statements[1:]):
        if isinstance(statement, ast.With):
            yield from _describe_attributes(statement.body)
        if not isinstance(statement, (ast.Assign, ast.AnnAssign)):
            continue
        declaration = ast.unparse(statement)
        if declaration.startswith("self."):
            declaration = declaration.removeprefix("self.").split(" = ")[0]
        match following:
            case ast.Expr(value=ast.Constant(value=str(docstring))) if not declaration.startswith("_"):
                yield [f"`{declaration}`", join_lines(docstring)]


def _render_function(node: ast.FunctionDef) -> Iterator[str]:
    parameters = _list_parameters(node.args)
    result = f" -> {ast.unparse(node.returns)}" if node.returns else ""
    signature = f"{node.name}({', '.join(parameters)}){result}"
    if len(signature) > SIGNATURE_WIDTH:
        lines = "".join(f"    {parameter},\n" for parameter in parameters)
        signature = f"{node.name}(\n{lines}){result}"
    yield format_code(signature)
    yield render_docstring(_read_docstring(node))


def _list_parameters(arguments: ast.arguments) -> list[str]:
    positional = arguments.posonlyargs + arguments.args
    defaults: list[ast.expr | None] = [None] * (len(positional) - len(arguments.defaults))
    defaults.extend(arguments.defaults)
    parameters = [_declare_name(argument.arg, argument.annotation, default) for argument, default in zip(positional, defaults)]
    if arguments.posonlyargs:
        parameters.insert(len(arguments.posonlyargs), "/")
    if arguments.vararg:
        parameters.append(f"*{ast.unparse(arguments.vararg)}")
    elif arguments.kwonlyargs:
        parameters.append("*")
    for argument, default in zip(arguments.kwonlyargs, arguments.kw_defaults):
        parameters.append(_declare_name(argument.arg, argument.annotation, default))
    if arguments.kwarg:
        parameters.append(f"**{ast.unparse(arguments.kwarg)}")
    return parameters


def _declare_name(name: str, annotation: ast.expr | None, default: ast.expr | None = None) -> str:
    declaration = name
    if annotation:
        declaration += f": {ast.unparse(annotation)}"
    if default:
        declaration += f" = {ast.unparse(default)}"
    return declaration
