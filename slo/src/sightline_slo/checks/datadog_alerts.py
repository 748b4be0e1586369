"""Checks of the monitors that an SLO gets at Datadog."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from sightline_core.diagnostics import Severity
from sightline_core.durations import format_duration
from sightline_core.rules import Finding, rule
from sightline_slo import model
from sightline_slo.model import Slo

_HOUR_S = 3600


@rule(
    "SLO048",
    "page that notifies nobody",
    "Datadog notifies the handles in a monitor's message, and this page has none. Unless a notification rule matches "
    "its tags, it triggers and nobody is told. Alerts of Prometheus are routed by their labels, and are not checked.",
    fix="Add `notify:` to `alerting:`. If a notification rule routes the page, say so in the SLO's `suppress:`.",
    severity=Severity.WARNING,
)
def check_page_recipients(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Report burn-rate, budget and traffic alerts that page without a handle."""
    page = model.Severity.PAGE
    if model.Backend.DATADOG not in slo.sli or slo.alerts[page].notify:
        return
    # Imported here because specs without Datadog queries do not need it.
    from sightline_datadog.evaluate.message_handles import handles

    if any(handles(text) for text in slo.alerts[page].annotations.values()):  # SLO040 reports these
        return
    if any(alert and alert.severity is page for alert in (*slo.alerting_windows, slo.budget_alert, slo.traffic_alert)):
        fix = 'add `notify: ["@pagerduty-NAME"]` to `alerting:`; in `openslo/v1`, add `notificationTargets`'
        yield Finding(f"the page of `{slo.name}` names nobody to notify", slo.places.name, help=fix)


@rule(
    "SLO049",
    "long window that is not whole hours",
    "Datadog documents the long window of a burn-rate alert in hours, so it may refuse one such as 90m.",
    fix="Use whole hours.",
    severity=Severity.WARNING,
)
def check_long_window(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Check the windows that are sent as they are; SLO021 and SLO022 report the others.

    https://docs.datadoghq.com/service_level_objectives/burn_rate/
    """
    for window in slo.alerting_windows if model.Backend.DATADOG in slo.sli else ():
        hours, rest_s = divmod(window.long_s, _HOUR_S)
        if 1 <= hours < 48 and rest_s and not rest_s % 60:
            yield Finding(
                f"Datadog may refuse the long window {format_duration(window.long_s, 'm')} of `{window.name}`",
                slo.places.windows or slo.places.name,
                "it documents whole hours only",
                f"use {hours}h or {hours + 1}h",
            )
