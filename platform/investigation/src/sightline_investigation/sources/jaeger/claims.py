"""Limits a report to what capped searches of sampled traces show, and gives it the impact that Prometheus counts."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from sightline_core.quantities import count_of
from sightline_investigation.actions import add_action
from sightline_investigation.history import Periods, subtract
from sightline_investigation.model import Cause, Gap, Impact, Question, Report, Requests, Symptom, Window
from sightline_investigation.output.phrases import format_value
from sightline_investigation.ranking import MIN_SCORE, decide
from sightline_investigation.sources.jaeger.searches import Searched
from sightline_investigation.sources.jaeger.weights import TracedRequest, list_bad, list_counted
from sightline_investigation.sources.prometheus.counters import Count, Counter
from sightline_investigation.spans.analysis import MIN_REQUESTS
from sightline_investigation.spans.findings import score_shares

_NOT_READ = Gap("logs, CPU and memory", "not read, because Jaeger has only traces")
_UNCOUNTED = Gap("impact", "no SLI was read from Prometheus, so all shares and rates are those of sampled traces")
_MIN_RISE = 1.5
_FAR = 2
"""Shares that differ by this factor, beyond chance, are not those of the same requests."""
_MIN_COMPLETE = 0.8
"""Traces that have this share of the counted requests are no sample."""
_MAX_INCOMPLETE = 0.1
_MIN_SEEN = 20  # as many as the analysis needs to call a callee healthy
_NEAR_MS = 30_000
_COUNTED_MS = 300_000  # of a baseline that only Prometheus has


@dataclass(frozen=True, slots=True)
class Sample:
    """What was read. `incomplete` has the start of each trace in which a service's first span is missing."""

    searched: Searched
    requests: Sequence[TracedRequest] = ()
    counters: Sequence[Counter] = ()
    weights: Mapping[int, float] = field(default_factory=dict)
    incomplete: Sequence[int] = ()


class _Measured(NamedTuple):
    """A counter in the baseline and the window, with its requests that the window's traces have."""

    counter: Counter
    before: Count
    after: Count
    seen: list[TracedRequest]

    @property
    def has_risen(self) -> bool:
        before, after = self.before, self.after
        if not after.total or after.share <= _MIN_RISE * before.share:
            return False
        usual = before if before.total else Count(after.total, 0, after.seconds)
        return score_shares(usual.bad, usual.total, after.bad, after.total) >= MIN_SCORE

    @property
    def is_served(self) -> bool:
        """Whether at least half of the usual requests are counted."""
        return 2 * self.after.total * self.before.seconds >= self.before.total * self.after.seconds > 0

    @property
    def seen_bad(self) -> list[TracedRequest]:
        return list_bad(self.counter, self.seen)

    @property
    def is_sample(self) -> bool:
        return len(self.seen) < _MIN_COMPLETE * self.after.total


def limit_claims(report: Report, question: Question, sample: Sample, periods: Periods) -> Report:
    """Return a report without the causes that the sample cannot show, and without `likely` if it may be distorted."""
    lead_ms = max((counter.lead_ms for counter in sample.counters), default=0)
    unhealthy = [Window(part.start - lead_ms, part.end) for part in (*periods.left_out, report.window)]
    # Jaeger may have lost the healthy time, as its memory store does in a restart.
    baseline = report.baseline or Window(max(periods.since, report.window.start - _COUNTED_MS), report.window.start)
    healthy = subtract(baseline, unhealthy)
    measured = [
        _Measured(
            row, row.count(healthy), row.count([report.window]), list_counted(row, sample.requests, report.window)
        )
        for row in sample.counters
        if row.service in question.services or not question.services
    ]
    risen = [row for row in measured if row.has_risen]
    blind = list(_find_blindness(measured, question, sample))
    doubts = [*_find_unread(sample.searched), *(gap for row in risen for gap in _find_distortion(row, sample))]
    if report.causes:
        doubts += [*_find_small_sample(measured), *_find_silent_errors(report, sample), *_find_restarts(report)]
    causes = () if blind else tuple(cause for cause in report.causes if not _is_hole(cause, measured, sample))
    if doubts and not blind:
        causes = tuple(add_action(replace(cause, confidence="possible")) for cause in causes)
    gaps = [*blind, *(() if blind else doubts), *_find_arriving(report, sample)]
    if report.verdict == "unchanged":
        gaps += [Gap("cause", f"{row.counter.subject} rose, and the traces do not show why") for row in risen]
    if report.causes and not causes:
        gaps = gaps or [Gap("traces", "they have stopped, but Prometheus still counts requests")]
        timeline = tuple(event for event in report.timeline if event.kind != "error")
        symptoms = tuple(replace(symptom, unexplained=1) for symptom in report.symptoms)
        report = replace(report, affected=(), timeline=timeline, symptoms=symptoms)
    known = [gap for gap in report.missing if gap.signal not in {"logs", "CPU and memory"} and not _is_of_rate(gap)]
    return replace(
        report,
        verdict=decide(causes, gaps) if causes or report.verdict == "unchanged" else "unknown",
        causes=causes,
        symptoms=_choose_symptoms(report.symptoms, risen, question),
        impact=_choose_impact(report, measured),
        missing=(*gaps, *known, *_describe_sample(measured, sample), _NOT_READ),
    )


