"""The explanation of an SLO and the data of its charts, computed from its spec alone."""

import math
from collections.abc import Sequence
from dataclasses import dataclass

from sightline_core.outputs.times import abbreviate_elapsed
from sightline_slo.evaluate import detection_times
from sightline_slo.evaluate.alert import BurnRateAlert, burn_rate_alerts
from sightline_slo.model import Backend, Events, Monitors, Severity, Slo

TIMES_S = (10, 60, 600, 3600, 6 * 3600, 24 * 3600, 72 * 3600)
"""The grid lines of the time axis."""


@dataclass(frozen=True, slots=True)
class DetectionRow:
    """The alerts at one error ratio: by severity the first alert, its detection time and its reset time in seconds."""

    error_ratio: float
    first_alerts: dict[Severity, tuple[BurnRateAlert, float, float] | None]


@dataclass(frozen=True, slots=True)
class Explanation:
    """The explanation of an SLO for one backend.

    Args:
        slo: the SLO.
        backend: the backend whose alert windows are used.
        alerts: the enabled alerts.
        per_hour: the assumed number of events per hour, if any.
        rows: detection times, the highest error ratio first.
    """

    slo: Slo
    backend: Backend
    alerts: Sequence[BurnRateAlert]
    per_hour: float | None
    rows: Sequence[DetectionRow]

    @property
    def budget_minutes(self) -> float:
        """The length of a complete outage that uses up the error budget, in minutes."""
        return self.slo.budget * self.slo.period_s / 60

    @property
    def budget_events(self) -> float | None:
        """The number of events that may fail in a period, if the traffic is known."""
        return None if self.per_hour is None else self.slo.budget * self.per_hour * self.slo.period_s / 3600

    @property
    def one_failure(self) -> list[tuple[BurnRateAlert, float | None]]:
        """For each alert, the events per hour below which a single failure triggers it; None if it never does."""
        return [(alert, detection_times.one_failure_fires_below(alert)) for alert in self.alerts]


def explain(slo: Slo, backend: Backend, per_hour: float | None = None) -> Explanation:
    """Explain an SLO; `per_hour` is the expected number of events per hour."""
    alerts = burn_rate_alerts(slo, backend)
    ratios = sorted(
        {*detection_times.ERROR_RATIOS, *(round(2 * alert.ratio, 6) for alert in alerts if 2 * alert.ratio < 1)}
    )
    rows = [
        DetectionRow(ratio, {severity: _first_alert(alerts, severity, ratio, per_hour) for severity in Severity})
        for ratio in reversed(ratios)
    ]
    return Explanation(slo, backend, alerts, per_hour, rows)


def _first_alert(
    alerts: Sequence[BurnRateAlert], severity: Severity, ratio: float, per_hour: float | None
) -> tuple[BurnRateAlert, float, float] | None:
    first = detection_times.first_to_trigger(
        [candidate for candidate in alerts if candidate.severity is severity], ratio, per_hour
    )
    if first is None:
        return None
    alert, detection_s = first
    return alert, detection_s, detection_times.reset_s(alert, ratio) or 0.0


def describe(alert: BurnRateAlert, slo: Slo) -> str:
    """Describe in a few sentences when an alert triggers."""
    long, short = abbreviate_elapsed(alert.long_s), abbreviate_elapsed(alert.short_s)
    used = 100 * alert.burn_rate * alert.long_s / slo.period_s
    text = (
        f"A {alert.severity} if more than {format_percent(alert.ratio)} of events failed in the last {long}, "
        f"and in the last {short}. This is a burn rate of {alert.burn_rate:g}, which uses up {used:.3g} % "
        f"of the {slo.period} error budget in {long}."
    )
    minimum = [
        f"{number} {what}"
        for number, what in ((alert.min_events, "events"), (alert.min_failures, "failures"))
        if number
    ]
    if minimum:
        text += f" Requires at least {' and '.join(minimum)} in {long}."
    if alert.delay_s:
        text += f" It is evaluated {abbreviate_elapsed(alert.delay_s)} late."
    return text


