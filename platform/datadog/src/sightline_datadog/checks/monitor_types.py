"""What Datadog requires of single types of monitors: service checks, events, anomalies and composites."""

from collections.abc import Iterator

from sightline_core.rules import rule
from sightline_datadog.checks import RuleProblem
from sightline_datadog.document_fields import DocumentIndex, find_referenced, monitor_query, options
from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitors import MAX_COMPOSITE_PARTS
from sightline_datadog.query import tree
from sightline_datadog.query.alert_nodes import Composite, ServiceCheck
from sightline_datadog.query.monitor import window_seconds

_QUERY = ("query",)
_WINDOWS = ("options", "threshold_windows")


@rule(
    "DDC041",
    "invalid service check",
    "The query of a service check has no `.by()`, or reads fewer statuses than a threshold needs.",
    fix='Add `.by("*")` or a tag, and make `.last()` at least as large as each threshold.',
)
def check_service_check(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check the groups and the count. Sources: DataDog/terraform-provider-datadog#1321 and #1202."""
    query = monitor_query(document)
    if not isinstance(query, ServiceCheck):
        return
    if not any(tree.call_tags(query.calls, "by")):
        answer = "A grouping must be specified for custom checks"
        yield RuleProblem("a service check requires `.by()`", 'add `.by("host")` or `.by("*")`', _QUERY, answer=answer)
    last = next((call for call in query.calls if call.name == "last"), None)
    if last is None or query.calls[-1].name != "count_by_status":
        return
    thresholds = options(document).get("thresholds") or {}
    most = max((value for value in thresholds.values() if isinstance(value, int | float)), default=0)
    if most > int(last.arguments[0]):
        message = f"a threshold needs {most:g} statuses in a row, but the query reads only {last.arguments[0]}"
        answer = "Last field should be larger than or equal to max threshold defined in monitor options"
        yield RuleProblem(message, f"write `.last({most + 1:g})`", _QUERY, last.at, answer=answer)


@rule(
    "DDC042",
    "invalid event monitor",
    "Datadog has retired the type `event alert`, and its successor `event-v2 alert` has no recovery thresholds.",
    fix="Use `event-v2 alert`, without `critical_recovery` and `warning_recovery`.",
)
def check_event_monitor(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check the type and the thresholds. Sources: DataDog/terraform-provider-datadog#1426 and #1401."""
    if document.kind is not Kind.MONITOR:
        return
    if document.body.get("type") == "event alert":
        answer = "'event alert' type is not supported, please use 'event-v2 alert' type."
        fix = "use `event-v2 alert`, with the search syntax of logs"
        yield RuleProblem("Datadog has retired the type `event alert`", fix, ("type",), answer=answer)
    if document.body.get("type") != "event-v2 alert":
        return
    for name in ("critical_recovery", "warning_recovery"):
        if (options(document).get("thresholds") or {}).get(name) is not None:
            answer = f"Invalid threshold statuses found: {name}."
            path = ("options", "thresholds", name)
            yield RuleProblem(f"an event monitor cannot have `{name}`", "remove it", path, answer=answer)


@rule(
    "DDC043",
    "invalid windows of an anomaly monitor",
    "`threshold_windows.trigger_window` differs from the query's `alert_window`, or the recovery window is so short "
    "that the monitor could trigger and recover at once.",
    fix="Set `trigger_window` and `recovery_window` to the query's `alert_window`.",
)
def check_anomaly_windows(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Compare the windows, if the query names one.

    Sources: DataDog/datadog-operator#408, DataDog/datadog-api-client-typescript#754, and for the shortest recovery
    window https://docs.datadoghq.com/monitors/types/anomaly/
    """
    query = monitor_query(document)
    if not isinstance(query, tree.MetricAlert):
        return
    keywords = {node.name: node.value.value for node in tree.walk(query.expression) if isinstance(node, tree.Keyword)}
    wanted = keywords.get("alert_window")
    trigger_s = _read_window(wanted)
    if trigger_s is None:
        return
    windows = options(document).get("threshold_windows") or {}
    recovery_s = _read_window(windows.get("recovery_window"))
    if _read_window(windows.get("trigger_window")) != trigger_s:
        message = f"`threshold_windows.trigger_window` must be `{wanted}`, like the query's `alert_window`"
        answer = "alert window query arg must match trigger window monitor option"
        yield RuleProblem(message, f"set it and `recovery_window` to `{wanted}`", _WINDOWS, answer=answer)
    elif recovery_s and recovery_s <= round(trigger_s * (1 - query.threshold), 6):
        message = "the recovery window is so short that the monitor could trigger and recover at once"
        answer = (
            "alert and alert recovery criteria are such that the monitor can be simultaneously in alert and alert"
            " recovery states"
        )
        yield RuleProblem(message, f"write `{wanted}`", (*_WINDOWS, "recovery_window"), answer=answer)


def _read_window(value: object) -> int | None:
    return window_seconds(str(value).removeprefix("last_"))


@rule(
    "DDC044",
    "invalid composite monitor",
    "A composite combines more than 10 monitors, or another composite.",
    fix="Use at most 10 monitors, and write the condition of an inner composite into the outer one.",
)
def check_composite(document: Document, among: DocumentIndex) -> Iterator[RuleProblem]:
    """Count the monitors, and check the type of those among the documents.

    https://docs.datadoghq.com/monitors/types/composite/
    """
    query = monitor_query(document)
    if not isinstance(query, Composite):
        return
    parts = {node.text: node.at for node in tree.walk_filter(query.condition) if isinstance(node, tree.Term)}
    if len(parts) > MAX_COMPOSITE_PARTS:
        message = f"a composite of {len(parts)} monitors is not supported"
        yield RuleProblem(message, f"use at most {MAX_COMPOSITE_PARTS}", _QUERY)
    for reference, at in parts.items():
        part = find_referenced(Kind.MONITOR, reference, among)
        if part is not None and part.body.get("type") == "composite":
            message = f"a composite cannot contain the composite `{part.key}`"
            yield RuleProblem(message, "write its condition here, in brackets", _QUERY, at)
