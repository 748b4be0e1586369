"""The answer of a report as one sentence or two."""

from collections.abc import Sequence

from sightline_core.lookup_indexes import group_by
from sightline_core.quantities import count_of, join_names
from sightline_slo.canary.model import RESTARTS, Report, Signal, SloResult, Verdict
from sightline_slo.canary.rollout import name_version
from sightline_slo.explanation.model import format_percent


def summarize(report: Report) -> str:
    """Return the summary of a report on a rollout."""
    subject = f"Version {report.version} of {report.service}"
    stable = name_version(report.stable_versions[0])
    slos = group_by(report.slos, lambda result: result.verdict)
    signals = [signal for signal in report.signals if signal.verdict is report.verdict]
    findings = [signal.reason for signal in signals]
    skipped = len(slos.get(Verdict.NOT_JUDGED, ()))
    rest = f"; {skipped} more could not be judged" if skipped else ""
    if report.verdict is Verdict.WORSE and report.verdict in slos:
        return f"{subject} is worse than {stable}: it has {_name_increases(slos[report.verdict])}."
    if report.verdict is Verdict.WORSE:
        return f"{subject} is worse than {stable}: {'; '.join(findings)}.{_name_exception(signals)}"
    if report.verdict is Verdict.NO_WORSE:
        return f"{subject} is within the tolerance of {stable} in {count_of(len(slos[report.verdict]), 'SLO')}{rest}."
    if report.verdict is Verdict.NO_HARM_FOUND:
        margins = [
            f"{format_percent(slo.ruled_out)} more {slo.counted} in {slo.key}" for slo in report.slos if slo.ruled_out
        ]
        weaker = f"This is weaker than a pass: compared with {stable}, it only rules out {' and '.join(margins)}"
        return f"{subject} may go on, because the time is over and no harm was found. {weaker}{rest}."
    open_slos = slos.get(Verdict.TOO_LITTLE_DATA, () if findings else report.slos)
    reasons = "; ".join([*findings, *_explain_wait(open_slos, stable)])
    return f"{subject} cannot be judged yet: {reasons}.{_name_exception(signals)}"


def _name_increases(results: Sequence[SloResult]) -> str:
    """Return what the version has more of, and in which SLOs."""
    kinds = group_by(results, lambda result: result.counted)
    return ", and ".join(f"more {name} in {join_names([slo.key for slo in own])}" for name, own in kinds.items())


def _name_exception(signals: Sequence[Signal]) -> str:
    """Return how to let a release pass that is meant to do what the signals have found. None is meant to restart."""
    options = [f"--ignore {signal.name}" for signal in signals if signal.name != RESTARTS]
    return f" If that is intended, add {' '.join(options)}." if options else ""


def _explain_wait(results: Sequence[SloResult], stable: str) -> list[str]:
    """Return what the SLO that is furthest from a pass still lacks."""
    if not results:
        return []
    furthest = max(results, key=lambda slo: (bool(slo.reason), slo.requests_needed or 0))
    reasons = [furthest.reason] if furthest.reason else []
    if furthest.new.total:
        counts = f"{furthest.new.bad:,.0f} of {furthest.new.total:,.0f}"
        reasons.append(f"{furthest.key} counts {counts} as {furthest.counted}")
    if needed := max(result.requests_needed or 0 for result in results):
        reasons.append(f"to pass, it needs about {needed:,} more requests that are as good as those of {stable}")
    return reasons
