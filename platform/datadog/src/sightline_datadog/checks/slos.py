"""SLOs and their corrections."""

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from sightline_core.rules import rule
from sightline_datadog.checks import RuleProblem
from sightline_datadog.document_fields import DocumentIndex, find_referenced
from sightline_datadog.documents import Document, Kind
from sightline_datadog.query import parse_metric_query, tree

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path


_MAX_DECIMALS = 3


@rule(
    "DDC013",
    "invalid SLO",
    "Datadog would refuse the SLO: targets are between 0 and 100 with at most three decimals, "
    "timeframes are 7d, 30d and 90d, and a warning is between the target and 100.",
    fix="Fix the value in the message.",
)
def check_slo_body(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check thresholds and queries."""
    if document.kind is not Kind.SLO:
        return
    thresholds = document.body.get("thresholds") or []
    if document.body.get("type") == "metric" and not (
        document.body.get("query") or document.body.get("sli_specification")
    ):
        message = "an SLO of the type `metric` requires a query"
        answer = "Invalid payload: must specify the query for count types"
        yield RuleProblem(message, "add `query` or `sli_specification.count`", answer=answer)
    if not thresholds:
        yield RuleProblem("missing threshold", "add one such as {timeframe: 30d, target: 99.9}", ("thresholds",))
    for index, threshold in enumerate(thresholds):
        path: Path = ("thresholds", index)
        target, warning = float(threshold.get("target") or 0), threshold.get("warning")
        if threshold.get("timeframe") == "custom":
            yield RuleProblem("unsupported timeframe `custom`", "use 7d, 30d or 90d", (*path, "timeframe"))
        if not 0 < target < 100:
            fix = "use a value above 0 and below 100"
            answer = "Invalid payload: target must be a positive number between (0.0, 100.0)"
            yield RuleProblem(f"invalid target {target:g}%", fix, (*path, "target"), answer=answer)
        elif round(target, _MAX_DECIMALS) != target:
            message = f"the target {target!r}% has more than {_MAX_DECIMALS} decimals"
            yield RuleProblem(message, "round it", (*path, "target"))
        if warning is not None and float(warning) <= target:
            message = f"the warning {warning:g}% must be above the target {target:g}%"
            yield RuleProblem(message, "increase it", (*path, "warning"))
        elif warning is not None and warning >= 100:
            yield RuleProblem(f"invalid warning {warning:g}%", "use a value below 100", (*path, "warning"))
    yield from _check_queries(document)


def _check_queries(document: Document) -> Iterator[RuleProblem]:
    for name, text, where in _queries(document):
        expression, problems = parse_metric_query(text)
        if isinstance(expression, tree.Listing):
            yield RuleProblem(f"the query `{name}` has several queries", "join them with `+`", where)
        for problem in problems:
            message = f"invalid query `{name}` at character {problem.start + 1}: {problem.message}"
            yield RuleProblem(message, problem.help, where, (problem.start, problem.end))


def _queries(document: Document) -> Iterator[tuple[str, str, Path]]:
    query = document.body.get("query")
    if isinstance(query, dict):
        yield from ((name, str(text), ("query", name)) for name, text in query.items())
    specification = document.body.get("sli_specification") or {}
    counted: Path = ("sli_specification", "count")
    sliced: Path = ("sli_specification", "time_slice", "query")
    slice_query = (specification.get("time_slice") or {}).get("query")
    for path, holder in ((counted, specification.get("count")), (sliced, slice_query)):
        queries = holder.get("queries") if isinstance(holder, dict) else None
        for index, named in enumerate(queries or []):
            if isinstance(named, dict):  # Others are findings of the schema.
                yield str(named.get("name")), str(named.get("query") or ""), (*path, "queries", index, "query")


MAX_MONITORS = 20
_MAX_UPTIME_DECIMALS = 2
METRIC_MONITORS = frozenset({"metric alert", "query alert"})
"""The types of metric, integration, APM metric, anomaly, forecast and outlier monitors."""
UPTIME_MONITORS = METRIC_MONITORS | {"synthetics alert", "service check"}
"""The types of monitors that an SLO can measure."""


def list_monitors(slo: Document, among: DocumentIndex) -> Iterator[tuple[int, str, str]]:
    """Yield the position, the key and the type of each monitor of an SLO that is among the documents."""
    for index, reference in enumerate(slo.body.get("monitor_ids") or [] if slo.body.get("type") == "monitor" else []):
        if (monitor := find_referenced(Kind.MONITOR, reference, among)) and monitor.body.get("type"):
            yield index, monitor.key, str(monitor.body["type"])


@rule(
    "DDC015",
    "inconsistent SLO",
    "Parts of the SLO contradict each other: a duplicate timeframe, a primary timeframe or target "
    "without a matching threshold, a wrong number of monitors, `groups` with several monitors, or a monitor that is "
    "not a metric, synthetic or service check monitor.",
    fix="Follow the help.",
)
def check_slo_agrees(document: Document, among: DocumentIndex) -> Iterator[RuleProblem]:
    """Compare the thresholds with each other, with the primary one, and with the limits of monitor-based SLOs.

    https://docs.datadoghq.com/service_level_objectives/monitor/
    """
    if document.kind is not Kind.SLO:
        return
    body = document.body
    targets: dict[str, float] = {}
    for index, threshold in enumerate(body.get("thresholds") or []):
        timeframe, target = str(threshold.get("timeframe")), float(threshold.get("target") or 0)
        if timeframe in targets:
            path = ("thresholds", index, "timeframe")
            yield RuleProblem(f"duplicate timeframe {timeframe}", "remove one of the two", path)
        targets.setdefault(timeframe, target)
        if (
            body.get("type") == "monitor"
            and timeframe in {"7d", "30d"}
            and round(target, _MAX_UPTIME_DECIMALS) != target
        ):
            message = f"the target {target!r}% of an SLO of monitors has more than {_MAX_UPTIME_DECIMALS} decimals"
            yield RuleProblem(message, "round it, or use 90d", ("thresholds", index, "target"))
    leading, target_there = body.get("timeframe"), body.get("target_threshold")
    if leading is not None and str(leading) not in targets:
        yield RuleProblem(
            f"no threshold has the timeframe {leading}", f"use one of {', '.join(targets)}", ("timeframe",)
        )
    elif leading is not None and target_there is not None and target_there != targets[str(leading)]:
        message = f"target_threshold is {target_there}, but the target of {leading} is {targets[str(leading)]:g}"
        yield RuleProblem(message, "write the same number in both", ("target_threshold",))
    if body.get("type") == "monitor":
        yield from _check_monitors(document, among)


def _check_monitors(document: Document, among: DocumentIndex) -> Iterator[RuleProblem]:
    count = len(document.body.get("monitor_ids") or [])
    if count > 1 and document.body.get("groups"):
        yield RuleProblem("`groups` requires an SLO of one monitor", "remove `groups`, or split the SLO", ("groups",))
    if not 1 <= count <= MAX_MONITORS:
        yield RuleProblem(f"an SLO of {count} monitors is not supported", f"use 1 to {MAX_MONITORS}", ("monitor_ids",))
    for index, key, monitor_type in list_monitors(document, among):
        if monitor_type not in UPTIME_MONITORS:
            message = f"an SLO cannot measure the monitor `{key}`, whose type is `{monitor_type}`"
            yield RuleProblem(message, "use a metric, synthetic or service check monitor", ("monitor_ids", index))


RRULE_PARTS = ("FREQ", "INTERVAL", "COUNT", "UNTIL", "BYDAY")


@rule(
    "DDC030",
    "invalid SLO correction",
    "The correction has both or neither of SLO and query, ends before its start, or has an unsupported recurrence.",
    fix="Follow the help.",
)
def check_correction_body(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check what is corrected, and when."""
    if document.kind is not Kind.SLO_CORRECTION:
        return
    body = document.body
    if bool(body.get("slo_id")) == bool(body.get("slo_query")):
        yield RuleProblem("exactly one of `slo_id` and `slo_query` is required", "use one, not both")
    yield from _check_times(body)


def _check_times(body: Mapping[str, Any]) -> Iterator[RuleProblem]:
    start, end = body.get("start"), body.get("end")
    if isinstance(start, int | float) and isinstance(end, int | float) and end <= start:
        yield RuleProblem("the end is before the start", "write Unix seconds, the end after the start", ("end",))
    entry = body.get("rrule")
    if entry and not body.get("duration"):
        yield RuleProblem("missing field `duration` for `rrule`", "add `duration` in seconds", ("rrule",))
    if not entry and end is None:
        yield RuleProblem("missing end", "add `end`, or `rrule` and `duration`")
    for part in str(entry or "").upper().removeprefix("RRULE:").split(";"):
        name = part.partition("=")[0]
        if part and name not in RRULE_PARTS:
            yield RuleProblem(
                f"unsupported part `{name}` of `rrule`", f"supported: {', '.join(RRULE_PARTS)}", ("rrule",)
            )
