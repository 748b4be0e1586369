"""Measures the failures and latency of the requests in question, and divides their rise among the parts."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from sightline_investigation.model import Measure, Question, Symptom
from sightline_investigation.ranking import MIN_SCORE, MIN_SHARE
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.errors import MIN_FAILURES
from sightline_investigation.spans.findings import Part, score_shares
from sightline_investigation.spans.parts import IS_UNNAMED, measure_rise
from sightline_investigation.spans.precedence import normalize_route
from sightline_investigation.spans.sample import MAX_DEPTH

_MIN_RISE = 0.5
"""Without an alert, failures or a route's mean latency must rise by this share. Load and neighbours cause less."""
_MIN_CERTAIN_RISE = 0.1
"""A smaller rise counts if an alert says that it matters, or a strong change shows where it comes from."""
_MIN_TAIL_FACTOR = 2
"""A few requests are a symptom if they add this multiple of the usual duration, whatever the mean does."""
_MIN_OF_WORST = 0.2
"""Retries multiply the failures of a callee, so a caller with this share of them may have them all."""
_MIN_TAIL = 10
"""The fewest requests by which a percentile is divided."""
_ASKED = f"""
CREATE OR REPLACE TABLE asked AS
WITH forwarded AS (
    SELECT request AS id, arg_min(called, id) AS called FROM spans WHERE {IS_UNNAMED} AND called IS NOT NULL
    GROUP BY ALL),
chosen AS (
    SELECT id, service, coalesce(nullif(concat_ws(' ', operation, called), ''), '?') AS route
    FROM requests LEFT JOIN forwarded USING (id)
    WHERE if($everything, parent IS NULL, list_contains($services, service) AND calling IS DISTINCT FROM service)
    UNION ALL SELECT id, alias, resource FROM spans WHERE list_contains($services, alias)
    -- A service that does not answer has no span of the request.
    UNION ALL SELECT id, peer, '' FROM spans WHERE error AND called IS NULL AND list_contains($services, peer))
SELECT id, c.service, route, trace, during, weight, error, duration_ns / {MS} AS ms
FROM chosen c JOIN spans USING (id) WHERE during IS NOT NULL AND (len($routes) = 1 OR list_contains($routes, route))
-- A job that begins in the window has no users that could miss it.
QUALIFY NOT $everything OR kind = 'server'
    OR bool_or(NOT during) OVER (PARTITION BY c.service) OR NOT bool_or(NOT during) OVER ();

CREATE OR REPLACE TABLE routes AS
SELECT service, route, coalesce(sum(weight) FILTER (NOT during), 0) AS before,
    coalesce(sum(weight) FILTER (during), 0) AS after, weighted_avg(if(during, NULL, ms), weight) AS usual_ms,
    -- Baseline requests count by this factor, so that another mix of routes is no symptom.
    if(route = '', sum(after) OVER () / nullif(sum(before) OVER (), 0), after / nullif(before, 0)) AS scale
FROM asked GROUP BY service, route
"""
_FAILED = """
WITH RECURSIVE chain AS (
    SELECT id, during, if(during, weight, -weight * coalesce(scale, 0) * $changed) AS amount
    FROM asked JOIN routes USING (service, route) WHERE error
    UNION ALL SELECT last.id, during, amount FROM chain JOIN last_failed last ON last.request = chain.id)
SELECT w.service, callee, sum(amount) FROM chain c JOIN origins USING (id) JOIN work w USING (id) GROUP BY ALL
"""
_FAILURE_TOTALS = """
SELECT coalesce(sum(weight * scale) FILTER (error AND NOT during), 0),
    coalesce(sum(weight) FILTER (error AND during), 0),
    coalesce(sum(weight) FILTER (NOT during), 0), coalesce(sum(weight) FILTER (during), 0), count_if(error AND during)
FROM asked JOIN routes USING (service, route)
"""
_SUBJECTS = """
WITH callers AS (SELECT service, list(DISTINCT calling) AS callers FROM requests GROUP BY ALL)
SELECT service, coalesce(any_value(callers), []), coalesce(sum(weight * error::INT) FILTER (during), 0)
        - coalesce(sum(weight * scale * error::INT) FILTER (NOT during), 0) * $changed,
    coalesce(sum(weight * (ms - coalesce(usual_ms, if($changed, ms, 0)))) FILTER (during AND route <> ''), 0),
    weighted_avg(if(during, NULL, error::INT), weight), weighted_avg(if(during, error::INT, NULL), weight),
    bool_or(route = '')
FROM asked JOIN routes USING (service, route) LEFT JOIN callers USING (service) GROUP BY service ORDER BY service
"""
_DURATIONS = """
SELECT service, coalesce(list(ms) FILTER (NOT during), []), coalesce(list(usual_ms) FILTER (NOT during), []),
    list(ms ORDER BY id) FILTER (during), list(coalesce(usual_ms, 0)) FILTER (during),
    list(weight ORDER BY id) FILTER (during),
    coalesce(list(weight) FILTER (NOT during), [])
FROM asked JOIN routes USING (service, route)
WHERE route <> '' AND after > 0 AND (usual_ms IS NOT NULL OR NOT $changed) GROUP BY service, route
ORDER BY service, route
"""
_SPENT = f"""
WITH RECURSIVE reached AS (
    SELECT id, weight AS reach, 0 AS depth FROM asked JOIN routes USING (service, route)
    WHERE during AND ms >= $slow_ms AND route <> '' AND (usual_ms IS NOT NULL OR NOT $changed)
    UNION ALL SELECT w.id, reach * critical, depth + 1 FROM reached r JOIN work w ON w.parent = r.id
    WHERE critical > 0 AND depth < {MAX_DEPTH})
SELECT service, callee, sum(reach * extra_ms), sum(reach * repeated_ms) FROM reached JOIN work USING (id) GROUP BY ALL
"""


