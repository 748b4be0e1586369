"""Checks of objectives, periods and names of SLOs."""

from collections.abc import Iterator, Mapping

from sightline_core.diagnostics import Related
from sightline_core.durations import format_duration
from sightline_core.rules import Finding, rule
from sightline_slo.model import Backend, Slo
from sightline_slo.windows import DATADOG, catalogues

MAX_DECIMALS = 3


def is_percentage(objective: float) -> bool:
    """Whether an objective is possible. Up to 1 it is a ratio, as other tools write it."""
    return 1 < objective < 100


@rule(
    "SLO010",
    "invalid objective",
    "The objective is a percentage above 1 and below 100, with at most three decimals. With 100 there is no "
    "error budget.",
    fix="Use a value such as 99.9.",
)
def check_objective_range(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Report objectives outside of (1, 100), and those with more decimals than Datadog supports."""
    if slo.objective == 100:
        yield Finding(
            "an objective of 100 has no error budget",
            slo.places.objective,
            "a single error breaches the SLO",
            "use a value below 100; Datadog supports up to 99.999",
        )
    elif 0 < slo.objective <= 1:
        meant = f"{round(100 * slo.objective, 10):.10g}"
        yield Finding(
            f"the objective is only {slo.objective!r}%",
            slo.places.objective,
            f"a percentage, not a ratio; did you mean {meant}?",
            f"write {meant}" if slo.objective < 1 else "write 99.9; with 100 there is no error budget",
        )
    elif not is_percentage(slo.objective):
        what = f"invalid objective {slo.objective:g}%"
        fix = "write 99.9"
        if 100 < slo.objective < 100 * 100:
            fix = f"write {slo.objective / 100:.10g}, or {slo.objective / 10_000:.10g} as the `target` of OpenSLO"
        yield Finding(what, slo.places.objective, "percent of good events", fix)
    elif Backend.DATADOG in slo.sli and round(slo.objective, MAX_DECIMALS) != slo.objective:
        yield Finding(
            f"the objective {slo.objective!r}% has more than {MAX_DECIMALS} decimals",
            slo.places.objective,
            "not supported by Datadog",
            f"write {min(round(slo.objective, MAX_DECIMALS), 99.999)!r}",
        )


@rule(
    "SLO011",
    "period not supported by Datadog",
    "Datadog supports SLOs for 7, 30 and 90 days only.",
    fix="Use `30d` for a month; it is the default.",
)
def check_period_supported(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Report unsupported periods of SLOs that only have Datadog queries."""
    known = [format_duration(period_s) for period_s in sorted(catalogues()[DATADOG])]
    if set(slo.sli) == {Backend.DATADOG} and slo.period not in known:
        help_text = "use 30d, the nearest to a month" if slo.period == "28d" else ""
        yield Finding(
            f"Datadog does not support the period `{slo.period}`",
            slo.places.period,
            f"use one of {', '.join(known)}",
            help_text or f"use one of {', '.join(known)}",
        )


@rule(
    "SLO013",
    "duplicate SLO",
    "Two SLOs of the same service have the same name. They would overwrite each other in Datadog.",
    fix="Rename one of them.",
)
def check_duplicate_key(slo: Slo, firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Report each SLO whose key another SLO already has."""
    first = firsts[slo.key]
    if first is not slo:
        yield Finding(
            f"duplicate SLO `{slo.key}`",
            slo.places.name,
            "again here",
            "rename one of them",
            related=(Related(first.places.name, "first here"),),
        )


@rule(
    "SLO027",
    "no alert windows for a period",
    "There are default alert windows for 7, 28, 30 and 90 days only. For this period the SLO would have no alerts.",
    fix="Use one of these periods, or add `windows:`.",
)
def check_windows_known(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Report SLOs without alert windows, unless SLO011 has reported the period."""
    if slo.windows or set(slo.sli) == {Backend.DATADOG} or not any(alert.enabled for alert in slo.alerts.values()):
        return
    yield Finding(
        f"no alert windows for the period {slo.period}",
        slo.places.period,
        "no default for this period",
        "add `windows:`, or disable both alerts",
    )
