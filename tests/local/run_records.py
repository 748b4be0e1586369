"""Records of journey runs, as the runner sends them."""

import uuid
from typing import Any

CHECK = {
    "summary": "",
    "kind": "journey",
    "every_s": 60,
    "budget_s": 30.0,
    "tags": [],
    "locations": [],
    "owner": "",
    "runbook": "",
}


def record(
    journey: str, at: float, cause: str = "passed", *, env: str = "staging", check: Any = None, **fields: Any
) -> dict[str, Any]:
    """Return the record of a run that started at a Unix second; `fields` are those of its result."""
    run = {
        "journey": journey,
        "target": "http://shop.internal:8000",
        "cause": cause,
        "duration_ms": 1000.0,
        "run_id": uuid.uuid4().hex,
        "started_at": at,
        "kind": "journey",
        "location": "local",
        "steps": [],
        "tries": 1,
        "evidence": {},
        "trace_id": None,
        **fields,
    }
    return {
        "service": "journeys",
        "ddsource": "sightline",
        "ddtags": f"env:{env},journey:{journey},location:{run['location']},cause:{cause}",
        "timestamp": int(at * 1000),
        "status": {"passed": "info", "failed": "error"}.get(cause, "warn"),
        "message": f"{journey}: {cause}",
        "trace_id": run["trace_id"],
        "sightline.record": "journey_run",
        "run": run,
        "check": {"name": journey, **CHECK, **(check or {})},
    }


def step(name: str, start_ms: float, duration_ms: float, span: int, error: str | None = None) -> dict[str, Any]:
    """Return a step of a run."""
    return {"name": name, "start_ms": start_ms, "duration_ms": duration_ms, "span_id": f"{span:016x}", "error": error}
