"""Reads what helps to understand a verdict, and does not change it: an example trace."""

from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_slo.canary.indicators import Range
from sightline_slo.canary.model import Question, Report, Verdict

if TYPE_CHECKING:
    from sightline_slo.canary.release import Release
    from sightline_slo.canary.rollout import Rollout


def add_evidence(report: Report, release: Release, rollout: Rollout, question: Question) -> Report:
    """Return a report with its evidence, and with notes on what could not be read."""
    results = list(report.slos)
    notes = list(report.notes)
    times = Range(rollout.start, rollout.end, 1)
    for number, (result, slo) in enumerate(zip(report.slos, release.slos, strict=False)):
        if result.new.bad and result.verdict is not Verdict.NO_WORSE:
            endpoint = result.endpoint.name if result.endpoint else ""
            try:
                trace = slo.indicator.source.find_trace(slo.indicator, question, times, endpoint)
                results[number] = replace(result, trace=trace)
            except SightlineError as error:
                notes.append(f"No example trace was read: {error.why or error.message}")
    return replace(report, slos=tuple(results), notes=tuple(dict.fromkeys(notes)))
