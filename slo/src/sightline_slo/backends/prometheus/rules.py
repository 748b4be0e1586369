"""The recording and alerting rules of an SLO.

Each SLO has three groups: its measurements, its metadata with the error budget, and its alerts. Each pair of windows
has its own alert, whose labels name the windows.
"""

from collections.abc import Iterator
from typing import Any

from sightline_slo.backends.impact import describe_impact, find_own_impact
from sightline_slo.backends.output import describe_silence, number
from sightline_slo.backends.prometheus import expressions as promql
from sightline_slo.backends.prometheus import maintenance
from sightline_slo.backends.prometheus.identity import Identity, identify
from sightline_slo.backends.prometheus.label_conflicts import find_overwritten, keep_labels
from sightline_slo.model import Alert, Backend, Events, Ratio, Severity, Slo, TimeSlice, Window
from sightline_slo.promql.templates import escape_template
from sightline_slo.telemetry.metrics import label
from sightline_slo.windows.notation import format_window

Rule = dict[str, Any]
Group = dict[str, Any]


def groups(slo: Slo) -> list[Group]:
    """Return the groups of rules of an SLO; none if it has no queries for Prometheus."""
    if slo.sli.get(Backend.PROMETHEUS) is None:
        return []
    identity = identify(slo)
    measurements = [_record(identity.labels, *measurement) for measurement in _measurements(slo, identity)]
    rule_groups = [
        {"name": f"slo-sli-{slo.key}", "rules": measurements},
        {"name": f"slo-meta-{slo.key}", "rules": list(_metadata(slo, identity))},
        {
            "name": f"slo-alerts-{slo.key}",
            "rules": [*_burn_alerts(slo, identity), *_budget_alert(slo, identity), *traffic_alert(slo)],
        },
    ]
    return [group for group in rule_groups if group["rules"]]


def _record(own: dict[str, str], name: str, expr: str) -> Rule:
    # All rules share the same dictionary, so that its text is made once.
    return {"record": name, "expr": expr, "labels": own}


def _measurements(slo: Slo, identity: Identity) -> Iterator[tuple[str, str]]:
    """Yield the name and expression of each measurement."""
    base = promql.base_s(slo)
    lengths = sorted({base, *(length for window in slo.windows for length in (window.short_s, window.long_s))})
    unless = ""
    if slo.maintenance:
        # After maintenance, the base window still includes it for its own length.
        yield promql.MAINTENANCE, maintenance.active_expression(slo.maintenance, base)
        unless = f"\nunless on ()\n{promql.recorded(identity, promql.MAINTENANCE)}"
    sli = slo.sli[Backend.PROMETHEUS]
    overwritten = find_overwritten(slo, identity.labels)

    def measure(text: str) -> str:
        return _exclude(keep_labels(slo, text, overwritten), unless)

    def chained(name: str, length: int) -> str:
        return promql.average(identity, name + format_window(base), length)

    if isinstance(sli, TimeSlice):
        yield promql.SLICE, measure(promql.slice_error(sli))
    for length in lengths:
        chain = bool(unless) and length != base
        window = format_window(length)
        match sli:
            case Events():
                for name, text in (
                    (promql.TOTAL, promql.total(sli, length)),
                    (promql.ERRORS, promql.errors(sli, length)),
                ):
                    expr = chained(name, length) if chain else measure(text)
                    yield f"{name}{window}", expr
                yield f"{promql.RATIO}{window}", promql.share(identity, length)
            case Ratio(error=error):
                text = chained(promql.RATIO, length) if chain else measure(promql.raw(error, length))
                yield f"{promql.RATIO}{window}", text
            case TimeSlice():
                yield f"{promql.RATIO}{window}", promql.average(identity, promql.SLICE, length)


def _exclude(text: str, unless: str) -> str:
    return f"({text}){unless}" if unless else text


def _metadata(slo: Slo, identity: Identity) -> Iterator[Rule]:
    own = identity.labels
    sli = slo.sli[Backend.PROMETHEUS]
    exact = isinstance(sli, Events) and not slo.averaged
    budget = number(slo.budget)

    def latest(name: str, window_s: int | None = None) -> str:
        return promql.deduplicate(identity, promql.recorded(identity, name, window_s))

    yield _record(own, promql.OBJECTIVE, f"vector({number(round(slo.objective / 100, 12))})")
    yield _record(own, "slo:error_budget:ratio", f"vector({budget})")
    yield _record(own, promql.DAYS, f"vector({slo.period_s / 86400:g})")
    yield _record(own, promql.BURN, f"{latest(promql.RATIO, promql.base_s(slo))} / {budget}")
    yield _record(own, promql.PERIOD, promql.period(slo, identity, exact=exact, sliced=isinstance(sli, TimeSlice)))
    yield _record(own, promql.PERIOD_BURN, f"{latest(promql.PERIOD)} / {budget}")
    yield _record(own, promql.REMAINING, f"1 - {latest(promql.PERIOD_BURN)}")
    mode = "slices" if isinstance(sli, TimeSlice) else "events" if exact else "averaged"
    info = {"objective": f"{slo.objective:g}", "period": format_window(slo.period_s), "budget": mode}
    if slo.environment and slo.owns_unlabelled:
        info[promql.OWNS_UNLABELLED] = "true"
    yield _record({**own, **info}, promql.INFO, "vector(1)")


