"""Burn-rate alerts, independent of the spec format and the backend."""

from dataclasses import dataclass
from typing import Literal

from sightline_datadog.evaluate.monitor import cadence_s
from sightline_slo.backends.support import datadog_windows
from sightline_slo.delays import choose_window_delay_s
from sightline_slo.model import Backend, Severity, Slo, TrafficAlert

Comparator = Literal[">", ">=", "<", "<="]
Join = Literal["and", "or", "long", "short"]


@dataclass(frozen=True, slots=True)
class BurnRateAlert:
    """An alert that triggers if the burn rate exceeds a threshold in a long and in a short window.

    Args:
        name: the name of the pair of windows, such as `fast`.
        severity: page or ticket.
        long_s: the long window in seconds.
        short_s: the short window in seconds.
        burn_rate: the threshold.
        budget: the error budget, as a share of all events.
        min_events: the alert needs at least this many events in the long window.
        min_failures: the alert needs at least this many failed events in the long window.
        comparator: how burn rates are compared with the threshold. Only mutation tests change it.
        join: which windows must exceed the threshold. Only mutation tests change it.
        delay_s: how long before an evaluation the windows end, so that late points have arrived.
    """

    name: str
    severity: Severity
    long_s: int
    short_s: int
    burn_rate: float
    budget: float
    min_events: int = 0
    min_failures: int = 0
    comparator: Comparator = ">"
    join: Join = "and"
    delay_s: int = 0

    @property
    def ratio(self) -> float:
        """The error ratio that both windows must exceed."""
        return self.burn_rate * self.budget

    @property
    def cadence_s(self) -> int:
        """The interval at which Datadog evaluates it, in seconds."""
        return cadence_s(self.long_s)


AnyAlert = BurnRateAlert | TrafficAlert


def burn_rate_alerts(slo: Slo, backend: Backend) -> tuple[BurnRateAlert, ...]:
    """Return the enabled alerts of an SLO for a backend; for Datadog, some windows are replaced by equivalent ones."""
    windows = datadog_windows(slo) if backend is Backend.DATADOG else slo.alerting_windows
    return tuple(
        BurnRateAlert(
            window.name,
            window.severity,
            window.long_s,
            window.short_s,
            window.burn_rate,
            slo.budget,
            slo.guard.min_events or 0,
            slo.guard.min_failures or 0,
            delay_s=choose_window_delay_s(slo, window) if backend is Backend.DATADOG else 0,
        )
        for window in windows
    )


def list_alerts(slo: Slo, backend: Backend) -> tuple[AnyAlert, ...]:
    """Return the burn-rate alerts, and the alert on missing events if there is one."""
    return (*burn_rate_alerts(slo, backend), *filter(None, [slo.traffic_alert]))
