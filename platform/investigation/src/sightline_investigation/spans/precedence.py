"""Decides which changes follow from others: within a trace, what went wrong first explains the rest."""

import json
import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sightline_investigation.model import Change
from sightline_investigation.ranking import MIN_SCORE, find_paths
from sightline_investigation.spans.findings import SUPPORTING_SCORE, Finding

if TYPE_CHECKING:
    from sightline_investigation.spans.duckdb_tables import Database

_MIN_OVERLAP = 0.6
"""The share of a change's traces that another must have, to explain it. The rest allows for lost spans and outliers."""
_MAX_FINDINGS = 40
"""Each takes two queries, and every pair is compared."""
_PER_SIGNAL = 3
"""Further changes of one service and signal repeat the first in other operations."""
_MIN_CAUSE_SCORE = 0.5
"""Of the effect's score: without common traces, a much weaker change is no explanation."""
_MIN_MIXED = 0.05
"""A step that this share of requests has, and this share lacks, depends on the kind of request."""


@dataclass(frozen=True, slots=True)
class Evidence:
    """A finding with its bad spans in the window, in order of time, and when each of their traces went wrong.

    `routes` has the service and the route of each request in those traces, `services` those in most of them.
    """

    finding: Finding
    change: Change
    spans: Sequence[int]
    traces: Mapping[int, int | None]
    routes: frozenset[tuple[str, str]]
    services: frozenset[str]


def weigh(sample: Database, findings: Iterable[Finding], calls: Collection[tuple[str, str]]) -> list[Evidence]:
    """Return the strongest findings, with `suffers_from`. One that explains a stronger one takes its score."""
    counts: Counter[tuple[str, str]] = Counter()
    listed: list[Evidence] = []
    for finding in sorted(findings, key=lambda item: (-item.change.score, item.change.service, item.change.text)):
        change = finding.change
        counts[change.service, change.signal] += 1
        has_room = len(listed) < _MAX_FINDINGS or not finding.observations
        if change.score >= SUPPORTING_SCORE and counts[change.service, change.signal] <= _PER_SIGNAL and has_room:
            listed.append(read_evidence(sample, finding))
    scores = [evidence.change.score for evidence in listed]
    blamed = [set(evidence.change.suffers_from) for evidence in listed]
    for effect, services in zip(listed, blamed, strict=True):
        above = find_paths(((callee, caller) for caller, callee in calls), [effect.change.service])
        for number, cause in enumerate(listed):
            if cause.change.service == effect.change.service:
                continue
            if _precedes(cause, effect):
                services.add(cause.change.service)
                scores[number] = max(scores[number], effect.change.score)
            elif cause.change.service in above and _changes_mix(cause, effect):
                services.add(cause.change.service)
    return [
        replace(evidence, change=replace(evidence.change, score=round(score, 3), suffers_from=tuple(sorted(services))))
        for evidence, score, services in zip(listed, scores, blamed, strict=True)
    ]


def read_evidence(sample: Database, finding: Finding) -> Evidence:
    """Return a finding with its bad spans."""
    rows = []
    if finding.observations:
        rows = sample.rows(
            # A request that outlasts its caller's timeout had gone wrong by then.
            "SELECT o.id, s.trace, CASE WHEN at_ns IS NOT NULL THEN least(at_ns, c.start_ns + c.duration_ns - 1) END "
            f"FROM ({finding.observations}) o JOIN spans s ON s.id = o.id JOIN requests r ON r.id = s.request "
            "LEFT JOIN spans c ON c.id = r.parent AND NOT r.queued WHERE bad AND s.during IS NOT false ORDER BY o.id",
            **finding.parameters,
        )
    traces = {trace: at for _, trace, at in reversed(rows)}
    requests = sample.rows(
        "SELECT service, list(DISTINCT operation), count(DISTINCT trace) FROM requests "
        """WHERE trace IN (SELECT unnest(from_json($traces, '["UBIGINT"]'))) GROUP BY service""",
        traces=json.dumps(list(traces)),
    )
    routes = frozenset((service, normalize_route(name)) for service, names, _ in requests for name in names)
    services = frozenset(service for service, _, count in requests if 2 * count >= len(traces))
    return Evidence(finding, finding.change, [row[0] for row in rows], traces, routes, services)


def normalize_route(text: str) -> str:
    """Return the path of a route or a resource, with the parameters of all frameworks written alike."""
    return re.sub(r"<[^<>]*>|\{[^{}]*\}|:\w+", ":", text.rpartition(" ")[2].lower())


def _precedes(cause: Evidence, effect: Evidence) -> bool:
    """Return whether most traces of the effect had gone wrong before, by the cause."""
    earlier = sum(
        at is not None and (first := cause.traces.get(trace)) is not None and first < at
        for trace, at in effect.traces.items()
    )
    # What a caller does about unanswered calls, such as a retry, comes before its last one.
    return bool(earlier) and earlier >= _MIN_OVERLAP * len(effect.traces) and effect.change.signal != "no_answer"


def _changes_mix(cause: Evidence, effect: Evidence) -> bool:
    """Return whether a caller that skips calls in other traces has only changed the mix of a callee's requests."""
    change = effect.change
    was_mixed = change.unit == "per_request" or _MIN_MIXED < (change.before or 0) < 1 - _MIN_MIXED
    return (
        cause.change.signal in {"calls", "errors"}
        and cause.change.score >= max(MIN_SCORE, change.score * _MIN_CAUSE_SCORE)
        and change.signal in {"calls", "logs"}
        and was_mixed
        and not effect.finding.title
        and len(cause.traces.keys() - effect.traces.keys()) >= len(effect.traces)
    )
