"""The monitors of an SLO: one for each pair of windows, one for the budget alert, and one for missing traffic.

Burn-rate monitors do not support minimum counts. With a guard, a composite monitor combines the burn-rate monitor with
counts over the same long window. Only the composite monitor notifies.

With `combine`, one more composite monitor pages for all paging windows. Their own monitors stay, without handles: gates
and `status` read them, because a composite monitor keeps its last state when they have no data.
"""

from collections.abc import Iterator
from typing import Any

from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitors import (
    COMBINED_PAGE,
    PAGE_PRIORITY,
    RENOTIFY_WHILE_ALERTING,
    TICKET_PRIORITY,
    WINDOW_PART,
    build_monitor,
)
from sightline_slo.backends.datadog.formulas import split_events
from sightline_slo.backends.datadog.messages import (
    budget_message,
    message,
    own_message,
    page_message,
    page_title,
    part_message,
    prefix,
    tags,
    title,
    traffic_message,
)
from sightline_slo.backends.output import number
from sightline_slo.backends.support import combined_windows, datadog_windows
from sightline_slo.delays import choose_window_delay_s
from sightline_slo.model import AlertMonitor, Backend, BudgetAlert, Events, Severity, Slo, TrafficAlert, Window
from sightline_slo.windows.notation import format_datadog_window

PRIORITY = {Severity.PAGE: PAGE_PRIORITY, Severity.TICKET: TICKET_PRIORITY}
_OPTIONS = {"include_tags": True, "notify_audit": False}


def monitors(slo: Slo) -> Iterator[Document]:
    """Yield the monitors of an SLO; parts come before their composite monitor."""
    combined = combined_windows(slo)
    conditions = []
    for window in datadog_windows(slo):
        key, query = window_key(slo, window), _burn_rate(slo, window)
        condition = f"${{monitor:{key}}}"
        delay = _build_delay(slo, choose_window_delay_s(slo, window))
        if counts := dict(_counts(slo, window)):
            parts = {"burn": query, **counts}
            for part, part_query in parts.items():
                body = _build_part(slo, window, part, part_query)
                body["options"] |= delay
                if part == "burn":
                    body["options"]["thresholds"] |= _find_own(slo, key).thresholds
                yield Document(Kind.MONITOR, f"{key}-{part}", body, slo.places.slo)
            query = " && ".join(f"${{monitor:{key}-{part}}}" for part in parts)
            condition = f"({query})"  # composite monitors cannot be nested
        body = _build_alert(slo, window.severity, title(slo, window), query, message(slo, window))
        body["options"] |= delay
        if window in combined:
            conditions.append(condition)
            _silence(slo, window, body)
        elif slo.combine and window.severity is Severity.PAGE:
            _shape_page(slo, body)
        yield _document(slo, key, window.severity, body)
    if combined:
        body = _build_alert(slo, Severity.PAGE, page_title(slo), " || ".join(conditions), page_message(slo, combined))
        body["tags"] = sorted([*body["tags"], COMBINED_PAGE])
        _shape_page(slo, body)
        yield Document(Kind.MONITOR, f"{slo.key}-page", body, slo.places.slo)
    if slo.budget_alert is not None:
        yield _document(slo, budget_key(slo), slo.budget_alert.severity, _budget(slo, slo.budget_alert))
    if slo.traffic_alert is not None and isinstance(sli := slo.sli[Backend.DATADOG], Events):
        formulas = split_events(sli)
        body = _traffic(slo, slo.traffic_alert, formulas.inline(formulas.total))
        yield _document(slo, traffic_key(slo), slo.traffic_alert.severity, body)


def window_key(slo: Slo, window: Window) -> str:
    """Return the key of the monitor that alerts for a pair of windows."""
    return f"{slo.key}-{window.severity}-{window.name}"


def budget_key(slo: Slo) -> str:
    """Return the key of the monitor on the budget."""
    return f"{slo.key}-budget"


def traffic_key(slo: Slo) -> str:
    """Return the key of the monitor on missing events."""
    return f"{slo.key}-traffic"


def _find_own(slo: Slo, key: str) -> AlertMonitor:
    return slo.monitors.get(key.removeprefix(f"{slo.key}-"), AlertMonitor())


def _document(slo: Slo, key: str, severity: Severity, body: dict[str, Any]) -> Document:
    """Return the monitor of an alert, with the texts and options that the spec gives it."""
    _apply_own(slo, _find_own(slo, key), severity, body)
    return Document(Kind.MONITOR, key, body, slo.places.slo)


