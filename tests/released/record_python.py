"""The Python names that a manual, an example or an `__all__` offers, with their arguments.

As a script, it prints the lines of the given records that no longer hold.
"""

import ast
import enum
import inspect
import os
import pkgutil
import re
import sys
from pathlib import Path

_EXAMPLES = ("tests/checks/examples/**/*.py", "synthetics/journeys/*.py", "synthetics/load/*.py", "*/src/*/boards/*.py")
_MANUALS = ("README.md", "docs/**/*.md", "[a-z]*/README.md", "platform/*/README.md", "tests/checks/*.md")
_UNPATCHED = {"LOCUST_SKIP_MONKEY_PATCH": "1"}
"""Otherwise, importing locust after `ssl` fails."""
_IMPORT = re.compile(r"from (sightline_[\w.]+) import (\([^)]*\)|[\w, ]+)")


def parse_modules(root):
    """Return the syntax tree of each module of a checkout."""
    return {
        ".".join(file.relative_to(source).with_suffix("").parts).removesuffix(".__init__"): ast.parse(file.read_text())
        for source in (*root.glob("[a-z]*/src"), *root.glob("[a-z]*/*/src"))
        for file in source.glob("sightline_*/**/*.py")
    }


def list_definitions(tree):
    """Return the public functions and classes of a module."""
    return [node.name for node in tree.body if isinstance(node, ast.FunctionDef | ast.ClassDef) and node.name[0] != "_"]


def list_offered(root):
    """Yield the offered names, and some words that only look like one."""
    modules = parse_modules(root)
    for module, tree in modules.items():
        for node in tree.body:
            if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__all__":
                yield from (f"{module}.{name}" for name in ast.literal_eval(node.value))
    files = [file for pattern in (*_EXAMPLES, *_MANUALS) for file in root.glob(pattern)]
    for file in (*files, Path(__file__).with_name("python_names.txt")):
        text = file.read_text()
        names = re.findall(r"\bsightline_\w+(?:[.:]\w+)+", _IMPORT.sub("", text))
        names += [f"{module}.{name}" for module, part in _IMPORT.findall(text) for name in re.findall(r"\w+", part)]
        # A manual that imports from a module also offers the other names of it that it mentions.
        words = set(re.findall(r"`(\w+)", text))
        for module in {module for module, _ in _IMPORT.findall(text)} & modules.keys():
            names += [f"{module}.{name}" for name in list_definitions(modules[module]) if name in words]
        for name in names:
            yield name.replace(":", ".")
            if name in modules:
                yield from (f"{name}.{member}" for member in list_definitions(modules[name]))
        if file.suffix == ".md":
            packages = {*re.findall(r"sightline_\w+", text), *(path.name for path in file.parent.glob("src/*"))}
            yield from _list_mentioned(
                text, {key: tree for key, tree in modules.items() if key.split(".")[0] in packages}
            )


def _list_mentioned(text, modules):
    """Yield what a manual names without its package: `call(`, `Class`, `module.name`, or `visit.step` for `Visit`."""
    code = " ".join(re.findall(r"`([^`\n]+)`", text))
    words = set(re.findall(r"(?<![.\w])\w+(?=\()|(?<=@)\w+|\b[A-Z]\w+|\b\w+_\w+", code))
    pairs = set(re.findall(r"\b(\w+)\.(?!py|md|json|yaml)(?=(\w+))", code))
    words |= {owner.capitalize() for owner, _ in pairs}
    for module, tree in modules.items():
        last = module.rpartition(".")[2]
        yield from (f"{module}.{name}" for name in list_definitions(tree) if name in words or (last, name) in pairs)


def resolve(name):
    """Return what a name stands for; None for a field without a default. Raise `AttributeError` or `ImportError`."""
    parent, _, last = name.rpartition(".")
    owner = resolve(parent) if "." in parent and parent not in sys.modules else pkgutil.resolve_name(parent)
    if inspect.isclass(owner) and last in _list_members(owner):
        return getattr(owner, last, None)
    return getattr(owner, last) if hasattr(owner, last) else pkgutil.resolve_name(name)


def _list_members(kind):
    own = [base for base in kind.__mro__ if base.__module__.startswith("sightline_")]
    names = {name for base in own for name in (*vars(base), *inspect.get_annotations(base))}
    return sorted(name for name in names if not name.startswith("_"))


def describe_arguments(value):
    """Return `(a, b=0, *, c)`, where `=0` stands for any default; empty if it is no function or class of ours."""
    ours = str(getattr(value, "__module__", "")).startswith("sightline_")
    if not ours or isinstance(value, enum.EnumType) or not (inspect.isroutine(value) or inspect.isclass(value)):
        return ""
    try:
        parameters = inspect.signature(value).parameters.values()
    except (TypeError, ValueError):
        return ""
    bare = [p.replace(annotation=p.empty, default=p.empty if p.default is p.empty else 0) for p in parameters]
    return str(inspect.Signature(bare))


def record(root):
    """Return a line for each name and method. The other members of a class follow its arguments."""
    os.environ.update(_UNPATCHED)
    lines, seen = [], set()
    for name in sorted(set(list_offered(root))):
        try:
            value = resolve(name)
        except (AttributeError, ImportError, ValueError):
            continue
        members = {}
        if inspect.isclass(value) and value not in seen:
            seen.add(value)
            members = {member: describe_arguments(getattr(value, member, None)) for member in _list_members(value)}
        attributes = "".join(f" .{member}" for member, arguments in members.items() if not arguments)
        lines.append(name + describe_arguments(value) + attributes)
        lines += [f"{name}.{member}{arguments}" for member, arguments in members.items() if arguments]
    return lines


def accepts(function, arguments):
    """Return whether each call that the recorded arguments allowed still binds the same parameters."""
    old, now = ast.parse(f"def f{arguments}: ...").body[0].args, inspect.signature(function)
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
    os.environ.update(_UNPATCHED)
    recorded = [line for file in sys.argv[1:] for line in Path(file).read_text().splitlines()]
    sys.stdout.writelines(f"{message}\n" for message in list_breaks(recorded))