def _is_hole(cause: Cause, measured: Sequence[_Measured], sample: Sample) -> bool:
    """Whether a change of traffic may only be that of the traces that were read."""
    change = cause.changes[0]
    if change.signal != "traffic":
        return False
    if sample.searched.unread:
        return True
    has_fallen = change.unit == "per_second" and change.after < (change.before or 0)
    return has_fallen and any(row.is_served for row in measured if row.counter.service == cause.service)


def _is_of_rate(gap: Gap) -> bool:
    """Whether a gap gives the rate of the analysis' own sample, which is not that of all requests here."""
    return gap.signal == "traces" and "sample of" in gap.reason


def _find_blindness(measured: Sequence[_Measured], question: Question, sample: Sample) -> Iterator[Gap]:
    """Yield why the traces say nothing about what Prometheus counts."""
    busy = [row for row in measured if row.after.total >= MIN_REQUESTS]
    if busy and not any(row.seen for row in measured):
        counted = f"{busy[0].after.total:,.0f} requests of {busy[0].counter.service}"
        yield from _find_unread(sample.searched)
        yield Gap("traces", f"Prometheus counts {counted}, but none was read from Jaeger")
        return
    asked = [row for row in measured if row.has_risen and row.counter.measure == (question.symptom or "errors")]
    if asked and not any(row.seen_bad for row in asked) and any(row.is_sample for row in asked):
        first = asked[0]
        counted = f"{first.after.bad:,.0f} {first.counter.subject}"
        yield Gap("traces", f"Prometheus counts {counted}, but the sample of {len(first.seen):,} has none of them")
        yield from _find_unread(sample.searched)


def _find_unread(searched: Searched) -> Iterator[Gap]:
    if searched.unread:
        part = f"{searched.unread} of {searched.count} searches were not"
        if searched.unread == searched.count:
            part = "nothing was"
        yield Gap("Jaeger", f"{part} read: {searched.problem}")


def _find_distortion(row: _Measured, sample: Sample) -> Iterator[Gap]:
    """Yield a gap if the traces' share of bad requests is far from the counted one, even with their weights."""
    if not row.seen or (row.counter.measure == "latency" and row.counter.slow_ms is None):
        return
    bad, total = (sum(sample.weights.get(seen.trace, 1) for seen in rows) for rows in (row.seen_bad, row.seen))
    share = bad / total
    counted = row.after.share
    is_certain = score_shares(share * len(row.seen), len(row.seen), row.after.bad, row.after.total) >= MIN_SCORE
    if is_certain and not counted / _FAR < share < counted * _FAR:
        shares = f"{format_value(counted, 'ratio')} in Prometheus, but {format_value(share, 'ratio')} in the traces"
        yield Gap("traces", f"{row.counter.subject} are {shares}")


def _find_small_sample(measured: Sequence[_Measured]) -> Iterator[Gap]:
    """Yield a gap if a sample has too few of the counted bad requests to tell a caller's fault from a callee's."""
    risen = [row for row in measured if row.has_risen]
    if not measured or not all(row.is_sample for row in risen or measured):
        return
    if not risen:
        yield Gap("impact", "Prometheus counts no rise, so only a sample of traces shows one")
    elif (seen := max(len(row.seen_bad) for row in risen)) < _MIN_SEEN:
        yield Gap("traces", f"the sample shows the fault in only {count_of(seen, 'request')}")