def _silence(slo: Slo, window: Window, body: dict[str, Any]) -> None:
    """Make the monitor of a window a part of the combined page."""
    del body["priority"]
    body["message"] = part_message(slo, window)
    body["tags"] = sorted([*body["tags"], WINDOW_PART])
    if body["type"] == "composite":
        # The page names the monitors of its guard instead, so with this tag it would look like a page of its own.
        body["tags"].remove(f"severity:{window.severity}")


def _shape_page(slo: Slo, body: dict[str, Any]) -> None:
    """Give the only burn-rate page its options. It repeats, because a relapse sends no new page while it alerts."""
    body["options"] |= RENOTIFY_WHILE_ALERTING
    _apply_own(slo, slo.monitors.get("page", AlertMonitor()), Severity.PAGE, body)
    if not body["options"]["renotify_interval"]:
        del body["options"]["renotify_statuses"]


def _apply_own(slo: Slo, own: AlertMonitor, severity: Severity, body: dict[str, Any]) -> None:
    body["name"] = own.name or body["name"]
    if own.message is not None and WINDOW_PART not in body["tags"]:
        body["message"] = own_message(own.message, slo.alerts[severity].notify)
    if own.priority == 0:
        body.pop("priority", None)
    elif own.priority is not None:
        body["priority"] = own.priority
    body["options"] |= own.options
    if body["type"] == "composite":  # it reads no metric; its parts have the delay
        body["options"].pop("evaluation_delay", None)
    if "thresholds" in body["options"]:  # those of a composite monitor are in its part for the burn rate
        body["options"]["thresholds"] |= own.thresholds


def _build_delay(slo: Slo, delay_s: int) -> dict[str, int]:
    """Return the option for a delay. A zero that the spec sets is sent, or Terraform would keep an earlier delay."""
    if delay_s or slo.evaluation_delay_s is not None:
        return {"evaluation_delay": delay_s}
    return {}


def _burn_rate(slo: Slo, window: Window) -> str:
    query = f'burn_rate("${{slo:{slo.key}}}").over("{slo.period}")'
    long, short = format_datadog_window(window.long_s), format_datadog_window(window.short_s)
    comparator = _find_own(slo, window_key(slo, window)).comparator or ">"
    return f'{query}.long_window("{long}").short_window("{short}") {comparator} {number(window.burn_rate)}'


def _counts(slo: Slo, window: Window) -> Iterator[tuple[str, str]]:
    sli = slo.sli[Backend.DATADOG]
    if not isinstance(sli, Events) or not slo.guard.is_set:
        return
    formulas = split_events(sli)
    for name, formula, minimum in (
        ("events", formulas.total, slo.guard.min_events),
        ("failures", formulas.bad, slo.guard.min_failures),
    ):
        if minimum is not None:
            yield name, f"sum(last_{format_datadog_window(window.long_s)}):{formulas.inline(formula)} >= {minimum}"


def _build_alert(slo: Slo, severity: Severity, name: str, query: str, text: str) -> dict[str, Any]:
    labels = (f"{key}:{value}" for key, value in slo.alerts[severity].labels.items())
    alert_tags = tags(slo, *labels, f"severity:{severity}")
    return build_monitor(name, query, text, tags=alert_tags, priority=PRIORITY[severity], options=_OPTIONS)


def _build_part(slo: Slo, window: Window, part: str, query: str) -> dict[str, Any]:
    name = f"{title(slo, window)}: {part}"
    part_tags = tags(slo, f"severity:{window.severity}", f"part:{part}")
    return build_monitor(name, query, part_message(slo, window), tags=part_tags, priority=None, options=_OPTIONS)


def _budget(slo: Slo, alert: BudgetAlert) -> dict[str, Any]:
    used = number(alert.used_percent)
    name = f"{prefix(slo, slo.alert_name)} has used {used} % of its budget ({alert.severity})"
    comparator = _find_own(slo, budget_key(slo)).comparator or ">="
    query = f'error_budget("${{slo:{slo.key}}}").over("{slo.period}") {comparator} {used}'
    return _build_alert(slo, alert.severity, name, query, budget_message(slo, alert))


def _traffic(slo: Slo, alert: TrafficAlert, total: str) -> dict[str, Any]:
    """Return the monitor that alerts if the query `total` is zero or has no points."""
    name = f"{prefix(slo, alert.name)} has no traffic ({alert.severity}, {alert.within})"
    query = f"sum(last_{alert.within}):{total} <= 0"
    body = _build_alert(slo, alert.severity, name, query, traffic_message(slo, alert))
    # `default` evaluates a missing sum or count as 0: https://docs.datadoghq.com/monitors/guide/on_missing_data/
    # `default_zero()` has no effect on an empty window, and waiting for a full window would skip the evaluation.
    body["options"] |= {"on_missing_data": "default", "require_full_window": False}
    body["options"] |= _build_delay(slo, alert.delay_s)
    return body
