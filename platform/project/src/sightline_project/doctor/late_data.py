"""Finds the monitors whose points arrive later than they wait, so that their shortest window is empty.

The newest point of a rare event is old without being late. So a query is left alone if it has few points, if its age
is at most twice its longest recent pause, or if the interval at which it is sent explains the age.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by
from sightline_core.outputs.times import format_elapsed
from sightline_core.quantities import join_names
from sightline_datadog.document_fields import find_referenced, monitor_query, options
from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.metric_alert import MAX_EMPTY_BUCKETS
from sightline_datadog.evaluate.pointwise_formulas import fills
from sightline_datadog.evaluate.windows import read_delay_s, read_window
from sightline_datadog.query import canonical, tree
from sightline_datadog.rhythm import is_overdue
from sightline_datadog.series import Data, Failed, read_series, roll_up
from sightline_project.doctor.missing_data import list_queries
from sightline_project.doctor.verdicts import Verdict

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from sightline_datadog.transport_protocol import Transport

_DAY_S = 86400
_STEP_S = 60
"""A day of such steps is within Datadog's limit of 1,500 points."""
_MAX_DELAY_S = 3600
"""Datadog refuses points that are older, so a metric of this age has stopped."""


@dataclass(frozen=True, slots=True)
class Wait:
    """How old a monitor's newest point may be. `slo_queries` are those of the SLOs that count what it reads."""

    monitor: Document
    seconds: int
    queries: frozenset[str]
    slo_queries: frozenset[str]


def list_waits(documents: Sequence[Document]) -> Iterator[Wait]:
    """Yield the wait of each metric and burn-rate monitor among the documents of one project name."""
    slos = {(Kind.SLO, slo.key): slo for slo in documents if slo.kind is Kind.SLO}
    together: dict[str, frozenset[str]] = {}
    for counted in map(_list_texts, slos.values()):
        together |= {text: counted | together.get(text, frozenset()) for text in counted}
    for monitor in documents:
        alert = monitor_query(monitor)
        if isinstance(alert, tree.BurnRate) and (slo := find_referenced(Kind.SLO, alert.slo_id, slos)):
            window_s = alert.short_window_s
            queries = _list_texts(slo)
        elif isinstance(alert, tree.MetricAlert) and alert.window_s:
            window_s = alert.window_s
            if options(monitor).get("require_full_window") is True and not fills(alert.expression):
                window_s = min(window_s, (MAX_EMPTY_BUCKETS + 2) * read_window(alert).bucket_s)
            queries = _list_texts(monitor)
        else:
            continue
        slo_queries = frozenset(other for text in queries for other in together.get(text, ()))
        yield Wait(monitor, window_s + read_delay_s(options(monitor)), queries, slo_queries)


def check_ages(transport: Transport, waits: Sequence[Wait], now: int) -> Iterator[Verdict]:
    """Yield a warning for each query whose newest point is older than a monitor waits.

    Raises:
        NoAnswerError: there was no answer.
    """
    texts = sorted({text for wait in waits for text in wait.queries | wait.slo_queries})
    results = read_series(transport, (roll_up(text, _STEP_S) for text in texts), now - _DAY_S, now)
    found: dict[str, Data] = {}
    for text, result in zip(texts, results, strict=True):
        if isinstance(result, Failed):
            yield Verdict("unknown", "delay", f"not all monitors were checked for late data: {result.reason}")
            break
        if isinstance(result, Data):
            found[text] = result
    late = [(text, wait) for wait in waits for text in find_late(wait, found)]
    for text, pairs in group_by(late, lambda pair: pair[0]).items():
        yield describe_delay(text, found[text].age_s, [wait for _, wait in pairs])


def find_late(wait: Wait, found: Mapping[str, Data]) -> Iterator[str]:
    """Yield the queries whose points are late for a monitor. Those of rare events, such as failures, never are."""
    if all(found[text].age_s <= wait.seconds for text in wait.queries if text in found):
        return
    times = {text: sorted(found[text].sum_groups()) for text in wait.queries | wait.slo_queries if text in found}
    most = max(map(len, times.values()), default=0)
    for text in sorted(wait.queries & times.keys()):
        seconds = times[text]
        age_s = found[text].age_s
        was_burst = not wait.slo_queries and age_s > max(seconds[-1] - seconds[0], _MAX_DELAY_S)
        # The newest point of an hourly job is up to an hour old without being late.
        interval_s = min((later - earlier for earlier, later in pairwise(seconds)), default=_STEP_S)
        if not was_burst and age_s - interval_s + _STEP_S > wait.seconds and is_overdue(seconds, age_s, most):
            yield text


def describe_delay(text: str, age_s: int, waits: Sequence[Wait], *, is_always_late: bool = False) -> Verdict:
    """Return the warning for a query whose newest point is too old for these monitors."""
    waited = format_elapsed(min(wait.seconds for wait in waits))
    message = f"the newest point of {text} is {format_elapsed(age_s)} old, but a monitor only looks back {waited}"
    if any(read_delay_s(options(wait.monitor)) for wait in waits):
        message += ", including its delay"
    condition = "its points are always late, so" if is_always_late else "if its points are always late,"
    minutes = 5 * math.ceil(age_s / 300)
    if age_s > _MAX_DELAY_S:
        fix = "check that the metric is still sent"
    elif any(wait.slo_queries for wait in waits):
        fix = f"{condition} set `alerting.evaluation_delay: {minutes}m` in the SLO's spec"
    else:
        fix = f"{condition} set `options.evaluation_delay` to {minutes * 60} seconds"
    return Verdict("warning", "delay", message, fix, join_names([wait.monitor.name for wait in waits]))


def _list_texts(document: Document) -> frozenset[str]:
    queries = (query for query in list_queries(document) if not isinstance(query, str))
    return frozenset(canonical(replace(query, by=())) for query in queries)
