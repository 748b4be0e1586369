"""Converts a script of `playwright codegen` to a journey with steps.

The recorder does not write that a click has loaded a page. So a step ends with what usually does, and with the
assertions after it: an address, a link, a button, the key Enter, or a popup.
"""

import ast
import builtins
import io
import json
import keyword
import sys
import tokenize
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client import find_origin, is_http_url
from sightline_synthetics.recorder.redaction import HiddenField, hide_secrets
from sightline_synthetics.recorder.script import Script, read_script, read_text, split_call

_MAX_NAME_LENGTH = 60

_URL_METHODS = frozenset({"goto", "to_have_url", "wait_for_url"})
_TAKEN = frozenset({"expect", "journey", "quote", "quote_plus", "playwright", "conftest", *sys.stdlib_module_names})
"""A file with one of these names would hide a module, and a function an import."""


@dataclass(frozen=True, slots=True)
class Step:
    """A step of the journey."""

    name: str
    statements: Sequence[ast.stmt]


def _group_steps(statements: Sequence[ast.stmt]) -> list[Step]:
    """Return the statements in steps with different names."""
    groups: list[list[ast.stmt]] = [[]]
    names = [""]
    for statement in statements:
        method = parts[1] if (parts := split_call(statement)) else ""
        follows = _is_assertion(statement) or (isinstance(statement, ast.Assign) and not method)
        opens = method == "goto" and not all(isinstance(earlier, ast.Assign) for earlier in groups[-1])
        if opens or (names[-1] and not follows):
            groups.append([])
            names.append("")
        groups[-1].append(statement)
        names[-1] = names[-1] or _name_navigation(statement)
    seen: Counter[str] = Counter()
    steps = []
    for given, group in zip(names, groups, strict=True):
        printable = "".join(filter(str.isprintable, " ".join(given.split())))
        name = printable[:_MAX_NAME_LENGTH].strip() or "use the page"
        seen[name] += 1
        steps.append(Step(name if seen[name] == 1 else f"{name} ({seen[name]})", group))
    return steps


def _is_assertion(statement: ast.stmt) -> bool:
    """Whether it is `expect(…).to_…()`."""
    parts = split_call(statement)
    return parts is not None and isinstance(parts[0], ast.Call) and getattr(parts[0].func, "id", "") == "expect"


def _name_navigation(statement: ast.stmt) -> str:
    """Return the name of the step that ends with this statement; empty if it stays on the page."""
    if isinstance(statement, ast.With):
        return _name_navigation(statement.body[-1]) or "open a window"
    parts = split_call(statement)
    if parts is None:
        return ""
    subject, method, call = parts
    if method == "goto" and call.args:
        return f"open {_find_address(call.args[0])}".strip()
    if method == "press" and call.args and read_text(call.args[0]) == "Enter":
        return f"submit {_find_role(subject)[1] or 'the form'}"
    role, label = _find_role(subject)
    return f"click {label or f'a {role}'}" if method == "click" and role in {"link", "button"} else ""


def _find_address(node: ast.expr) -> str:
    while isinstance(node, ast.Call | ast.BinOp):
        if isinstance(node, ast.Call) and (getattr(node.func, "attr", "") != "url" or not node.args):
            return ""
        node = node.left if isinstance(node, ast.BinOp) else node.args[0]
    try:
        parts = urlsplit(read_text(node) or "")
    except ValueError:
        return ""
    return (parts.hostname or "") + parts.path


def _find_role(locator: ast.expr) -> tuple[str, str]:
    """Return the role and the name of the last `get_by_role` of a locator."""
    while isinstance(locator, ast.Call | ast.Attribute):
        parts = split_call(locator)
        if parts and parts[1] == "get_by_role" and parts[2].args:
            name = next((keyword.value for keyword in parts[2].keywords if keyword.arg == "name"), None)
            return read_text(parts[2].args[0]) or "", read_text(name) or ""
        locator = locator.func if isinstance(locator, ast.Call) else locator.value
    return "", ""


@dataclass(frozen=True, slots=True)
class Conversion:
    """The text of a journey's file, the names of its steps, its secrets, and what the user should know."""

    text: str
    steps: tuple[str, ...]
    secrets: tuple[HiddenField, ...]
    notes: tuple[str, ...]