def _find_silent_errors(report: Report, sample: Sample) -> Iterator[Gap]:
    """Yield a gap if most of a service's own failures have no text. Few drivers trace a connection that fails."""
    cause = report.causes[0]
    if cause.kind != "service" or cause.changes[0].signal != "errors":
        return
    during = (row for row in sample.requests if report.window.start <= row.at < report.window.end)
    texts = [row.has_text for row in during if row.service == cause.service and row.has_failed]
    if 2 * sum(texts) < len(texts):
        yield Gap("errors", f"the spans of {cause.service} do not say why it fails; read its logs")


def _find_restarts(report: Report) -> Iterator[Gap]:
    """Yield a gap if a caller of the cause was restarted when the fault began. Jaeger shows no changed settings."""
    cause = report.causes[0]
    for change in report.nearby_changes if cause.trigger is None else ():
        is_near = abs(change.at - report.window.start) <= _NEAR_MS
        if change.kind == "restart" and change.service in cause.path[:-1] and is_near:
            yield Gap("settings", f"{change.service} was restarted when the fault began, perhaps with other ones")


def _find_arriving(report: Report, sample: Sample) -> Iterator[Gap]:
    """Yield a gap if many more traces of the window are incomplete than of the time before it."""

    def measure(time: Window) -> float:
        incomplete = sum(time.start <= at < time.end for at in sample.incomplete)
        complete = len({row.trace for row in sample.requests if time.start <= row.at < time.end})
        return incomplete / max(incomplete, complete, 1)

    share = measure(report.window)
    if share > measure(Window(0, report.window.start)) + _MAX_INCOMPLETE:
        yield Gap("traces", f"{format_value(share, 'ratio')} lack spans, which have not ended or not arrived yet")


def _describe_sample(measured: Sequence[_Measured], sample: Sample) -> Iterator[Gap]:
    if sampled := next((row for row in measured if row.is_sample and row.seen), None):
        counted = f"{sampled.after.total:,.0f} requests of {sampled.counter.service}"
        yield Gap("traces", f"a sample of {len(sampled.seen):,} of the {counted}, weighted by Prometheus' counts")
    elif sample.searched.full:
        yield Gap("traces", f"a sample, since {sample.searched.full} of {sample.searched.count} searches were full")
    if not measured:
        yield _UNCOUNTED


def _choose_symptoms(traced: Sequence[Symptom], risen: Sequence[_Measured], question: Question) -> tuple[Symptom, ...]:
    """Return what Prometheus counts, and then what only the traces show; first what the alerts measure."""
    unexplained = {symptom.measure: symptom.unexplained for symptom in traced}
    subjects = {symptom.service for symptom in traced}
    symptoms = {}
    for counter, before, after, _ in sorted(risen, key=lambda row: row.counter.service in subjects):
        usual = before.share if before.total else None
        rest = unexplained.get(counter.measure, 1)
        symptoms[counter.measure] = Symptom(
            counter.measure, counter.subject, usual, after.share, "ratio", rest, service=counter.service
        )
    for symptom in traced:
        symptoms.setdefault(symptom.measure, replace(symptom, text=f"{symptom.text} in the sampled traces"))
    return tuple(sorted(symptoms.values(), key=lambda row: row.measure != (question.symptom or "errors")))


def _choose_impact(report: Report, measured: Sequence[_Measured]) -> tuple[Impact, ...]:
    """Return the requests that Prometheus counts, else those of the traces. Charts of slices would have holes."""
    counted = [
        Impact(counter.service, _to_requests(before) if before.total else None, _to_requests(after))
        for counter, before, after, _ in measured
        if counter.measure == "errors"
    ]
    order = [row.service for row in report.impact]
    counted.sort(key=lambda row: order.index(row.service) if row.service in order else len(order))
    return tuple(counted or (replace(row, charts=()) for row in report.impact))


def _to_requests(count: Count) -> Requests:
    return Requests(round(count.total), round(count.bad), count.total / count.seconds, None)