class _Subject(NamedTuple):
    """A service in question: its additional failures and time, and its shares of failures in baseline and window."""

    service: str
    callers: list[str | None]
    failures: float
    time_ms: float
    before: float | None
    after: float
    has_unanswered: bool


class _Durations(NamedTuple):
    """The milliseconds of requests, each with the mean of its route in the baseline."""

    before: NDArray[np.float64]
    usual_before: NDArray[np.float64]
    after: NDArray[np.float64]
    usual_after: NDArray[np.float64]
    weights: NDArray[np.float64]
    weights_before: NDArray[np.float64]


@dataclass(frozen=True, slots=True)
class Rise:
    """A symptom, with the fraction of it that each part has. `is_total` if it is of all its service's requests."""

    symptom: Symptom
    fractions: Mapping[Part, float]
    is_total: bool = False


def find_rises(sample: Database, question: Question, strong: Collection[Part], *, changed: bool = True) -> list[Rise]:
    """Fill the table `asked`, and return the measures that rose: that of the alerts first, else failures.

    Args:
        sample: the database.
        question: without services, it is about the requests with which traces begin.
        strong: the parts whose own change is beyond doubt. They show a symptom that the noise of the others hides.
        changed: if false, all failures count as additional ones, and so does all time without a baseline.
    """
    operations = sample.rows("SELECT DISTINCT operation FROM requests") if question.route else []
    routes = [name for (name,) in operations if normalize_route(name) == normalize_route(question.route)]
    sample.run(_ASKED, everything=not question.services, services=[*question.services, ""], routes=[*routes, ""])
    subjects = [_Subject(*row) for row in sample.rows(_SUBJECTS, changed=int(changed))]
    if not subjects:
        return []
    failing = _choose_subject(subjects, [subject.failures for subject in subjects])
    slow = _choose_subject(subjects, [subject.time_ms for subject in subjects])
    found = {
        "errors": _divide_failures(sample, question, strong, failing, changed=changed),
        "latency": _divide_time(sample, question, strong, slow.service, changed=changed),
    }
    rises = [rise for name in sorted(found, key=lambda name: name != question.symptom) if (rise := found[name])]
    if not routes:
        return rises
    return [Rise(replace(row.symptom, text=f"{row.symptom.text} {question.route}"), row.fractions) for row in rises]


def _choose_subject(subjects: Sequence[_Subject], added: Sequence[float]) -> _Subject:
    """Return the service whose figures are the impact: of those that got much worse, the one nearest to users."""
    ordered = sorted(zip(added, subjects, strict=True), key=lambda pair: -pair[0])
    worse = [subject for amount, subject in ordered if amount >= _MIN_OF_WORST * ordered[0][0]] or [ordered[0][1]]
    names = {subject.service for subject in worse}
    return next((subject for subject in worse if names.isdisjoint(set(subject.callers) - {subject.service})), worse[0])


def _get_min_rise(question: Question, measure: Measure) -> float:
    return _MIN_CERTAIN_RISE if question.symptom == measure else _MIN_RISE


