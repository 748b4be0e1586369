"""The dashboard of a cluster."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sightline_datadog.documents import Document, Kind
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import Naming
from sightline_vault.observability import slos
from sightline_vault.observability.audit.shipper import BEHIND, DENIED, EVENTS, USED
from sightline_vault.observability.metric_map import DRILL_FAILED, DRILL_PASSED, DRILL_SECONDS, SNAPSHOT_TAKEN, metrics
from sightline_vault.observability.metrics_collector import CERTIFICATE, IS_LEADER
from sightline_vault.observability.monitors.servers import count_elections
from sightline_vault.seal.probe import LATENCY, OK

_SCOPE = "$env,$service"
COLUMNS = 12


@dataclass(frozen=True, slots=True)
class Widget:
    """The definition of a widget, and its width. All widgets in a group have the same height."""

    definition: Mapping[str, Any]
    width: int


def document(spec: VaultClusterSpec) -> Document:
    """Return the dashboard."""
    placed, top = [], 0
    for title, widgets in _groups(spec):
        group, top = _group(title, widgets, top=top)
        placed.append(group)
    body: dict[str, Any] = {
        "title": f"Vault: {spec.name} ({spec.env})",
        "description": f"State of the Vault cluster. Runbooks: {spec.alerts.runbooks}",
        "layout_type": "ordered",
        "reflow_type": "fixed",
        "tags": [f"team:{spec.team}"],
        "template_variables": [
            {"name": name, "prefix": name, "available_values": [], "defaults": [value]}
            for name, value in (tag.split(":", 1) for tag in Naming(spec).tags[:2])
        ],
        "widgets": placed,
    }
    return Document(Kind.DASHBOARD, spec.name, body)


def _groups(spec: VaultClusterSpec) -> Iterator[tuple[str, Sequence[Widget]]]:
    known, alerts = {name: metric.datadog for name, metric in metrics().items()}, spec.alerts
    availability, latency = slos.keys(spec)
    leads = f"{_SCOPE},is_leader:true"
    handled, logged = known["vault_core_handle_request"], known["vault_audit_log_request"]
    yield "SLOs", (_slo("API availability", availability), _slo("API latency", latency))
    yield (
        "Servers",
        (
            _number("Leaders", f"sum:{IS_LEADER}{{{_SCOPE}}}"),
            _number("Failure tolerance", f"min:{known['vault_autopilot_failure_tolerance']}{{{leads}}}"),
            _number("Certificate: days left", f"min:{CERTIFICATE}{{{_SCOPE}}}", minimum=True),
            _number("KMS key works", f"min:{OK}{{{_SCOPE}}}", minimum=True),
            _timeseries("Leader", {"leader": f"max:{IS_LEADER}{{{_SCOPE}}} by {{pod_name}}"}),
            _timeseries("Requests", {"requests": f"sum:{handled}.count{{{_SCOPE}}} by {{pod_name}}.as_count()"}),
            _timeseries(
                "Request latency, ms",
                {"p99": f"max:{handled}.quantile{{{_SCOPE},quantile:0.99}} by {{pod_name}}"},
                limit=alerts.latency_ms,
            ),
            _timeseries("KMS latency, s", {"slowest": f"max:{LATENCY}{{{_SCOPE}}}"}),
        ),
    )
    yield (
        "Raft",
        (
            _timeseries(
                "Commit time, ms",
                {"p99": f"max:{known['vault_raft_commitTime']}.quantile{{{_SCOPE},quantile:0.99}}"},
                limit=alerts.commit_ms,
            ),
            _timeseries(
                "Healthy servers", {"healthy": f"min:{known['vault_autopilot_node_healthy']}{{{leads}}} by {{node_id}}"}
            ),
            _timeseries("Elections", {"elected": count_elections(_SCOPE)}),
        ),
    )
    yield (
        "Audit",
        (
            _timeseries("Requests by outcome", {"events": f"sum:{EVENTS}{{{_SCOPE}}} by {{outcome}}.as_count()"}),
            _timeseries(
                "Denied requests",
                {"denied": f"sum:{DENIED}{{{_SCOPE}}} by {{mount_point}}.as_count()"},
                limit=alerts.denied_in_5m,
            ),
            _timeseries("Volume used, %", {"used": f"max:{USED}{{{_SCOPE}}}"}, limit=alerts.audit_used_percent),
            _timeseries("Not shipped yet, bytes", {"waiting": f"max:{BEHIND}{{{_SCOPE}}}"}),
            _timeseries("Write time, ms", {"p99": f"max:{logged}.quantile{{{_SCOPE},quantile:0.99}}"}),
        ),
    )
    yield (
        "Leases and tokens",
        (
            _timeseries(
                "Leases", {"leases": f"max:{known['vault_expire_num_leases']}{{{leads}}}"}, limit=alerts.leases
            ),
            _timeseries(
                "Tokens created", {"tokens": f"sum:{known['vault_token_creation']}.count{{{_SCOPE}}}.as_count()"}
            ),
        ),
    )
    yield (
        "Snapshots and restore drills",
        (
            _timeseries("Snapshots", {"taken": f"sum:{SNAPSHOT_TAKEN}{{{_SCOPE}}}.as_count()"}),
            _timeseries(
                "Restore drills",
                {
                    "passed": f"sum:{DRILL_PASSED}{{{_SCOPE}}}.as_count()",
                    "failed": f"sum:{DRILL_FAILED}{{{_SCOPE}}}.as_count()",
                },
            ),
            _timeseries(
                "Restore time, s",
                {"seconds": f"max:{DRILL_SECONDS}{{{_SCOPE}}}"},
                limit=spec.snapshots.recovery_time_s,
            ),
        ),
    )


def _timeseries(title: str, queries: Mapping[str, str], *, limit: float | None = None) -> Widget:
    """Return a chart of queries, with a line at the alert threshold."""
    named = [{"data_source": "metrics", "name": name, "query": query} for name, query in queries.items()]
    request = {
        "response_format": "timeseries",
        "queries": named,
        "formulas": [{"formula": name, "alias": name} for name in queries],
        "display_type": "line",
    }
    definition: dict[str, Any] = {"type": "timeseries", "title": title, "show_legend": True, "requests": [request]}
    if limit is not None:
        definition["markers"] = [{"value": f"y = {limit:g}", "display_type": "error dashed", "label": "alert"}]
    return Widget(definition, 4)


def _number(title: str, query: str, *, minimum: bool = False) -> Widget:
    """Return a widget with the last value, or with the minimum in the selected time."""
    metric = {"data_source": "metrics", "name": "q", "query": query, "aggregator": "min" if minimum else "last"}
    request = {"response_format": "scalar", "queries": [metric], "formulas": [{"formula": "q"}]}
    shown = {"type": "query_value", "title": title, "precision": 1, "autoscale": True, "requests": [request]}
    return Widget(shown, 2)


def _slo(title: str, key: str) -> Widget:
    """Return a widget for an SLO. The placeholder of its ID is replaced when it is pushed."""
    definition = {
        "type": "slo",
        "title": title,
        "view_type": "detail",
        "view_mode": "overall",
        "time_windows": ["30d"],
        "show_error_budget": True,
        "slo_id": f"${{slo:{key}}}",
    }
    return Widget(definition, 6)


def _group(title: str, widgets: Sequence[Widget], *, top: int, height: int = 3) -> tuple[dict[str, Any], int]:
    """Return a group of widgets at the row `top`, and the next free row."""
    placed, left, row = [], 0, 0
    for widget in widgets:
        if left + widget.width > COLUMNS:
            left, row = 0, row + height
        layout = {"x": left, "y": row, "width": widget.width, "height": height}
        placed.append({"definition": dict(widget.definition), "layout": layout})
        left += widget.width
    definition = {
        "type": "group",
        "title": title,
        "layout_type": "ordered",
        "background_color": "vivid_blue",
        "show_title": True,
        "widgets": placed,
    }
    # The title bar of a group is one row high.
    whole = row + height + 1
    return {"definition": definition, "layout": {"x": 0, "y": top, "width": COLUMNS, "height": whole}}, top + whole
