"""Answers one question from a comparison: which changes concern its requests, and what share each explains."""

from collections.abc import Collection
from dataclasses import replace

from sightline_investigation.model import Change, Question, Symptom
from sightline_investigation.ranking import MIN_SCORE, Division, Share, find_paths, is_silent_without_stall, rank
from sightline_investigation.spans.comparison import Comparison, Explanation
from sightline_investigation.spans.facts import Origin
from sightline_investigation.spans.findings import SUPPORTING_SCORE, score_rates
from sightline_investigation.spans.precedence import Evidence, normalize_route
from sightline_investigation.spans.symptoms import Rise, find_rises

_USUAL_TRAFFIC = (0.6, 2)
"""Outside of these multiples of its usual requests, a service's callers may be the cause."""
_OTHER_SYMPTOM = {"errors": {"self_time", "latency", "network"}, "latency": {"errors", "logs"}, "": set()}


def explain(comparison: Comparison, question: Question) -> Explanation:
    """Divide the symptoms of a question, and rank the causes."""
    if question not in comparison.explanations:
        comparison.explanations[question] = _explain(comparison, question)
    return comparison.explanations[question]


def _explain(comparison: Comparison, question: Question) -> Explanation:
    origins = comparison.attribution.origins
    strong = {part for part in origins if comparison.attribution.facts.parts[part].change.score >= MIN_SCORE}
    rises = find_rises(comparison.sample, question, strong, changed=comparison.has_baseline)
    shares, findings = [], []
    for rise in rises:
        for part in sorted(rise.fractions.keys() & origins.keys()):
            origin = _follow_answer(comparison, origins[part])
            findings.append(origin.finding)
            own = comparison.attribution.facts.parts[part]
            score = max(origin.finding.change.score, own.change.score)
            certain = origin.certain and comparison.has_baseline and own.is_clear
            change = replace(origin.finding.change, score=round(score, 3))
            shares.append(Share(change, rise.symptom.measure, rise.fractions[part], certain, origin.trigger))
    changes = _select_changes(comparison, question, {share.change.service for share in shares})
    served = {service for service, during in comparison.totals if not during}
    requests = {
        name: (comparison.count_requests(name, during=False), comparison.count_requests(name)) for name in served
    }
    symptoms = tuple(_count_exactly(comparison, rise) for rise in rises)
    is_silent = is_silent_without_stall(question.services, comparison.periods.silent, requests)
    division = Division(symptoms, tuple(shares), is_silent, comparison.periods.earlier)
    changed = {item.change.service for item in comparison.evidence if item.change.score >= MIN_SCORE}
    elsewhere = sorted(changed - {change.service for change in changes})
    ranking = rank(changes, comparison.calls, question, division, comparison.changed)
    return Explanation(ranking, findings, elsewhere)


def _count_exactly(comparison: Comparison, rise: Rise) -> Symptom:
    """Return a symptom with the figures of all spans instead of the sample's, as the impact has them."""
    symptom = rise.symptom
    after = comparison.count_requests(symptom.service)
    if not rise.is_total or not after.count:
        return symptom
    before = comparison.count_requests(symptom.service, during=False)
    if symptom.measure == "latency":
        return replace(symptom, before=before.latency_ms, after=after.latency_ms or 0)
    usual = before.errors / before.count if before.count else None
    return replace(symptom, before=usual, after=after.errors / after.count)


def _follow_answer(comparison: Comparison, origin: Origin) -> Origin:
    """Return the callee that behaves differently just before a service fails, as with an empty result."""
    part = origin.finding.part
    if part is None or part.kind != "failure" or part.callee or origin.trigger:
        return origin
    if origin.finding.change.service != part.service:  # its errors have named their source
        return origin
    suspects = {
        name for item in comparison.evidence if item.finding == origin.finding for name in item.change.suffers_from
    }
    suspects &= find_paths(comparison.calls, [part.service]).keys()
    for item in comparison.evidence:
        change = item.change
        # A release changes logs and calls anyway, so only a bad answer of it counts.
        is_harmful = item.finding.title or change.service not in comparison.changed
        if change.service in suspects and change.score >= MIN_SCORE and is_harmful and not change.suffers_from:
            return Origin(item.finding, certain=False)
    return origin


def _select_changes(comparison: Comparison, question: Question, owners: Collection[str]) -> list[Change]:
    """Return the changes that concern the requests in question; those of another kind or route count less.

    They are in the `owners` of shares, in the services that the requests reach, and in what these suffer from. A change
    of their traffic can come from any service that is connected with them.
    """
    listed = comparison.evidence
    routes = {(service, normalize_route(question.route)) for service in question.services if question.route}
    on_route = any(routes & evidence.routes for evidence in listed)
    affected = {(service, normalize_route(route)) for service, route in comparison.periods.routes}
    changes = []
    for evidence in listed:
        change, score = evidence.change, evidence.change.score
        if evidence.finding.step and affected and not _is_on_path(evidence, affected, comparison):
            score = min(score, SUPPORTING_SCORE)
        elif on_route and evidence.routes and not routes & evidence.routes:
            score = min(score, MIN_SCORE)
        elif change.signal in _OTHER_SYMPTOM[question.symptom]:
            score = min(score, (score + MIN_SCORE) / 2)
        changes.append(replace(change, score=score))
    calls = {*comparison.calls, *((change.service, other) for change in changes for other in change.suffers_from)}
    if any(_has_other_traffic(comparison, service) for service in question.services):
        calls |= {(callee, caller) for caller, callee in calls}
    related = {*find_paths(calls, question.services), *owners}
    if not question.services:
        # Nobody waits for a job that begins in the window.
        known = {service for service, during in comparison.totals if not during}
        new = {service for service, _ in comparison.totals if known} - find_paths(calls, known).keys()
        related |= {change.service for change in changes} - new
    return [change for change in changes if change.service in related]


def _is_on_path(evidence: Evidence, affected: set[tuple[str, str]], comparison: Comparison) -> bool:
    """Return whether a changed step is in the traces of the affected routes. An untraced line has only a service."""
    if evidence.routes:
        return bool(affected & evidence.routes)
    return evidence.change.service in find_paths(comparison.calls, {service for service, _ in affected})


def _has_other_traffic(comparison: Comparison, service: str) -> bool:
    before, after = comparison.count_requests(service, during=False), comparison.count_requests(service)
    if not before.count or _USUAL_TRAFFIC[0] < after.per_second / before.per_second < _USUAL_TRAFFIC[1]:
        return False
    seconds = comparison.coverage[False].seconds, comparison.window_s
    return score_rates(before.count, seconds[0], after.count, seconds[1]) >= SUPPORTING_SCORE
