"""Reads `alerting:`, `expect_traffic:` and `windows:` of `sightline/v1`."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from sightline_slo.delays import MAX_DELAY_S, choose_delay_s, find_own_delay_s
from sightline_slo.model import Alert, AlertMonitor, Backend, BudgetAlert, Events, Severity, Sli, TrafficAlert, Window
from sightline_slo.specs import codes
from sightline_slo.windows import Catalogue, catalogues, window

if TYPE_CHECKING:
    from sightline_core.spec import Spec
    from sightline_slo.specs.native.spec import AlertingSpec, ExpectTrafficSpec, SloSpec, Windows, WindowSpec


def read_alerts(spec: Spec[Any], part: AlertingSpec) -> dict[Severity, Alert]:
    """Return the alerts of each severity; their own labels and annotations override the common ones."""
    alerts = {}
    for severity, own in ((Severity.PAGE, part.page_alert), (Severity.TICKET, part.ticket_alert)):
        # An empty variable in the severity's own list means nobody, and not the common handles.
        entries = own.notify or part.notify
        notify = tuple(" ".join(entries).split())
        labels = {**part.labels, **own.labels}
        annotations = {**part.annotations, **own.annotations}
        is_switched_off = own.disable and (*spec.path(own), "disable") in spec.document.filled
        quiet = is_switched_off or (bool(entries) and not notify)
        alerts[severity] = Alert(not own.disable, labels, annotations, notify, quiet)
    return alerts


def read_budget_alert(part: AlertingSpec) -> BudgetAlert | None:
    """Return the alert on the used part of the error budget, if there is one."""
    own = part.budget_alert
    return None if own is None or own.disable else BudgetAlert(float(own.used), Severity(own.severity))


def read_delay(spec: Spec[Any], part: AlertingSpec | ExpectTrafficSpec) -> int | None:
    """Return the seconds of `evaluation_delay`, if it is set; report one that Datadog's monitors cannot have."""
    delay_s = part.evaluation_delay
    if delay_s and (delay_s % 60 or delay_s > MAX_DELAY_S):
        message = "`evaluation_delay` must be whole minutes from 0m to 1d"
        spec.report(codes.BAD_DURATION, message, spec.span(part, "evaluation_delay"), help="use a duration such as 15m")
    return delay_s


def read_traffic_alert(
    spec: Spec[Any], slo: SloSpec, kind: str, slis: Mapping[Backend, Sli], monitors: Mapping[str, AlertMonitor]
) -> TrafficAlert | None:
    """Return the alert on missing events; None if there is none, or after an error that was reported."""
    part = slo.expect_traffic
    if part is None or part.disable:
        return None
    if not all(isinstance(sli, Events) for sli in slis.values()):
        message = f"`expect_traffic` requires a number of events, which `{kind}` does not have"
        fix = "move it to an SLO with `events`, `apm`, `otel`, `http`, `kpi` or `journey`"
        spec.report(codes.EITHER_OR, message, spec.key_span(part), help=fix)
        return None
    if part.within % 60 or part.within > 7 * 86400:
        message = "`within` must be whole minutes from 1m to 7d"
        spec.report(codes.BAD_DURATION, message, spec.span(part, "within"), help="use a duration such as 15m")
        return None
    delay_s = read_delay(spec, part)
    if (own_s := find_own_delay_s(monitors, "traffic")) is not None:
        delay_s = own_s
    elif delay_s is None:
        delay_s = choose_delay_s(slis.get(Backend.DATADOG), slo.alerting.evaluation_delay)
    severity = Severity(part.severity or ("ticket" if slo.alerting.page_alert.disable else "page"))
    stem = slo.alerting.name or slo.name
    name = part.name or (stem if " " in stem else f"{stem}NoTraffic")
    return TrafficAlert(name, severity, part.within, delay_s, part.runbook)


def choose_windows(chosen: Windows | None, catalogue: Catalogue, period_s: int) -> tuple[Window, ...]:
    """Return the SLO's own windows, else those of a catalogue for its period."""
    if isinstance(chosen, tuple):
        return tuple(_window(pair, period_s) for pair in chosen)
    table = (catalogue if chosen is None else catalogues()[chosen]).get(period_s)
    return table.windows if table else ()


def _window(part: WindowSpec, period_s: int) -> Window:
    severity, pair = Severity(part.severity), (part.long, part.short)
    return window(part.name, severity, period_s, pair, burn_rate=part.burn_rate, budget=part.budget)
