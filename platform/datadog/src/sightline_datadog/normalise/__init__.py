"""Brings documents and objects from Datadog into one form, so that an unchanged object has no diff.

Datadog adds, drops, rounds and reorders fields. There is one function for each kind; fields that it does not name stay
as they are.
"""

from collections.abc import Callable, Mapping
from typing import Any

from sightline_datadog.documents import Kind
from sightline_datadog.normalise import dashboard, downtime, monitor, simple_kinds, slo, synthetics

_NORMALISERS: dict[Kind, Callable[[Mapping[str, Any]], dict[str, Any]]] = {
    Kind.METRIC: simple_kinds.normalise_metric_configuration,
    Kind.SLO: slo.normalise,
    Kind.SLO_CORRECTION: simple_kinds.normalise_correction,
    Kind.MONITOR: monitor.normalise,
    Kind.SYNTHETICS: synthetics.normalise,
    Kind.DOWNTIME: downtime.normalise,
    Kind.NOTIFICATION_RULE: simple_kinds.normalise_notification_rule,
    Kind.POWERPACK: dashboard.normalise_powerpack,
    Kind.DASHBOARD: dashboard.normalise,
    Kind.GATE: simple_kinds.normalise_gate,
    Kind.GATE_RULE: simple_kinds.normalise_gate_rule,
}


def normalise(kind: Kind, body: Mapping[str, Any]) -> dict[str, Any]:
    """Return the body of an object in its normal form, without the fields that the server adds."""
    return _NORMALISERS[kind](body)


_SERVER_FIELDS: dict[Kind, frozenset[str]] = {
    Kind.METRIC: frozenset({"created_at", "modified_at"}),
    Kind.SLO: frozenset(slo.SERVER_FIELDS),
    Kind.SLO_CORRECTION: frozenset(simple_kinds.CORRECTION_SERVER_FIELDS),
    Kind.MONITOR: frozenset(monitor.SERVER_FIELDS),
    Kind.SYNTHETICS: frozenset(synthetics.SERVER_FIELDS),
    Kind.DOWNTIME: frozenset(downtime.SERVER_FIELDS),
    Kind.NOTIFICATION_RULE: frozenset(simple_kinds.NOTIFICATION_RULE_SERVER_FIELDS),
    Kind.POWERPACK: frozenset({"id"}),
    Kind.DASHBOARD: frozenset(dashboard.SERVER_FIELDS) - {"experience_type"},
    Kind.GATE: frozenset(simple_kinds.GATE_SERVER_FIELDS),
    Kind.GATE_RULE: frozenset(simple_kinds.GATE_SERVER_FIELDS),
}


def drop_server_fields(kind: Kind, body: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return a body without what only the server sets: answers and downloads have it, and it is never sent."""
    extra = _SERVER_FIELDS[kind]
    kept = body if extra.isdisjoint(body) else {key: value for key, value in body.items() if key not in extra}
    return synthetics.drop_monitor_fields(kept) if kind is Kind.SYNTHETICS else kept