def _budget_alert(slo: Slo, identity: Identity) -> Iterator[Rule]:
    """Yield the alert on the used error budget, if the SLO has one."""
    if slo.budget_alert is None:
        return
    severity = slo.budget_alert.severity
    used, own = slo.budget_alert.used_percent, slo.alerts[severity]
    expr = f"{promql.recorded(identity, promql.PERIOD_BURN)} * 100 >= {number(used)}"
    set_here = {"severity": str(severity), **_prometheus_labels(own)}
    text = f"{_name_place(slo)} has used {number(used)} % of its error budget of {slo.period} or more."
    impact = (slo.impact or describe_impact(slo)) if severity is Severity.PAGE else ""
    yield {
        "alert": f"{slo.alert_name}Budget",
        "expr": _keep_own(slo, identity, promql.deduplicate(identity, expr), set_here),
        "labels": {**_as_templates(identity.labels), **set_here},
        "annotations": {"title": text, "summary": text, **_explain(slo, impact, slo.runbook), **own.annotations},
    }


def traffic_alert(slo: Slo) -> Iterator[Rule]:
    """Yield the alert on missing events, if the SLO has one."""
    traffic, sli = slo.traffic_alert, slo.sli.get(Backend.PROMETHEUS)
    if traffic is None or not isinstance(sli, Events):
        return
    identity = identify(slo)
    expr = promql.silence(sli, traffic.within_s, grouped=bool(slo.by))
    if slo.maintenance:
        expr = _exclude(expr, f"\nunless on ()\n({maintenance.active_expression(slo.maintenance, traffic.within_s)})")
    own = slo.alerts[traffic.severity]
    set_here = {"severity": str(traffic.severity), **_prometheus_labels(own)}
    runbook = traffic.runbook or own.annotations.get("runbook") or slo.runbook
    yield {
        "alert": traffic.name,
        "expr": _keep_own(slo, identity, keep_labels(slo, expr, find_overwritten(slo, identity.labels)), set_here),
        "for": "1m",  # one late scrape is no outage
        "labels": {**_as_templates(identity.labels), **set_here},
        "annotations": {
            "title": f"{escape_template(traffic.name)}: {_name_place(slo)} has no traffic",
            "summary": describe_silence(slo, traffic),
            **_explain(slo, find_own_impact(slo), None),
            **own.annotations,
            **({"runbook": runbook} if runbook else {}),
        },
    }


def _name_place(slo: Slo) -> str:
    """Return the key of an SLO and its environment, as the text of a template."""
    return f"{slo.key} in {escape_template(slo.environment)}" if slo.environment else slo.key


def _explain(slo: Slo, impact: str, runbook: str | None) -> dict[str, str]:
    """Return the annotations that say what users suffer, and what to do."""
    annotations = {"impact": escape_template(impact)} if impact else {}
    if runbook:
        annotations["runbook"] = runbook
    if slo.has_jaeger:
        choice = [] if slo.owns_unlabelled else ["--env", slo.environment]
        annotations["investigate"] = escape_template(" ".join(["sightline investigate --slo", slo.key, *choice]))
    return annotations


def _keep_own(slo: Slo, identity: Identity, expression: str, set_here: dict[str, str]) -> str:
    """Keep the series' own labels that an alerting rule sets. Templates such as `{{ $labels.team }}` need them."""
    names = ["alertname", "alertstate", *(name for name, value in set_here.items() if "{{" not in value)]
    return keep_labels(slo, expression, find_overwritten(slo, [name for name in names if name not in identity.labels]))


def _as_templates(values: dict[str, str]) -> dict[str, str]:
    """Return text for an alerting rule, whose labels are templates; those of recording rules are not."""
    return {name: escape_template(value) for name, value in values.items()}


def _prometheus_labels(own: Alert) -> dict[str, str]:
    return {label(key): value for key, value in own.labels.items()}


def _burn_alerts(slo: Slo, identity: Identity) -> Iterator[Rule]:
    """Yield the alerting rule for each pair of windows.

    Those of a severity differ in no annotation but the summary, so that a notification of several has the others.
    """
    labels = _as_templates(identity.labels)
    title = f"{escape_template(slo.alert_name)}: {_name_place(slo)} burns its budget"
    explanation = _explain(slo, slo.impact or describe_impact(slo), slo.runbook)
    for window in slo.alerting_windows:
        own = slo.alerts[window.severity]
        long, short = format_window(window.long_s), format_window(window.short_s)
        set_here = {
            "severity": str(window.severity),
            "window": window.name,
            "long_window": long,
            "short_window": short,
            **_prometheus_labels(own),
        }
        summary = (
            f"{slo.key} burns its error budget more than {window.burn_rate:g} times too fast over {long} and"
            f" {short}. At that pace {window.budget_percent:.4g} % of the budget of {slo.period} is gone within"
            f" {long}; the objective is {slo.objective:g} %."
        )
        yield {
            "alert": slo.alert_name,
            "expr": _keep_own(slo, identity, _burns(slo, identity, window), set_here),
            "labels": {**labels, **set_here},
            "annotations": {
                "title": f"{title} ({window.severity})",
                "summary": summary,
                **explanation,
                **own.annotations,
            },
        }


def _burns(slo: Slo, identity: Identity, window: Window) -> str:
    threshold = f"({number(window.burn_rate)} * {number(slo.budget)})"
    terms = [
        f"{promql.recorded(identity, promql.RATIO, length)} > {threshold}" for length in (window.long_s, window.short_s)
    ]
    # PromQL extrapolates counters: 2 failures can result in 1.9999, and 1 in 1.1.
    for name, minimum in ((promql.TOTAL, slo.guard.min_events), (promql.ERRORS, slo.guard.min_failures)):
        if minimum is not None:
            terms.append(f"{promql.recorded(identity, name, window.long_s)} * {window.long_s} > {minimum - 0.5:g}")
    return promql.deduplicate(identity, "\nand\n".join(terms))
