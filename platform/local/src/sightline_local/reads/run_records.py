"""Reads the record of a run. Anyone may have sent it, so a field of another type is taken as missing."""

from __future__ import annotations

from typing import Any

import orjson

MAX_STEPS = 1000
_TEXTS = ("target", "kind", "error", "element", "url", "place", "evidence_error", "trace_id", "browser")
_NUMBERS = ("status", "tries", "requests", "stalled_ms")


def read_check(text: str | None) -> dict[str, Any]:
    """Return the definition of a journey or probe from its JSON. `runbook` is any text, not yet a safe link."""
    try:
        check = _object(orjson.loads(text or "{}"))
    except orjson.JSONDecodeError:
        check = {}
    return {
        **{name: _text(check.get(name)) or "" for name in ("summary", "owner", "runbook")},
        **{name: [each for each in _list(check.get(name)) if _text(each)] for name in ("tags", "locations")},
        "kind": _text(check.get("kind")) or "journey",
        "every_s": _number(check.get("every_s")) or 60,
        "budget_s": _number(check.get("budget_s")) or 30,
    }


def read_details(attributes: str) -> dict[str, Any]:
    """Return what the attributes of a record say beyond the table `runs`. `evidence` has the paths at the runner."""
    run = _object(_object(orjson.loads(attributes)).get("run"))
    return {
        **{name: _text(run.get(name)) for name in _TEXTS},
        **{name: _number(run.get(name)) for name in _NUMBERS},
        "steps": [_read_step(_object(step)) for step in _list(run.get("steps"))[:MAX_STEPS]],
        "evidence": {name: path for name, path in _object(run.get("evidence")).items() if _text(path)},
    }


def _read_step(step: dict[str, Any]) -> dict[str, Any]:
    return {
        "name": _text(step.get("name")) or "",
        **{name: _text(step.get(name)) for name in ("error", "span_id")},
        **{name: _number(step.get(name)) or 0 for name in ("start_ms", "duration_ms")},
    }


def _text(value: object) -> str | None:
    return value if isinstance(value, str) and value else None


def _number(value: object) -> float | None:
    return value if isinstance(value, int | float) and not isinstance(value, bool) and 0 <= value < 1e10 else None


def _list(value: object) -> list[Any]:
    return value if isinstance(value, list) else []


def _object(value: object) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}
