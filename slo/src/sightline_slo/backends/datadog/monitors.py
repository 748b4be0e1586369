"""The monitors of an SLO: one for each pair of windows, one for the budget alert, and one for missing traffic.

Burn-rate monitors do not support minimum counts. With a guard, a composite monitor combines the burn-rate monitor with
counts over the same long window. Only the composite monitor notifies.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_datadog.documents import Document, Kind
from sightline_slo.backends.datadog.messages import budget_message, message, part_message, tags, title, traffic_message
from sightline_slo.backends.output import number, plain
from sightline_slo.backends.support import datadog_windows
from sightline_slo.model import Backend, Events, Severity
from sightline_slo.windows import spell

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_slo.model import Slo, TrafficAlert, Window

PRIORITY = {Severity.PAGE: 1, Severity.TICKET: 3}


def monitors(slo: Slo) -> Iterator[Document]:
    """Yield the monitors of an SLO; parts come before their composite monitor."""
    for window in datadog_windows(slo):
        key = window_key(slo, window)
        parts = dict(_counts(slo, window))
        if not parts:
            yield _document(slo, key, {**_burn_rate(slo, window), **_notification(slo, window)})
            continue
        parts = {"burn": _burn_rate(slo, window), **parts}
        for name, body in parts.items():
            yield _document(slo, f"{key}-{name}", {**body, **_part_texts(slo, window, name)})
        query = " && ".join(f"${{monitor:{key}-{name}}}" for name in parts)
        options = {"include_tags": True, "notify_audit": False}
        yield _document(
            slo, key, {"type": "composite", "query": query, "options": options, **_notification(slo, window)}
        )
    if slo.budget_alert is not None:
        yield _document(slo, budget_key(slo), _budget(slo, slo.budget_alert.used_percent))
    if slo.traffic_alert is not None and isinstance(sli := slo.sli[Backend.DATADOG], Events):
        yield _document(slo, traffic_key(slo), _traffic(slo, slo.traffic_alert, sli.total.text.strip()))


def window_key(slo: Slo, window: Window) -> str:
    """Return the key of the monitor that notifies for a pair of windows."""
    return f"{slo.key}-{window.severity}-{window.name}"


def budget_key(slo: Slo) -> str:
    """Return the key of the monitor on the budget."""
    return f"{slo.key}-budget"


def traffic_key(slo: Slo) -> str:
    """Return the key of the monitor on missing events."""
    return f"{slo.key}-traffic"


def _document(slo: Slo, key: str, body: dict[str, Any]) -> Document:
    return Document(Kind.MONITOR, key, body, slo.places.slo)


def _burn_rate(slo: Slo, window: Window) -> dict[str, Any]:
    query = f'burn_rate("${{slo:{slo.key}}}").over("{slo.period}")'
    long, short = spell.datadog(window.long_s), spell.datadog(window.short_s)
    query += f'.long_window("{long}").short_window("{short}") > {number(window.burn_rate)}'
    return {"type": "slo alert", "query": query, "options": _options(window.burn_rate)}


def _counts(slo: Slo, window: Window) -> Iterator[tuple[str, dict[str, Any]]]:
    sli = slo.sli[Backend.DATADOG]
    if not isinstance(sli, Events):
        return
    total = sli.total.text.strip()
    bad = sli.bad.text.strip() if sli.bad else f"{total} - {sli.good.text.strip() if sli.good else total}"
    for name, query, minimum in (
        ("events", total, slo.guard.min_events),
        ("failures", bad, slo.guard.min_failures),
    ):
        if minimum is not None:
            text = f"sum(last_{spell.datadog(window.long_s)}):{query} >= {minimum}"
            yield name, {"type": "query alert", "query": text, "options": _options(minimum)}


def _options(critical: float) -> dict[str, Any]:
    return {"thresholds": {"critical": plain(critical)}, "include_tags": True, "notify_audit": False}


def _notification(slo: Slo, window: Window) -> dict[str, Any]:
    return {"name": title(slo, window), "message": message(slo, window), **_routing(slo, window.severity)}


def _routing(slo: Slo, severity: Severity) -> dict[str, Any]:
    own = {f"{key}:{value}" for key, value in slo.alerts[severity].labels.items()}
    return {"tags": tags(slo, *own, f"severity:{severity}"), "priority": PRIORITY[severity]}


def _part_texts(slo: Slo, window: Window, part: str) -> dict[str, Any]:
    return {
        "name": f"{title(slo, window)}: {part}",
        "message": part_message(slo, window),
        "tags": tags(slo, f"severity:{window.severity}", f"part:{part}"),
    }


def _budget(slo: Slo, used: float) -> dict[str, Any]:
    assert slo.budget_alert is not None  # noqa: S101 - checked by the caller
    severity = slo.budget_alert.severity
    return {
        "type": "slo alert",
        "name": f"{slo.alert_name}: {slo.key} has used {number(used)} % of its budget ({severity})",
        "query": f'error_budget("${{slo:{slo.key}}}").over("{slo.period}") >= {number(used)}',
        "message": budget_message(slo, slo.budget_alert),
        **_routing(slo, severity),
        "options": _options(used),
    }


def _traffic(slo: Slo, alert: TrafficAlert, total: str) -> dict[str, Any]:
    """Return the monitor that alerts if the query `total` is zero or has no points."""
    # `default` evaluates a missing sum or count as 0: https://docs.datadoghq.com/monitors/guide/on_missing_data/
    # `default_zero()` has no effect on an empty window, and waiting for a full window would skip the evaluation.
    options = {**_options(0), "on_missing_data": "default", "require_full_window": False}
    return {
        "type": "query alert",
        "name": f"{alert.name}: {slo.key} has no traffic ({alert.severity}, {alert.within})",
        "query": f"sum(last_{alert.within}):{total} <= 0",
        "message": traffic_message(slo, alert),
        **_routing(slo, alert.severity),
        "options": options | ({"evaluation_delay": alert.delay_s} if alert.delay_s else {}),
    }