def describe_traffic(explanation: Explanation) -> str:
    """Describe what happens when the service dies and sends nothing."""
    slo, alert, per_hour = explanation.slo, explanation.slo.traffic_alert, explanation.per_hour
    sli = slo.sli.get(explanation.backend)
    if isinstance(sli, Monitors):
        return "This SLO would miss a dead service, unless its monitors alert on missing data."
    if alert is None:
        where = "" if isinstance(sli, Events) else " to an SLO that counts its events"
        fix = f"Unless another alert covers that, add `expect_traffic: {{within: 15m}}`{where}."
        return f"This SLO would miss a dead service: without data, no budget is used and no alert fires. {fix}"
    text = f"No traffic: a {alert.severity} after {abbreviate_elapsed(alert.within_s)} without any event"
    text += f", for each {' and '.join(slo.by)} that had events in the day before." if slo.by else "."
    if explanation.backend is Backend.PROMETHEUS:
        text += " It is pending for another minute, and also fires if the service has never reported."
    else:
        text += f" It is evaluated {abbreviate_elapsed(alert.delay_s)} late." if alert.delay_s else ""
        text += " It does not fire before the service has first reported."
    # The gaps between independent events are exponentially distributed.
    if per_hour and (gaps := per_hour * slo.period_s / 3600 * math.exp(-per_hour * alert.within_s / 3600)) >= 0.1:
        text += f" At {per_hour:g} events/h, chance alone leaves {gaps:,.1f} such gaps in {slo.period}."
    return text


def format_percent(ratio: float) -> str:
    """Format a ratio as a percentage: `7.2 %`."""
    return f"{100 * ratio:.4g} %"


def as_data(explanation: Explanation) -> dict[str, object]:
    """Return the explanation for JSON output; times are in seconds."""
    traffic = explanation.slo.traffic_alert
    return {
        "key": explanation.slo.key,
        "backend": str(explanation.backend),
        "objective": explanation.slo.objective,
        "period": explanation.slo.period,
        "budget_minutes": explanation.budget_minutes,
        "budget_events": explanation.budget_events,
        "events_per_hour": explanation.per_hour,
        "expect_traffic": traffic and {"severity": str(traffic.severity), "within_s": traffic.within_s},
        "without_traffic": describe_traffic(explanation),
        "alerts": [
            {
                "name": alert.name,
                "severity": str(alert.severity),
                "words": describe(alert, explanation.slo),
                "error_ratio": alert.ratio,
                "one_failure_fires_below_events_per_hour": below,
            }
            for alert, below in explanation.one_failure
        ],
        "detection": [
            {
                "error_ratio": row.error_ratio,
                **{
                    str(severity): first and {"window": first[0].name, "detection_s": first[1], "reset_s": first[2]}
                    for severity, first in row.first_alerts.items()
                },
            }
            for row in explanation.rows
        ],
    }


def bounds(explanation: Explanation) -> tuple[float, float, float, float]:
    """Return the logarithms of the lowest and highest error ratio, and of the shortest and longest time."""
    lowest = min((alert.ratio for alert in explanation.alerts), default=0.001)
    longest = max((alert.long_s for alert in explanation.alerts), default=3600)
    first = detection_times.first_to_trigger(explanation.alerts, 1.0)
    shortest = first[1] if first is not None else 60.0
    return math.log10(min(lowest, 0.99)), 0.0, math.log10(shortest), math.log10(longest)


def points(explanation: Explanation, severity: Severity, count: int) -> list[tuple[float, float]]:
    """Return up to `count` points (error ratio, seconds); ratios that never trigger an alert are left out."""
    low, high, _, _ = bounds(explanation)
    alerts = [alert for alert in explanation.alerts if alert.severity is severity]
    drawn = []
    for index in range(count):
        ratio = 10 ** (low + (high - low) * (index + 0.5) / count)
        first = detection_times.first_to_trigger(alerts, ratio, explanation.per_hour)
        if first is not None:
            drawn.append((ratio, first[1]))
    return drawn
