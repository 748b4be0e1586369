"""Describes Python names with their arguments and members.

As a script, it prints the lines of the given records that no longer hold.
"""

import ast
import enum
import inspect
import os
import pkgutil
import re
import sys
from annotationlib import Format, get_annotations
from functools import cache
from pathlib import Path

_PROTOCOLS = {"__call__", "__enter__", "__exit__", "__aenter__", "__aexit__", "__iter__", "__len__", "__getitem__"}
_ENVIRONMENT = {
    "LOCUST_SKIP_MONKEY_PATCH": "1",
    "DD_TRACE_AGENT_URL": "unix:///nonexistent/agent.sock",
    "DD_INSTRUMENTATION_TELEMETRY_ENABLED": "false",
    "DD_REMOTE_CONFIGURATION_ENABLED": "false",
    "DD_CRASHTRACKING_ENABLED": "false",
}
"""Otherwise, importing locust after `ssl` fails, and importing ddtrace reports to the machine's agent."""


def resolve(name):
    """Return what a name stands for; None for an attribute of instances. Raise `AttributeError` or `ImportError`."""
    parent, _, last = name.rpartition(".")
    if not parent:
        return pkgutil.resolve_name(name)
    owner = resolve(parent) if "." in parent and parent not in sys.modules else pkgutil.resolve_name(parent)
    if inspect.isclass(owner) and last in _list_members(owner):
        return getattr(owner, last, None)
    return getattr(owner, last) if hasattr(owner, last) else pkgutil.resolve_name(name)


@cache
def _list_members(kind):
    own = [base for base in kind.__mro__ if base.__module__.startswith("sightline_")]
    names = {
        name
        for base in own
        for name in (*vars(base), *get_annotations(base, format=Format.STRING), *_list_assigned(base))
    }
    return sorted(name for name in names if not name.startswith("_") or name in _PROTOCOLS)


def _list_assigned(kind):
    """Yield the attributes that the methods of a class set on `self`."""
    for definition in _parse_classes(kind.__module__):
        if definition.name == kind.__name__:
            for node in ast.walk(definition):
                is_assigned = isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store)
                if is_assigned and ast.unparse(node.value) == "self":
                    yield node.attr


@cache
def _parse_classes(module):
    tree = ast.parse(inspect.getsource(sys.modules[module]))
    return [node for node in ast.walk(tree) if isinstance(node, ast.ClassDef)]


def describe_arguments(value):
    """Return `(a, b=0, *, c)`, where `=0` stands for any default; empty if it is no function or class of ours."""
    ours = str(getattr(value, "__module__", "")).startswith("sightline_")
    if not ours or isinstance(value, enum.EnumType) or not (inspect.isroutine(value) or inspect.isclass(value)):
        return ""
    try:
        parameters = inspect.signature(value, annotation_format=Format.STRING).parameters.values()
    except TypeError, ValueError:
        return ""
    bare = [p.replace(annotation=p.empty, default=p.empty if p.default is p.empty else 0) for p in parameters]
    return str(inspect.Signature(bare))


def record(names, *, with_members=True):
    """Return a line for each name and method. The other members of a class follow its arguments."""
    os.environ.update(_ENVIRONMENT)
    lines, seen = [], set()
    for name in sorted(names):
        value = resolve(name)
        members = {}
        if with_members and inspect.isclass(value) and value not in seen:
            seen.add(value)
            members = {member: describe_arguments(getattr(value, member, None)) for member in _list_members(value)}
        attributes = "".join(f" .{member}" for member, arguments in members.items() if not arguments)
        lines.append(name + describe_arguments(value) + attributes)
        lines += [f"{name}.{member}{arguments}" for member, arguments in members.items() if arguments]
    return lines


def accepts(function, arguments):
    """Return whether each call that the recorded arguments allowed still binds the same parameters."""
    old, now = (
        ast.parse(f"def f{arguments}: ...").body[0].args,
        inspect.signature(function, annotation_format=Format.STRING),
    )
    unnamed, named, keywords = ([arg.arg for arg in part] for part in (old.posonlyargs, old.args, old.kwonlyargs))
    positional = unnamed + named
    required = [name for name, default in zip(keywords, old.kw_defaults, strict=True) if default is None]
    try:
        now.bind(*positional[: len(positional) - len(old.defaults)], **dict.fromkeys(required))
        now.bind(*unnamed, **dict.fromkeys(named + keywords + ["any_keyword"] * bool(old.kwarg)))
        bound = now.bind(*positional, *[None] * 20 * bool(old.vararg), **dict.fromkeys(keywords))
    except TypeError:
        return False
    return all(bound.arguments.get(name, name) == name for name in named)


def list_breaks(lines):
    """Yield a message for each recorded line that no longer holds."""
    for line in lines:
        name, arguments, attributes = re.fullmatch(r"([\w.]+)(\(.*\))?(.*)", line).groups()
        try:
            value = resolve(name)
            for attribute in attributes.split():
                resolve(name + attribute)
        except (AttributeError, ImportError) as error:
            yield f"{name}: {error}"
            continue
        if arguments and not (callable(value) and accepts(value, arguments)):
            yield f"{name}: took {arguments}, takes {describe_arguments(value)}"


if __name__ == "__main__":
    os.environ.update(_ENVIRONMENT)
    recorded = [line for file in sys.argv[1:] for line in Path(file).read_text().splitlines()]
    sys.stdout.writelines(f"{message}\n" for message in list_breaks(recorded))