def _divide_failures(
    sample: Database, question: Question, strong: Collection[Part], subject: _Subject, *, changed: bool
) -> Rise | None:
    ((usual, failed, before, after, seen),) = sample.rows(_FAILURE_TOTALS)
    expected = usual if changed else 0
    if failed <= expected or (changed and seen < MIN_FAILURES):
        return None
    amounts = {Part("failure", *row[:2]): row[2] for row in sample.rows(_FAILED, changed=int(changed))}
    fractions = _divide(amounts, failed - expected)
    # Failed traces are sampled more often than others, so the evidence is that of the ones seen.
    counts = (count * seen / failed for count in (expected / after * before, before, failed, after))
    is_certain = not before or not changed or score_shares(*counts) >= MIN_SCORE
    is_certain |= any(fractions.get(part, 0) >= MIN_SHARE and amounts[part] >= MIN_FAILURES for part in strong)
    if not is_certain or failed - expected < _get_min_rise(question, "errors") * min(expected, after - expected):
        return None
    text = f"failed requests of {subject.service}"
    symptom = Symptom("errors", text, subject.before, subject.after, "ratio", service=subject.service)
    return Rise(symptom, fractions, is_total=not subject.has_unanswered)


def _divide_time(
    sample: Database, question: Question, strong: Collection[Part], subject: str, *, changed: bool
) -> Rise | None:
    rows = sample.rows(_DURATIONS, changed=changed)
    routes = [_Durations(*map(np.array, row[1:])) for row in rows]
    if not routes or (not changed and question.symptom != "latency"):
        return None
    whole = _Durations(*map(np.concatenate, zip(*routes, strict=True)))
    slow_ms = 0.0
    if question.percentile or question.slow_ms:
        level = question.slow_ms or _find_percentile(whole.after, whole.weights, question.percentile or 0)
        slow_ms = float(min(level, np.sort(whole.after)[-_MIN_TAIL:][0]))
    amounts: dict[Part, float] = {}
    for service, callee, extra, repeated in sample.rows(_SPENT, slow_ms=slow_ms, changed=changed):
        amounts[Part("time", service, callee)] = extra
        amounts[Part("repeats", service, callee)] = repeated
    added = float(((whole.after - whole.usual_after) * whole.weights)[whole.after >= slow_ms].sum())
    shown = sum(max(amounts.get(part, 0), 0) for part in strong)
    rose = shown >= _MIN_CERTAIN_RISE * float((whole.usual_after * whole.weights).sum())
    rose = rose or any(_is_slower(durations, _get_min_rise(question, "latency")) for durations in (whole, *routes))
    if added <= 0 or not rose:
        return None
    if all(row[0] != subject for row in rows):
        subject = rows[0][0]
    own = [durations for row, durations in zip(rows, routes, strict=True) if row[0] == subject]
    symptom = _measure_latency(subject, _Durations(*map(np.concatenate, zip(*own, strict=True))), question.percentile)
    return Rise(symptom, _divide(amounts, added), is_total=not question.percentile)


def _measure_latency(service: str, durations: _Durations, percentile: float | None) -> Symptom:
    name = "mean"
    after = float(np.average(durations.after, weights=durations.weights))
    before = float(np.average(durations.before, weights=durations.weights_before)) if durations.before.size else None
    if percentile and durations.before.size:
        name = f"p{percentile * 100:g}"
        before = _find_percentile(durations.before, durations.weights_before, percentile)
        after = _find_percentile(durations.after, durations.weights, percentile)
    return Symptom("latency", f"{name} latency of {service}", before, after, "ms", service=service)


def _find_percentile(values: NDArray[np.float64], weights: NDArray[np.float64], percentile: float) -> float:
    order = values.argsort()
    cumulative = weights[order].cumsum()
    return float(values[order][np.searchsorted(cumulative, percentile * cumulative[-1])])


def _is_slower(durations: _Durations, min_rise: float) -> bool:
    added, usual_ms = durations.after - durations.usual_after, durations.usual_after.mean()
    rise = measure_rise(durations.before - durations.usual_before, added)
    is_large = added.mean() >= min_rise * usual_ms or rise.slow_ms >= _MIN_TAIL_FACTOR * usual_ms
    return bool(is_large) and rise.score >= MIN_SCORE


def _divide(amounts: Mapping[Part, float], total: float) -> dict[Part, float]:
    """Return the parts that grew. If others shrank, as when failing requests skip steps, the fractions exceed 1."""
    return {part: amount / total for part, amount in amounts.items() if amount > 0}
