"""`--backend alertmanager`: the routes and inhibit rules that make one page of an SLO's alerts.

Each SLO has its own routes. Their matchers are part of the key by which a pager knows an incident, so they must not
change when another SLO is added. See https://prometheus.io/docs/alerting/latest/configuration/.
"""

from collections.abc import Iterator, Sequence

from sightline_core.yaml_writer import format_list
from sightline_slo.backends.output import Loss, Output
from sightline_slo.backends.prometheus.identity import ENV_LABEL, list_group_labels
from sightline_slo.model import Backend, Severity, Slo, Spec
from sightline_slo.promql import escape_pattern
from sightline_slo.telemetry.metrics import label

_HEAD = """\
# Made by Sightline. Add the receivers `pager` and `tickets`: Alertmanager refuses the file without them.
# To merge it with your configuration, put these routes before your own, and add the inhibit rules.
# If several servers evaluate the same rules, each `equal` must list the external labels that tell them apart.
# A silenced alert still inhibits: a silence of the fastest window mutes the slower ones and the tickets, too.
"""
_RECEIVERS = {"page": "pager", "ticket": "tickets"}
# A server's external labels are unknown, so the usual ones are listed. A label that both alerts lack counts as equal.
_GROUP_BY = ("service", "slo", ENV_LABEL, "env", "environment")
_EQUAL = ("env", "environment", "cluster", "region")
_MATCHED = frozenset({"alertname", "slo", ENV_LABEL, "window"})
_SET_BY_ALERTS = frozenset({"alertname", "severity", "window", "long_window", "short_window"})

_Alerts = Sequence[tuple[str, str]]
"""The name and the window of each alert; the window is empty if it has none."""


def _configuration(specs: Sequence[Spec]) -> str:
    """Return a configuration. An alert that it does not know pages, and it has no empty receiver, so none is lost."""
    slos = [slo for spec in specs for slo in spec.slos if Backend.PROMETHEUS in slo.sli]
    routes = "".join(route for slo in slos for route in _routes(slo))
    rules = "".join(rule for slo in slos if not _find_obstacle(slo) for rule in _inhibit_rules(slo))
    root = f"route:\n  receiver: pager\n  group_by: {format_list(['alertname', *_GROUP_BY])}\n"
    return f"{_HEAD}{root}  routes:\n{routes}inhibit_rules:\n{rules}"


def _routes(slo: Slo) -> Iterator[str]:
    # The alert on the budget can fire for weeks. In one group with the others, it would keep their incident open.
    for list_alerts in (_list_budget_alerts, _list_outage_alerts):
        for severity in Severity:
            if alerts := list_alerts(slo, severity):
                receiver = _RECEIVERS.get(_get_severity_label(slo, severity), _RECEIVERS[severity])
                yield f"    - matchers: {_match(slo, severity, alerts)}\n"
                yield f"      receiver: {receiver}\n      group_by: {format_list(_GROUP_BY)}\n"


def _inhibit_rules(slo: Slo) -> Iterator[str]:
    """Yield rules that form no cycle, so that the fastest alert is always sent."""
    windows = _list_burn_alerts(slo, Severity.PAGE)
    for index in range(1, len(windows)):
        yield _inhibit(slo, windows[:index], Severity.PAGE, [windows[index]])
    pages = _list_outage_alerts(slo, Severity.PAGE)
    tickets = [*_list_outage_alerts(slo, Severity.TICKET), *_list_budget_alerts(slo, Severity.TICKET)]
    if pages and tickets:
        yield _inhibit(slo, pages, Severity.TICKET, tickets)


def _inhibit(slo: Slo, pages: _Alerts, severity: Severity, targets: _Alerts) -> str:
    equal = dict.fromkeys([*(list_group_labels(slo) or ()), *_EQUAL])
    return (
        f"  - source_matchers: {_match(slo, Severity.PAGE, pages)}\n"
        f"    target_matchers: {_match(slo, severity, targets)}\n"
        f"    equal: {format_list(equal)}\n"
    )


def _list_burn_alerts(slo: Slo, severity: Severity) -> _Alerts:
    """Return the fastest first."""
    windows = sorted(slo.alerting_windows, key=lambda window: (window.long_s, -window.burn_rate))
    return list(dict.fromkeys((slo.alert_name, window.name) for window in windows if window.severity is severity))


def _list_outage_alerts(slo: Slo, severity: Severity) -> _Alerts:
    alerts = list(_list_burn_alerts(slo, severity))
    if slo.traffic_alert and slo.traffic_alert.severity is severity:
        alerts.append((slo.traffic_alert.name, ""))
    return alerts


def _list_budget_alerts(slo: Slo, severity: Severity) -> _Alerts:
    return [(f"{slo.alert_name}Budget", "")] if slo.budget_alert and slo.budget_alert.severity is severity else []


def _get_severity_label(slo: Slo, severity: Severity) -> str:
    """Return the label `severity` of these alerts, which a spec may override; empty if it is a template."""
    value = slo.alerts[severity].labels.get("severity", str(severity))
    return "" if "{{" in value else value


def _match(slo: Slo, severity: Severity, alerts: _Alerts) -> str:
    names, windows = zip(*alerts, strict=True)
    values = {"slo": [slo.key], ENV_LABEL: [slo.environment], "alertname": names, "window": windows}
    if severity_label := _get_severity_label(slo, severity):
        values["severity"] = [severity_label]
    return format_list(_match_any(name, list(dict.fromkeys(allowed))) for name, allowed in values.items())


def _match_any(name: str, values: Sequence[str]) -> str:
    operator = "="
    text = values[0]
    if len(values) > 1:
        operator = "=~"
        text = "|".join(map(escape_pattern, values))
    escaped = text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
    return f'{name}{operator}"{escaped}"'


def _list_alert_labels(slo: Slo) -> set[str]:
    return {label(name) for alert in slo.alerts.values() for name in alert.labels}


def _find_obstacle(slo: Slo) -> str:
    """Return why an inhibit rule could mute the wrong alert of this SLO; empty if it cannot."""
    groups = list_group_labels(slo)
    if groups is None:
        return "queries whose labels are not listed in `sum by (…)`"
    if replaced := set(groups) & (_SET_BY_ALERTS | _list_alert_labels(slo)):
        return f"queries whose label `{min(replaced)}` the alerts replace"
    pages, tickets = (set(_list_burn_alerts(slo, severity)) for severity in Severity)
    if pages & tickets and len({_get_severity_label(slo, severity) for severity in Severity} - {""}) < 2:
        return "pages and tickets with the same `window` and `severity`"
    return ""


def _list_losses(slo: Slo) -> Iterator[Loss]:
    if Backend.PROMETHEUS not in slo.sli:
        return
    for name in sorted(_MATCHED & _list_alert_labels(slo)):
        yield Loss(f"the label `{name}` in `alerting`", whole=True)
    if obstacle := _find_obstacle(slo):
        yield Loss(f"inhibit rules for {obstacle}")


# With `.yaml`, a Prometheus would load the file from a folder of rules.
OUTPUT = Output(
    Backend.PROMETHEUS, lambda specs: iter([("alertmanager.yml", _configuration(specs))]), _configuration, _list_losses
)
