"""Converts Pyrra's ServiceLevelObjective objects, with the same selectors, alert windows and burn rates.

Parts that Sightline does not support are reported in notes. See https://github.com/pyrra-dev/pyrra.
"""

import dataclasses
from collections.abc import Mapping
from typing import Any

from sightline_core.diagnostics import Diagnostic
from sightline_core.durations import format_duration, parse_duration, parse_seconds
from sightline_core.spec import read_spec
from sightline_core.yaml_document import Located
from sightline_slo.backends.output import plain
from sightline_slo.checks.labels import RULE_LABELS
from sightline_slo.files.kubernetes import MetadataSpec
from sightline_slo.importer.pyrra_spec import (
    PROMETHEUS,
    AlertingSpec,
    GaugeSpec,
    IndicatorSpec,
    LatencySpec,
    NativeLatencySpec,
    ObjectiveSpec,
    ObjectSpec,
    QuerySpec,
    RatioSpec,
)
from sightline_slo.importer.spec_writer import Imported, non_empty, slug
from sightline_slo.promql.tree import parse_normalized
from sightline_slo.specs import codes
from sightline_slo.specs.native.spec import CODES

API, KIND = "pyrra.dev/v1alpha1", "ServiceLevelObjective"
PREFIX = "pyrra.dev/"
"""Pyrra copies labels and annotations with this prefix to its rules."""
WINDOWS = (
    ("fast", "page", 24, 288, 14),
    ("medium", "page", 4, 48, 7),
    ("slow", "ticket", 1, 12, 2),
    ("slowest", "ticket", 0.25, 4, 1),
)
"""Name, severity, long and short window, burn rate. A window is 1/28 of the period, divided by the given number."""
_CONVERTED = (
    "target", "window", "indicator", "description", "alerting", "performance_over_accuracy", "disabled", "burnrates",
    "absent", "name", "severities",
)  # fmt: skip
"""The fields of `spec` and `spec.alerting` that are converted, or have their own note. All others are named."""


def is_own(document: Located) -> bool:
    """Whether a document may be Pyrra's: folders and lists of manifests also have Kubernetes objects of others."""
    value = document.value
    if not isinstance(value, dict) or "apiVersion" not in value:
        return True
    return str(value["apiVersion"]).startswith(PREFIX) or value.get("kind") == KIND


def read(document: Located, service: str | None, findings: list[Diagnostic]) -> Imported | None:
    """Convert an object; return None if it is invalid.

    Args:
        document: the object.
        service: the service of objects without the label `pyrra.dev/service`; default: their namespace.
        findings: errors are added to this list.
    """
    parsed = read_spec(ObjectSpec, document, findings, CODES, camel=True, nulls=True)
    if parsed is None:
        return None
    meta, spec = parsed.value.metadata, parsed.value.spec
    if not meta.name:
        parsed.report(codes.MISSING_KEY, "missing field `name`", parsed.span(meta), help="add `name:`")
        return None
    period_s = parse_seconds(spec.window, PROMETHEUS) or 0
    windows = _windows(period_s)
    if windows is None:
        message, label = f"the window `{spec.window}` is too short for alerts", "alert windows would be below a minute"
        parsed.report(
            codes.BAD_DURATION, message, parsed.span(spec, "window"), label=label, help="use 1d or longer, such as 28d"
        )
        return None
    labels = _propagated(meta.labels)
    owner = labels.pop("service", None) or service or meta.namespace or meta.name
    disabled = spec.alerting.disabled or not spec.alerting.burnrates
    by, sli = _sli(spec.indicator)
    slo = non_empty(
        name=slug(meta.name).removeprefix(f"{slug(owner)}-"),
        description=spec.description.strip(),
        objective=plain(float(spec.target)),
        period=spec.window if parse_seconds(spec.window) else format_duration(period_s),
        # Pyrra does not set the labels of groups either: the series have their own values.
        labels={key: value for key, value in (labels | _matched(spec.indicator)).items() if key not in by},
        by=by,
        sli={"events": {"prometheus": sli}},
        budget="averaged" if spec.performance_over_accuracy else None,
        windows=windows,
        alerting=non_empty(
            name=spec.alerting.name,
            annotations=_propagated(meta.annotations),
            page_alert={"disable": True} if disabled else None,
            ticket_alert={"disable": True} if disabled else None,
        ),
    )
    notes = _notes(meta, spec)
    if meta.namespace and meta.namespace != owner:
        notes.append(f"namespace `{meta.namespace}` not imported")
    return Imported(slug(owner), slo, tuple(notes))


