"""Sloth's rules for an SLO: error ratios, metadata and two alerts."""

from functools import lru_cache

from sightline_slo.sloth import templates
from sightline_slo.sloth.go import formats
from sightline_slo.sloth.model import (
    ID,
    INFO_METRIC,
    NAME,
    SERVICE,
    SLI_METRIC,
    WINDOW,
    AlertMeta,
    Info,
    Pair,
    Rule,
    Slo,
    SlothError,
    Windows,
)

_DAY_MS = 86_400_000


def identity(slo: Slo) -> dict[str, str]:
    """Return the labels that identify an SLO."""
    return {ID: slo.id, NAME: slo.name, SERVICE: slo.service}


@lru_cache(maxsize=64)
def _matchers(key: str, name: str, service: str) -> str:
    return f"{{{ID}={formats.quote(key)}, {SERVICE}={formats.quote(service)}, {NAME}={formats.quote(name)}}}"


def selector(slo: Slo) -> str:
    """Return the label matchers for an SLO's series."""
    return _matchers(slo.id, slo.name, slo.service)


@lru_cache(maxsize=256)
def sli_metric(window_ms: int) -> str:
    """Return the name of the metric for the error ratio over a window."""
    return SLI_METRIC + formats.format_ms(window_ms)


def build_sli_rules(slo: Slo, windows: Windows, *, optimized: bool = True) -> list[Rule]:
    """Return the recording rules for the error ratio over each alert window and over the period.

    Raises:
        SlothError: the query is not a valid template, or the shortest window is as long as the period.
    """
    if slo.events is not None:
        template = f"({slo.events[0]})\n/\n({slo.events[1]})\n"
    elif slo.raw is not None:
        template = f"({slo.raw})"
    else:
        raise SlothError("invalid SLI type")
    try:
        parts = templates.parse(template)
        labels = {**identity(slo), WINDOW: "", **slo.labels}
        return [
            _sli_rule(slo, windows, parts, labels, window_ms, optimized=optimized)
            for window_ms in [*windows.all_ms, slo.period_ms]
        ]
    except templates.TemplateError as error:
        raise SlothError(f'could not create "{slo.id}" SLO rule: {error}') from error


def _sli_rule(
    slo: Slo,
    windows: Windows,
    parts: tuple[templates.Part, ...],
    labels: dict[str, str],
    window_ms: int,
    *,
    optimized: bool,
) -> Rule:
    spelled = formats.format_ms(window_ms)
    if optimized and window_ms == slo.period_ms:
        expr = averaged(slo, windows, spelled)
    else:
        expr = templates.fill(parts, {"window": spelled})
    return Rule(sli_metric(window_ms), "", expr, 0, labels | {WINDOW: slo.labels.get(WINDOW, spelled)})


def averaged(slo: Slo, windows: Windows, spelled: str) -> str:
    """Return the mean of the shortest window's ratios over the period, which is fast but not weighted by events.

    Raises:
        SlothError: the shortest window is as long as the period.
    """
    if windows.page_quick.short_ms == slo.period_ms:
        raise SlothError("can't optimize using the same shortwindow as the window to optimize")
    series = f"{sli_metric(windows.page_quick.short_ms)}{selector(slo)}[{spelled}]"
    return f"sum_over_time({series})\n/ ignoring ({WINDOW})\ncount_over_time({series})\n"


def build_metadata_rules(info: Info, slo: Slo, windows: Windows) -> list[Rule]:
    """Return the recording rules for the objective, the error budget, the burn rates and the generator."""
    labels = {**identity(slo), **slo.labels}
    ratio = formats.format_float(slo.objective / 100)
    matchers = selector(slo)

    def burn_rate(window_ms: int) -> str:
        return (
            f"{sli_metric(window_ms)}{matchers}\n/ on({ID}, {NAME}, {SERVICE}) group_left\n"
            f"slo:error_budget:ratio{matchers}\n"
        )

    facts = {
        "sloth_version": info.version,
        "sloth_mode": info.mode,
        "sloth_spec": info.spec,
        "sloth_objective": formats.format_decimal(slo.objective),
    }
    # All rules but the last share one dictionary, as in Sloth: a plugin that removes a label removes it from all.
    return [
        Rule("slo:objective:ratio", "", f"vector({ratio})", 0, labels),
        Rule("slo:error_budget:ratio", "", f"vector(1-{ratio})", 0, labels),
        Rule("slo:time_period:days", "", f"vector({formats.format_float(slo.period_ms / _DAY_MS)})", 0, labels),
        Rule("slo:current_burn_rate:ratio", "", burn_rate(windows.page_quick.short_ms), 0, labels),
        Rule("slo:period_burn_rate:ratio", "", burn_rate(slo.period_ms), 0, labels),
        Rule("slo:period_error_budget_remaining:ratio", "", f"1 - slo:period_burn_rate:ratio{matchers}", 0, labels),
        Rule(INFO_METRIC, "", "vector(1)", 0, labels | facts),
    ]


def build_alert_rules(slo: Slo, windows: Windows) -> list[Rule]:
    """Return an alerting rule for each enabled severity, with a quick and a slow pair of windows."""
    severities = (
        ("page", slo.page, windows.page_quick, windows.page_slow),
        ("ticket", slo.ticket, windows.ticket_quick, windows.ticket_slow),
    )
    return [_alert_rule(slo, *severity) for severity in severities if not severity[1].disable]


def _alert_rule(slo: Slo, severity: str, meta: AlertMeta, quick: Pair, slow: Pair) -> Rule:
    matchers, budget = selector(slo), formats.format_float((100 - slo.objective) / 100)

    def burns(window_ms: int, factor: float) -> str:
        threshold = f"{formats.format_float(factor)} * {budget}"
        return f"    max({sli_metric(window_ms)}{matchers} > ({threshold})) without ({WINDOW})\n"

    def both(pair: Pair) -> str:
        return f"(\n{burns(pair.short_ms, pair.factor)}    and\n{burns(pair.long_ms, pair.factor)})\n"

    who = f"{{{{$labels.{SERVICE}}}}} {{{{$labels.{NAME}}}}} SLO error budget burn rate is"
    annotations = {"title": f"({severity}) {who} too fast.", "summary": f"{who} over expected.", **meta.annotations}
    return Rule(
        "", meta.name, f"{both(quick)}or\n{both(slow)}", 0, {"sloth_severity": severity, **meta.labels}, annotations
    )
