"""The format of the JSON that commands print with `--json`."""

import dataclasses
import json
from collections.abc import Iterable
from typing import Any

from sightline_core.diagnostics import Diagnostic, Related, Severity, Span
from sightline_core.origin import link_code
from sightline_core.outputs import log

VERSION = 1


def envelope(data: Any, diagnostics: Iterable[Diagnostic] = ()) -> dict[str, Any]:
    """Return the result and the findings of a command: `{"version": 1, "data": …, "diagnostics": […]}`."""
    return {
        "version": VERSION,
        "data": data,
        "diagnostics": [as_json(item) for item in diagnostics],
    }


def as_json(diagnostic: Diagnostic) -> dict[str, Any]:
    """Return a finding as a JSON object without empty fields; `span` is null if it has no position."""
    plain = dataclasses.asdict(diagnostic) | {"url": link_code(diagnostic.code, diagnostic.url)}
    kept = {key: value for key, value in plain.items() if value not in ("", ())}
    return {**kept, "span": plain["span"], "severity": str(diagnostic.severity)}


def from_json(data: dict[str, Any]) -> Diagnostic:
    """Return the finding that `as_json` wrote."""
    related = tuple(Related(Span(**other["span"]), other["label"]) for other in data.get("related", ()))
    span = Span(**data["span"]) if data["span"] else None
    return Diagnostic(**{**data, "severity": Severity(data["severity"]), "span": span, "related": related})


def dumps(value: Any) -> str:
    """Return a value as indented JSON with a final newline, without commands for the log of a CI job.

    Raises:
        ValueError: a number is NaN or infinite.
    """
    return log.json_text(json.dumps(value, indent=2, ensure_ascii=False, allow_nan=False)) + "\n"
