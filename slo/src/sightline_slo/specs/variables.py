"""Variables such as `${env}` in specs."""

import json
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Diagnostic
from sightline_core.project.codes import INVALID, report
from sightline_core.suggestions import KnownNames, suggestion
from sightline_core.variables import VARIABLE
from sightline_core.yaml_document import Located, Path, load_all
from sightline_slo.specs import codes

if TYPE_CHECKING:
    from sightline_core.project.model import Environment


def literals(value: Any) -> dict[str, str]:
    """Return the `vars:` with which each `${name}` in the texts of a value stands for itself."""
    if isinstance(value, str):
        return {match[1]: match[0] for match in VARIABLE.finditer(value)}
    parts = value.values() if isinstance(value, dict) else value if isinstance(value, list | tuple) else ()
    return {name: text for part in parts for name, text in literals(part).items()}


def allow_variables(schema: Any) -> Any:
    """Return a JSON Schema in which a text with a variable can stand for any number, boolean or restricted string."""
    if isinstance(schema, list):
        return list(map(allow_variables, schema))
    if not isinstance(schema, dict):
        return schema
    if schema.get("type") in ("number", "integer", "boolean") or schema.keys() & {"pattern", "enum"}:
        described = {name: text for name, text in schema.items() if name == "description"}
        return {**described, "anyOf": [schema, {"type": "string", "pattern": VARIABLE.pattern}]}
    return {name: inner if name == "version" else allow_variables(inner) for name, inner in schema.items()}


def check_implied_env(sources: Mapping[str, str], env: Environment) -> Iterator[Diagnostic]:
    """Find specs whose own `env` the mere name of an environment would replace. Their queries would lose their data."""
    for file, text in sources.items() if env.expected_envs else ():
        for document in load_all(text, file)[0] if "vars" in text else ():
            match document.value:
                case {"vars": {"env": str(own)}} if own not in env.expected_envs:
                    message = f"the name of the environment `{env.name}` would replace `env: {own}`"
                    fix = f"in sightline.yaml, give it the tag of its data, such as `vars: {{env: {own}}}`"
                    yield report(INVALID, message, document.span_of(("vars", "env")), fix)


def _find_mapping(parent: Any, name: str) -> dict[str, Any]:
    """Return a field of a document that is not checked yet; empty unless it is a mapping."""
    value = parent.get(name) if isinstance(parent, dict) else None
    return value if isinstance(value, dict) else {}


def fill(
    document: Located,
    variables: Mapping[str, str],
    findings: list[Diagnostic],
    *,
    where: Callable[[Path], bool] = lambda _path: True,
) -> Located:
    """Return a document whose strings have the values of their variables; report undefined variables.

    Args:
        document: the document; its own `vars:` and `env_vars:` are used as well.
        variables: the values by name; they override those of the document.
        findings: undefined variables are added here.
        where: whether to replace variables in the string at a path.
    """
    value = document.value
    defaults = _find_mapping(value, "vars")
    env = str({**defaults, **variables}.get("env"))
    known = {**defaults, **_find_mapping(_find_mapping(value, "env_vars"), env), **variables}
    known = {name: json.dumps(given) if isinstance(given, bool) else given for name, given in known.items()}
    names = KnownNames(known)
    changed: list[Path] = []

    def filled(value: Any, path: Path) -> Any:
        if isinstance(value, dict):
            return {name: filled(item, (*path, name)) for name, item in value.items()}
        if isinstance(value, list):
            return [filled(item, (*path, index)) for index, item in enumerate(value)]
        if not isinstance(value, str) or "${" not in value or path[:1] in {("vars",), ("env_vars",)} or not where(path):
            return value
        for match in VARIABLE.finditer(value):
            if match[1] not in known:
                fix = suggestion(match[1], names, f"set it under `vars:`, or with --var {match[1]}=…")
                span, code = document.inside(path, *match.span()), codes.UNKNOWN_VARIABLE
                message = f"undefined variable `{match[1]}`"
                findings.append(Diagnostic.error(code, message, span, fix))
        text = VARIABLE.sub(lambda match: str(known.get(match[1], "unset")), value)
        if text != value:
            changed.append(path)
        return text

    substituted = filled(value, ())
    return replace(document.changed(substituted, changed), filled=frozenset(changed)) if changed else document
