"""Reads which third-party packages a manifest asks for."""

import ast
import configparser
import json
import re
import tomllib
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from packaging.requirements import Requirement

from sightline_core.typed_values import mapping, pick, pick_list, pick_text

_LISTED = {
    "gem": r"""(?m)^[ \t]*gem[ (]+["']([\w.-]+)["'](?!.*\b(?:path|platforms?|if|unless)\b)""",
    "maven": r"""["']([\w.-]+):([\w.-]+):[^"'\s]+["']""",
    "nuget": r"""<PackageReference\b[^<>]*?\bInclude=["']([\w.-]+)["']""",
}


@dataclass(frozen=True, slots=True)
class Manifest:
    """The name of a manifest's own package, and those that it needs, each with a specifier of PEP 440 or none."""

    name: str
    needs: list[tuple[str, str]]


def parse_manifest(kind: str, file: str, text: str) -> Manifest | None:
    """Return None if the dependencies are computed or invalid. Those in folders of the project are left out."""
    try:
        if kind in _LISTED:
            code = re.sub(r"(?m)^[ \t]*//.*|<!--(?s:.*?)(?:-->|\Z)", "", text)
            needs = [("/".join(match.groups()), "") for match in re.finditer(_LISTED[kind], code)]
            return Manifest("", needs) if needs else None
        if file.startswith("setup."):
            return Manifest("", _parse_requirements(_list_setup(file, text)))
        if file.endswith(".in"):
            return Manifest("", _parse_requirements(text.split("\n")))
        if file.endswith(".json"):
            return _read_json(json.loads(text))
        return (_read_cargo if kind == "cargo" else _read_python)(tomllib.loads(text))
    except ValueError, TypeError, LookupError, AttributeError, SyntaxError, RecursionError, configparser.Error:
        return None


def _parse_requirements(lines: Iterable[Any]) -> list[tuple[str, str]]:
    """Leave out those with a marker: a lock for one platform rightly lacks them."""
    texts = (re.split(r"\s#", line)[0].strip() for line in lines if isinstance(line, str))
    needs = [Requirement(text) for text in texts if text[:1].isalnum()]
    return [(need.name, str(need.specifier)) for need in needs if not need.marker and "file:" not in str(need.url)]


def _list_setup(file: str, text: str) -> list[str]:
    if file == "setup.cfg":
        parser = configparser.ConfigParser(interpolation=None)
        parser.read_string(text)
        return parser["options"]["install_requires"].split("\n")
    arguments = {node.arg: node.value for node in ast.walk(ast.parse(text)) if isinstance(node, ast.keyword)}
    listed = ast.literal_eval(arguments["install_requires"])
    return listed.split("\n") if isinstance(listed, str) else list(listed)


def _list_tables(owners: Iterable[Any]) -> list[tuple[str, str]]:
    """Read the tables of Cargo, Poetry and Pipenv."""
    return [
        (pick_text(entry, "package") or name, "")
        for owner in owners
        for table in ("dependencies", "dev-dependencies", "build-dependencies", "packages", "dev-packages")
        for name, entry in mapping(pick(owner, table)).items()
        if name != "python" and not mapping(entry).keys() & {"path", "workspace", "markers", "python"}
    ]


def _read_python(document: Any) -> Manifest | None:
    project, poetry = mapping(document.get("project")), pick(document, "tool", "poetry")
    groups = [*project.get("optional-dependencies", {}).values(), *document.get("dependency-groups", {}).values()]
    groups += [project.get("dependencies", ()), pick_list(document, "tool", "uv", "dev-dependencies")]
    needs = _parse_requirements(line for group in groups for line in group)
    needs += _list_tables([document, poetry, *mapping(pick(poetry, "group")).values()])
    is_computed = "dependencies" in project.get("dynamic", ()) and not poetry
    return None if is_computed else Manifest(pick_text(project, "name") or pick_text(poetry, "name"), needs)


def _read_cargo(document: Any) -> Manifest:
    needs = _list_tables([document, *document.get("target", {}).values()])
    return Manifest(pick_text(document, "package", "name"), needs)


def _read_json(document: Any) -> Manifest:
    # In Composer, a name without a vendor is PHP itself or an extension.
    needs = [(name, "") for table in ("require", "require-dev") for name in mapping(document.get(table)) if "/" in name]
    for table in ("dependencies", "devDependencies", "optionalDependencies"):
        for name, wanted in mapping(document.get(table)).items():
            if not wanted.startswith(("workspace:", "file:", "link:", "portal:", ".", "/")):
                alias, major = re.match(r"npm:(@?[^@]+)", wanted), re.fullmatch(r"[~^]?([0-9]+)(\.\w+)*", wanted)
                needs.append((alias[1] if alias else name, f"=={major[1]}.*" if major else ""))
    return Manifest(pick_text(document, "name"), needs)