def _propagated(fields: Mapping[str, str]) -> dict[str, str]:
    """Return the labels or annotations that Pyrra copies to its rules, without their prefix."""
    return {key.removeprefix(PREFIX): value for key, value in fields.items() if key.startswith(PREFIX)}


def _matched(indicator: IndicatorSpec) -> dict[str, str]:
    """Return the labels that Pyrra's rules have from the selector of all events, such as `job`.

    Annotations can use them as `{{$labels.job}}`, and Alertmanager can route by them.
    """
    part = indicator.ratio or indicator.latency or indicator.latency_native
    selector = parse_normalized(
        part.total.metric if part else indicator.bool_gauge.metric if indicator.bool_gauge else ""
    )
    matchers = selector.matchers.matchers if hasattr(selector, "matchers") else ()
    equal = {matcher.name: matcher.value for matcher in matchers if str(matcher.op).endswith(".Equal")}
    # `le` is the bucket of all events.
    return {name: value for name, value in equal.items() if name not in {"__name__", "le", *RULE_LABELS}}


def _sli(indicator: IndicatorSpec) -> tuple[list[str], dict[str, str]]:
    """Return the labels for `by:`, and the Prometheus queries."""
    part = indicator.ratio or indicator.latency or indicator.latency_native or indicator.bool_gauge
    by = list(part.grouping) if part else []
    add = f"sum by ({', '.join(by)}) " if by else "sum"
    match part:
        case RatioSpec():
            return by, {"error_query": _rate(add, part.errors), "total_query": _rate(add, part.total)}
        case LatencySpec():
            return by, {"good_query": _rate(add, part.success), "total_query": _rate(add, part.total)}
        case NativeLatencySpec():
            rate, within = _rate(add, part.total), f"{parse_duration(part.latency, PROMETHEUS):g}"
            return by, {
                "good_query": f"histogram_fraction(0, {within}, {rate}) * histogram_count({rate})",
                "total_query": f"histogram_count({rate})",
            }
        case GaugeSpec():
            metric = f"{part.metric.strip()}[{{{{.window}}}}]"
            total = f"{add}(count_over_time({metric}))"
            return by, {"error_query": f"{total} - {add}(sum_over_time({metric}))", "total_query": total}
    raise AssertionError("no indicator, although ONE_OF requires one")


def _rate(add: str, query: QuerySpec) -> str:
    return f"{add}(rate({query.metric.strip()}[{{{{.window}}}}]))"


def _windows(period_s: int) -> list[dict[str, Any]] | None:
    """Return Pyrra's alert windows, which are proportional to the period and rounded to minutes.

    None if the period is so short that a long window is no longer than its short one.
    """
    windows = []
    for name, severity, long, short, burn_rate in WINDOWS:
        # Pyrra rounds half up, unlike Python's `round`.
        pair = [max(int(period_s / 28 / part / 60 + 0.5), 1) * 60 for part in (long, short)]
        if pair[0] <= pair[1]:
            return None
        texts = dict(zip(("long", "short"), map(format_duration, pair), strict=True))
        windows.append({"name": name, "severity": severity, **texts, "burn_rate": burn_rate})
    return windows


def _notes(meta: MetadataSpec, spec: ObjectiveSpec) -> list[str]:
    notes = []
    if spec.alerting.absent and not spec.alerting.disabled:
        notes.append("alert on absent metrics not imported")
    notes += [f"`{name}` not imported" for name in (*_list_unused(spec), *_list_unused(spec.alerting))]
    for part, names in (("labels", meta.labels), ("annotations", meta.annotations)):
        if own := [name for name in names if not name.startswith(PREFIX)]:
            notes.append(f"{part} of the PrometheusRule not imported: {', '.join(own)}")
    return [*(f"{meta.name}: {note}" for note in notes), *_severities(spec.alerting)]


def _list_unused(part: ObjectiveSpec | AlertingSpec) -> list[str]:
    """Return the fields that are set and not converted, as Pyrra writes them."""
    names = [
        field.name for field in dataclasses.fields(part) if field.name not in _CONVERTED and getattr(part, field.name)
    ]
    return [{"rule_output": "ruleOutput", "absent_name": "absentName"}.get(name, name) for name in names]


def _severities(alerting: AlertingSpec) -> list[str]:
    """Note which values of the label `severity` become others, because Alertmanager may route by them."""
    if alerting.disabled or not alerting.burnrates:
        return []
    notes = []
    for ours, theirs, names in (
        ("page", "critical", ("fastBurn", "mediumBurn")),
        ("ticket", "warning", ("slowBurn", "longTermBurn")),
    ):
        values = dict.fromkeys(alerting.severities.get(name) or theirs for name in names)
        notes.append(f"alerts with the label severity={' or '.join(values)} get severity={ours}")
    return notes
