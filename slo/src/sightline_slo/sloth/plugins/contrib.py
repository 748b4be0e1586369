"""Sloth's contributed plugins: `sloth.dev/contrib/<function>/v1`."""

import re
from typing import Any

from sightline_slo.sloth import templates
from sightline_slo.sloth.go import formats
from sightline_slo.sloth.model import INFO_METRIC, WINDOW, Process, Request, Rule, Rules, Slo, SlothError, Windows
from sightline_slo.sloth.plugins.validation import build_validator
from sightline_slo.sloth.rules import identity, selector, sli_metric
from sightline_slo.sloth.specs.decoder import Config

_ALERT_KEYS = frozenset({"threshold", "for", "annotations", "alert_name", "selector_labels", "alert_labels"})
_ALERT_FOR_MS = 5 * 60_000

_CORRECTION = "slo:numerator_correction:ratio"


def error_budget_exhausted_alert(config: Any) -> Process:
    """Add an alert that fires if at most `threshold` of the budget remains for the duration `for`."""
    settings = Config(config, known=_ALERT_KEYS)
    threshold, for_ms = settings.number("threshold"), settings.duration("for") or _ALERT_FOR_MS
    name = settings.text("alert_name") or "ErrorBudgetExhausted"
    annotations, chosen, labels = (
        settings.texts(key) or {} for key in ("annotations", "selector_labels", "alert_labels")
    )

    def process(request: Request, rules: Rules) -> None:
        slo = request.slo
        matched = {**identity(slo), "sloth_id": f"{slo.service}-{slo.name}", **slo.labels, **chosen}
        matchers = ", ".join(f"{key}={formats.quote(matched[key])}" for key in sorted(matched))
        expr = f"slo:period_error_budget_remaining:ratio{{{matchers}}} <= {formats.format_float(threshold)}"
        rules.alerts.rules.append(Rule("", name, expr, for_ms, labels, dict(annotations)))

    return process


def info_labels(config: Any) -> Process:
    """Add `labels` to the first metadata rule with the name `metricName`."""
    settings = Config(config, known=frozenset({"labels", "metricName"}))
    labels = settings.texts("labels") or {}
    metric = settings.text("metricName") or INFO_METRIC
    if not labels:
        raise SlothError("at least one label is required")
    return add_metadata_labels(metric, labels)


def add_metadata_labels(metric: str, labels: dict[str, str]) -> Process:
    """Return a plugin that adds labels to the first metadata rule that records `metric`."""

    def process(_request: Request, rules: Rules) -> None:
        for rule in rules.metadata.rules:
            if rule.record == metric:
                rule.labels = rule.labels | labels
                break

    return process


def remove_labels(config: Any) -> Process:
    """Remove the labels of rules, except those in `preserveLabels` and those of the metrics in `skipMetrics`."""
    settings = Config(config, known=frozenset({"preserveLabels", "skipMetrics"}))
    preserved, skipped = settings.words("preserveLabels"), {INFO_METRIC, *settings.words("skipMetrics")}

    def process(request: Request, rules: Rules) -> None:
        kept = {*identity(request.slo), *preserved}
        # Sloth always removes the window label from metadata rules, even if it is in `preserveLabels`.
        for group, names in ((rules.sli, kept | {WINDOW}), (rules.metadata, kept - {WINDOW})):
            for rule in group.rules:
                if rule.record in skipped:
                    continue
                # Metadata rules share one dictionary, as in Sloth, so that skipped rules lose their labels, too.
                for key in [label for label in rule.labels if label not in names]:
                    del rule.labels[key]

    return process


_INTERVALS = frozenset({"default", "sliError", "metadata", "alert"})


def rule_intervals(config: Any) -> Process:
    """Set the evaluation interval of all groups, or of each group."""
    interval = Config(config, known=frozenset({"interval"})).inner("interval", _INTERVALS)
    default = interval.duration("default")
    if default == 0:
        raise SlothError("at least default interval is required")
    sli, metadata, alert = (interval.duration(key) or default for key in ("sliError", "metadata", "alert"))

    def process(_request: Request, rules: Rules) -> None:
        rules.sli.interval_ms, rules.metadata.interval_ms, rules.alerts.interval_ms = sli, metadata, alert

    return process


_LITERAL = re.compile(r"\"(?:[^\"\\]|\\.)*\"|'(?:[^'\\]|\\.)*'|`[^`]*`|#[^\n]*")
_PAIRS = {")": "(", "]": "[", "}": "{"}


def validate_victoria_metrics(_config: Any) -> Process:
    """Validate SLOs with MetricsQL. Only quotes and brackets of queries are checked, because Python has no parser."""
    return build_validator(_find_error)


def _find_error(query: str) -> str | None:
    bare = _LITERAL.sub("", query)
    brackets: list[str] = []
    for char in bare:
        if char in _PAIRS.values():
            brackets.append(char)
        elif char in _PAIRS and (not brackets or brackets.pop() != _PAIRS[char]):
            return f"missing '{_PAIRS[char]}'"
        elif char in "\"'`":
            return "unclosed string"
    if brackets:
        return f"unclosed '{brackets[-1]}'"
    return None if bare.strip() else "the query is empty"


def denominator_corrected_rules(config: Any) -> Process:
    """Weight errors by each window's share of the traffic; with `disableOptimized`, the period counts events."""
    optimized = not Config(config, known=frozenset({"disableOptimized"})).flag("disableOptimized")

    def process(request: Request, rules: Rules) -> None:
        slo = request.slo
        if slo.events is None or not all(slo.events):
            raise SlothError("denominator corrected SLI requires SLI event type")
        try:
            rules.sli.rules = _build_corrected_rules(slo, slo.events, request.windows, optimized=optimized)
            rules.metadata.rules = [*rules.metadata.rules, *_build_corrections(slo, slo.events[1], request.windows)]
        except templates.TemplateError as error:
            raise SlothError(f'could not create "{slo.id}" SLO rule: {error}') from error

    return process


def _build_corrected_rules(slo: Slo, events: tuple[str, str], windows: Windows, *, optimized: bool) -> list[Rule]:
    errors, total = events
    rules = []
    for window_ms in [*windows.all_ms, slo.period_ms]:
        spelled = formats.format_ms(window_ms)
        if window_ms != slo.period_ms:
            corrected = f"{_CORRECTION}{spelled}{selector(slo)}"
            template = f"(\n{corrected}\n* on()\n{errors}\n)\n/\n({total})\n"
        elif optimized:
            series = f"{sli_metric(windows.page_quick.short_ms)}{selector(slo)}[{spelled}]"
            template = f"sum_over_time({series})\n/ ignoring ({WINDOW})\ncount_over_time({series})\n"
        else:
            template = f"({errors})\n/\n({total})\n"
        expr = templates.fill(templates.parse(template), {"window": spelled})
        rules.append(Rule(sli_metric(window_ms), "", expr, 0, {**identity(slo), WINDOW: spelled, **slo.labels}))
    return rules


def _build_corrections(slo: Slo, total: str, windows: Windows) -> list[Rule]:
    labels = {**identity(slo), **slo.labels}
    parts = templates.parse(total)
    period = templates.fill(parts, {"window": formats.format_ms(slo.period_ms)})
    return [
        Rule(
            f"{_CORRECTION}{formats.format_ms(window_ms)}",
            "",
            f"({templates.fill(parts, {'window': formats.format_ms(window_ms)})})/({period})",
            0,
            labels,
        )
        for window_ms in windows.all_ms
    ]
