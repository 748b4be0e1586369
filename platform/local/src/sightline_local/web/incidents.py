"""Groups firing alerts into incidents: alerts whose requests fail or wait in the same service belong together."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Any

from sightline_local.reads.causes import Symptom, find_causes

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from sightline_local.store import Store
    from sightline_local.web.explanation import Explanation


def find_incidents(store: Store, groups: Iterable[Explanation], now: int) -> list[dict[str, Any]]:
    """Return the incidents of the groups that fire, those with the most alerts first.

    An alert without failed or slow requests belongs to the incident of its own service. Without a service, too, its
    SLO or monitor is an incident of its own.
    """
    alerts = []
    starts: dict[Symptom, int] = {}
    for group in groups:
        if group.state is None or not group.is_firing:
            continue
        evidence = group.find_trace_filter(now)
        symptom = _read_symptom(evidence)
        alerts.append((group.describe_row(), evidence.get("service"), symptom))
        if symptom:
            starts[symptom] = min(starts.get(symptom, now), max(group.state.since - group.windows_s[0], 0))
    causes = find_causes(store, starts)
    rows: dict[tuple[str, str], list[dict[str, Any]]] = defaultdict(list)
    found: dict[tuple[str, str], list[dict[str, Any]]] = defaultdict(list)
    for row, own_service, symptom in alerts:
        cause = causes.get(symptom) if symptom else None
        service = cause["service"] if cause else own_service
        key = ("service", service) if service else ("alert", str(row["slo_id"] or row["id"]))
        rows[key].append(row)
        if cause:
            found[key].append(cause)
    incidents = [_describe(key, rows[key], found[key]) for key in rows]
    return sorted(incidents, key=lambda incident: (incident["state"] != "ALERT", -len(incident["alerts"])))


def _read_symptom(evidence: Mapping[str, Any]) -> Symptom | None:
    if evidence.get("traffic") == "synthetic":
        # A journey fails in whichever service it uses.
        tag = "traffic:synthetic"
    elif "service" in evidence:
        tag = f"service:{evidence['service']}"
    else:
        return None
    return Symptom(tag, evidence.get("route", ""), min(max(int(evidence.get("min_ms", 0) * 1e6), 0), 2**62))


def _describe(
    key: tuple[str, str], alerts: Sequence[dict[str, Any]], causes: Sequence[dict[str, Any]]
) -> dict[str, Any]:
    ordered = sorted(alerts, key=lambda alert: (alert["since"], alert["name"]))
    slos: dict[str, dict[str, Any]] = {}
    for alert in ordered:
        if alert["slo_name"]:
            slos.setdefault(
                alert["slo_id"], {"id": alert["slo_id"], "name": alert["slo_name"], "since": alert["since"]}
            )
    return {
        "id": ":".join(key),
        "service": key[1] if key[0] == "service" else None,
        "state": "ALERT" if any(alert["state"] == "ALERT" for alert in alerts) else "WARN",
        "since": ordered[0]["since"],
        "slos": list(slos.values()),
        "cause": min(causes, key=lambda cause: (cause["kind"] != "error", cause["at"]), default=None),
        "alerts": ordered,
    }
