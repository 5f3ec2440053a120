"""Generates docs/reference/http-api.md from the server's OpenAPI description."""

import json
from collections.abc import Iterator
from typing import Any

from markup import format_table, join_blocks, link_heading
from openapi import fetch_description
from repository import read_template

Json = dict[str, Any]
STRING_FORMATS = {"byte": "Base64 string", "date-time": "ISO 8601 string"}


def render_page() -> str:
    description = fetch_description()
    routes = join_blocks(_render_routes(description["paths"]))
    schemas = join_blocks(_render_schemas(description["components"]["schemas"]))
    return read_template("http-api").format(routes=routes, schemas=schemas)


def _render_routes(paths: Json) -> Iterator[str]:
    for path, operations in paths.items():
        for method, operation in operations.items():
            yield f"### {method.upper()} {path}"
            yield from _render_operation(operation)


def _render_operation(operation: Json) -> Iterator[str]:
    yield operation["summary"]
    yield operation.get("description", "")
    if "requestBody" in operation:
        yield f"Request body: {_describe_body(operation['requestBody'])}"

    query = [_describe_parameter(parameter) for parameter in operation.get("parameters", []) if parameter["in"] == "query"]
    yield format_table(["Query parameter", "Type", "Default"], query)

    # The introduction covers 401, which applies to all routes.
    responses = {status: response for status, response in operation["responses"].items() if status != "401"}
    yield "\n".join(_describe_response(status, responses[status]) for status in sorted(responses))


def _render_schemas(schemas: Json) -> Iterator[str]:
    for name, schema in schemas.items():
        yield f"### {name}"
        yield format_table(["Field", "Type"], [[f"`{field}`", _describe_type(value)] for field, value in schema["properties"].items()])


def _describe_parameter(parameter: Json) -> list[str]:
    schema = parameter["schema"]
    default = f"`{json.dumps(schema['default'])}`" if "default" in schema else ""
    return [f"`{parameter['name']}`", _describe_type(schema), default]


def _describe_response(status: str, response: Json) -> str:
    item = f"- **{status}** {response['description']}"
    if "application/json" in response.get("content", {}):
        return f"{item}: {_describe_body(response)}"
    return item


def _describe_body(message: Json) -> str:
    return _describe_type(message["content"]["application/json"]["schema"])


def _describe_type(schema: Json) -> str:
    if "$ref" in schema:
        return link_heading(schema["$ref"].split("/")[-1])
    if "oneOf" in schema:
        return " or ".join(map(_describe_type, schema["oneOf"]))
    # A number that may be NaN is described as a union with three strings.
    if "anyOf" in schema and schema.get("format") == "double":
        return _describe_type(schema["anyOf"][0])
    if isinstance(schema["type"], list):
        return " or ".join(_describe_type({**schema, "type": name}) for name in schema["type"])
    if schema["type"] == "array":
        return f"array of {_describe_type(schema['items'])}"
    if schema["type"] == "object" and "additionalProperties" in schema:
        return f"map of {_describe_type(schema['additionalProperties'])}"
    if schema["type"] == "string":
        return STRING_FORMATS.get(schema.get("format", ""), "string")
    return str(schema["type"])
