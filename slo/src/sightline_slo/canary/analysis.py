"""One look at a release: reads the SLOs of its service, judges each, and adds the evidence."""

from collections.abc import Sequence

from sightline_core.errors import SightlineError
from sightline_core.lookup_indexes import group_by
from sightline_core.quantities import join_names
from sightline_core.suggestions import did_you_mean, suggestion
from sightline_datadog.names import normalize_tag_value
from sightline_slo.canary.duration_reading import read_duration_signal
from sightline_slo.canary.evidence import add_evidence
from sightline_slo.canary.indicators import Indicator
from sightline_slo.canary.model import HOUR_S, Question, Report
from sightline_slo.canary.release import read_release
from sightline_slo.canary.verdict import add_signal, decide, make_undecided

MAX_AGE_S = 23 * HOUR_S
"""Of a rollout, so that it and the hour before it have a point for each minute."""


def select_indicators(indicators: Sequence[Indicator], question: Question) -> list[Indicator]:
    """Return the SLOs of the service that the question asks for.

    Raises:
        SightlineError: the service is misspelt, a named SLO is unknown, or they belong to several environments.
    """
    service = normalize_tag_value(question.service)
    own = [indicator for indicator in indicators if service in map(normalize_tag_value, indicator.services)]
    services = sorted({name for indicator in indicators for name in indicator.services})
    if not own and (near := did_you_mean(question.service, services)):
        raise SightlineError(f"no SLO has the service `{question.service}`", help=f"did you mean `{near}`?")
    by_key = group_by(own, lambda indicator: indicator.key)
    for key in question.slos:
        if key not in by_key:
            fix = suggestion(key, by_key, f"use one of: {join_names(sorted(by_key)) or 'none'}")
            raise SightlineError(f"{question.service} has no SLO `{key}`", where="--slo", help=fix)
    chosen = [indicator for indicator in own if not question.slos or indicator.key in question.slos]
    places = sorted({indicator.place for indicator in chosen} - {""})
    if len(places) > 1:
        message = f"{question.service} has SLOs in several places"
        raise SightlineError(message, why=f"in {join_names(places)}", help="choose one with --env or --project")
    return sorted(chosen, key=lambda indicator: indicator.key)


def analyse(indicators: Sequence[Indicator], question: Question, now: int, *, is_last: bool) -> Report:
    """Return the verdict by some SLOs. Traces and durations are only read for a decision, or at the last look.

    Raises:
        SightlineError: a source failed.
    """
    if not indicators:
        why = f"no SLO of {question.service} was found; push its SLOs, or check --env and --project"
        return make_undecided(question, why, (), is_final=True)
    release = read_release(indicators, question, now)
    report, rollout = decide(release, question, is_last=is_last)
    if rollout and (is_last or report.is_final):
        report = add_signal(report, read_duration_signal(release.slos, rollout, question, now))
        return add_evidence(report, release, rollout, question)
    return report