def name_function(name: str) -> str:
    """Return the name of the function and of the file of a journey."""
    word = name.replace("-", "_")
    return f"{word}_journey" if word in _TAKEN or keyword.iskeyword(word) or hasattr(builtins, word) else word


def convert_script(text: str, file: str, *, name: str, target: str = "", device: str = "") -> Conversion | None:
    """Return the journey for a script; None if nothing was recorded. The default target is the first site in it.

    Raises:
        SightlineError: it is not a script of the recorder.
    """
    script = read_script(text, file)
    if not script.statements:
        return None
    try:
        origin = _make_relative(script, find_origin(target))
        secrets = hide_secrets(script.statements, name.upper().replace("-", "_"))
        steps = _group_steps(script.statements)
        options = {"target": origin, "device": device or script.device, "context": script.options}
        written = _write_journey(name, {key: value for key, value in options.items() if value}, steps, script)
    except RecursionError:
        raise SightlineError("the script is nested too deeply", where=file) from None
    if not any(_is_assertion(statement) for statement in script.statements):
        script.notes.append("the journey asserts nothing; add `expect(…)` for what a visitor must see at its end")
    if "set_input_files" in written:
        script.notes.append("the recorder wrote only the names of uploaded files; replace them by paths")
    return Conversion(written, tuple(step.name for step in steps), tuple(secrets), tuple(script.notes))


def _make_relative(script: Script, origin: str) -> str:
    """Replace the URLs at the site by paths; return the origin of the journey."""
    calls = [
        (parts[2], url)
        for statement in script.statements
        for node in ast.walk(statement)
        if isinstance(node, ast.Call) and (parts := split_call(node)) and parts[1] in _URL_METHODS and node.args
        if is_http_url(url := read_text(node.args[0]) or "")
    ]
    origins = [find_origin(url) for _, url in calls]
    site = origin if origin in origins or not origins else origins[0]
    if origin and site != origin:
        script.notes.append(f"the recording was made at {site}; its URLs are now paths at {origin}")
    for (call, url), url_origin in zip(calls, origins, strict=True):
        address = urlsplit(url)
        path = address._replace(scheme="", netloc="", path=address.path or "/").geturl()
        call.args[0] = ast.parse(
            f"visit.url({path!r})" if url_origin == site else repr(url_origin + path), mode="eval"
        ).body
        if "@" in address.netloc:
            script.notes.append(f"the credentials in a URL at {url_origin} were left out")
    return origin or site


def _write_journey(name: str, options: dict[str, Any], steps: Sequence[Step], script: Script) -> str:
    used = {node.id for statement in script.statements for node in ast.walk(statement) if isinstance(node, ast.Name)}
    quoting = ", ".join(sorted(used & {"quote", "quote_plus"}))
    standard = ["import re"] if "re" in used else []
    if quoting:
        standard.append(f"from urllib.parse import {quoting}")
    imports = (
        "\n".join([*standard, *map(ast.unparse, script.imports)]),
        "from playwright.sync_api import expect" if "expect" in used else "",
        "from sightline_synthetics.journeys.model import Visit, journey",
    )
    arguments = ", ".join([repr(name), *(f"{key}={value!r}" for key, value in options.items())])
    lines = [
        "\n\n".join(filter(None, imports)),
        "\n",
        f"@journey({arguments})",
        f"def {name_function(name)}(visit: Visit) -> None:",
        f'    """{name.replace("-", " ").capitalize().strip()}."""',
        *(f"    {fixture} = visit.{fixture}" for fixture in ("page", "context") if fixture in used),
    ]
    for step in steps:
        lines.append(f"    with visit.step({step.name!r}):")
        lines += [f"        {line}" for statement in step.statements for line in ast.unparse(statement).split("\n")]
    return use_double_quotes("\n".join(lines) + "\n")


def use_double_quotes(code: str) -> str:
    """Return code of `ast.unparse` with the quotes that the recorder and most formatters use."""
    lines = code.split("\n")
    for token in reversed(list(tokenize.generate_tokens(io.StringIO(code).readline))):
        if token.type == tokenize.STRING and token.string[0] == "'" and token.start[0] == token.end[0]:
            value = ast.literal_eval(token.string)
            if '"' not in value and value.replace("\n", "").isprintable():
                (row, start), line = token.start, lines[token.start[0] - 1]
                lines[row - 1] = line[:start] + json.dumps(value, ensure_ascii=False) + line[token.end[1] :]
    return "\n".join(lines)
