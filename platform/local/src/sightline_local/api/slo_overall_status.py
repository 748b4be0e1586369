"""How every SLO stands over each of its timeframes, as the vendor's search tells it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.slo import Status
from sightline_local.slo_statuses import compute_statuses

EMPTY = "The denominator is zero valued"
"""What the vendor says of an SLO without events."""


def overall(slos: Sequence[Mapping[str, Any]], now: int, sources: Sources) -> dict[str, list[dict[str, Any]]]:
    """Return `overall_status` by the SLO's id; an SLO that is not evaluated here says why in `error`."""
    result: dict[str, list[dict[str, Any]]] = {}
    measured = compute_statuses(slos, now, sources)
    for slo in slos:
        found = measured[slo["id"]]
        if isinstance(found, str):
            result[slo["id"]] = [_unknown(threshold, now, found) for threshold in slo["thresholds"]]
        else:
            result[slo["id"]] = [_evaluated(status, now) for status in found]
    return result


def _evaluated(judged: Status, now: int) -> dict[str, Any]:
    target = judged.target
    return {
        "timeframe": target.timeframe,
        "target": target.target,
        "status": judged.sli,
        "error_budget_remaining": judged.budget_remaining,
        "raw_error_budget_remaining": None,
        "span_precision": None,
        "state": judged.state,
        "indexed_at": now,
        "error": EMPTY if judged.sli is None else None,
    }


def _unknown(threshold: Mapping[str, Any], now: int, error: str) -> dict[str, Any]:
    nothing = dict.fromkeys(("status", "error_budget_remaining", "raw_error_budget_remaining", "span_precision"))
    return {
        "timeframe": threshold["timeframe"],
        "target": threshold["target"],
        **nothing,
        "state": "no_data",
        "indexed_at": now,
        "error": error,
    }
