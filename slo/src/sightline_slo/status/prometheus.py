"""The status of SLOs from Prometheus, read from the series of the recording rules of Sightline or Sloth."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by
from sightline_slo.status.model import Alert, SloStatus, state_of

if TYPE_CHECKING:
    from sightline_slo.status.prometheus_api import PrometheusApi

POINTS = 120
"""The number of points of a history."""
OBJECTIVE, REMAINING, BURN, DAYS = (
    "slo:objective:ratio",
    "slo:period_error_budget_remaining:ratio",
    "slo:current_burn_rate:ratio",
    "slo:time_period:days",
)
HOURLY_ERRORS = "slo:sli_error:ratio_rate1h"
"""Recorded for the usual alert windows. `BURN` covers only the shortest window, five minutes."""
_ALL = f"{OBJECTIVE}|{REMAINING}|{BURN}|{DAYS}|{HOURLY_ERRORS}"
_MEAN_BURN = "mean_burn_rate"
_MEAN_BURN_QUERY = f'label_replace(avg_over_time(({BURN} >= 0)[1h:1m]), "__name__", "{_MEAN_BURN}", "", "")'
_ENV_LABELS = ("env", "environment")
Series = tuple[Mapping[str, str], float]


@dataclass(frozen=True, slots=True)
class _Labels:
    """The names of the labels that identify an SLO."""

    id: str
    service: str
    name: str
    severity: str

    def names(self) -> set[str]:
        return {self.id, self.service, self.name, self.severity, "__name__"}


FAMILIES = (
    _Labels("sloth_id", "sloth_service", "sloth_slo", "sloth_severity"),
    _Labels("slo", "service", "slo", "severity"),
)
"""Sloth's labels are checked first, because its series may also have a user-defined label `slo`."""


def _family(labels: Mapping[str, str]) -> _Labels | None:
    return next((family for family in FAMILIES if family.id in labels), None)


def _key(labels: Mapping[str, str]) -> str:
    family = _family(labels)
    return labels[family.id] if family else ""


def _env(labels: Mapping[str, str]) -> str:
    return next((labels[name].lower() for name in _ENV_LABELS if name in labels), "")


def _belongs(labels: Mapping[str, str], env: str) -> bool:
    """Whether a series of an SLO's key may be of the SLO in this environment."""
    return not env or _env(labels) in {"", env}


def read(api: PrometheusApi, now: int, *, history: bool) -> dict[str, SloStatus]:
    """Return the status of each SLO by its label: SLOs of one key are told apart by the label `env`.

    It takes two requests, one more with `history`, and one more if an SLO has no window of an hour.

    Raises:
        SightlineError: Prometheus refused a query or did not answer.
    """
    values = api.instant(f'{{__name__=~"{_ALL}"}}', now)
    keys = {
        name: {_key(labels) for labels, _ in values if labels.get("__name__") == name} for name in (BURN, HOURLY_ERRORS)
    }
    if without_hour := keys[BURN] - keys[HOURLY_ERRORS]:
        values += [series for series in api.instant(_MEAN_BURN_QUERY, now) if _key(series[0]) in without_hour]
    alerts = [({**labels, "__name__": "ALERTS"}, 1.0) for labels, _ in api.instant('ALERTS{alertstate="firing"}', now)]
    by_key = group_by([*values, *alerts], lambda series: _key(series[0]))
    statuses: dict[str, SloStatus] = {}
    for labels, objective in values:
        if labels.get("__name__") == OBJECTIVE and (family := _family(labels)):
            own = [series for series in by_key[_key(labels)] if _belongs(series[0], _env(labels))]
            status = _make_status(labels, objective, own, family)
            statuses.setdefault(status.label, status)
    return _with_history(api, statuses, now) if history and statuses else statuses


def _make_status(labels: Mapping[str, str], objective: float, series: Sequence[Series], family: _Labels) -> SloStatus:
    known = [(own, value) for own, value in series if not math.isnan(value)]
    named = group_by(known, lambda pair: pair[0].get("__name__"))
    left = [value for _, value in named.get(REMAINING, ())]
    days = named[DAYS][0][1] if DAYS in named else 0.0
    budget = round(1 - objective, 12)
    burn_rates = [value / budget for _, value in named.get(HOURLY_ERRORS, ()) if budget]
    burn_rates += [value for _, value in named.get(_MEAN_BURN, ())]
    # An SLO with `by` has one series for each group; the status is that of the worst group.
    worst = min(left, default=None)
    note = f"status of the worst of {len(left)} groups" if len(left) > 1 else ""
    error = ""
    if burn_rates and all(own.get("__name__") != REMAINING for own, _ in series):
        error = f"it has events, but no series {REMAINING}; check its recording rules"
    return SloStatus(
        labels[family.id],
        labels.get(family.service, ""),
        labels.get(family.name, labels[family.id]),
        round(days * 86400),
        round(objective * 100, 6),
        state_of(None if worst is None else worst * 100),
        None if worst is None else 100 * (1 - budget * (1 - worst)),
        None if worst is None else worst * 100,
        max(burn_rates, default=None),
        tuple(
            Alert(alert.get("alertname", ""), alert[family.severity])
            for alert, _ in named.get("ALERTS", ())
            if family.severity in alert
        ),
        tuple(sorted(f"{key}:{value}" for key, value in labels.items() if key not in family.names())),
        note=error or note,
        env=_env(labels),
        error=error,
        warnings=("no events in the last hour, so the budget may be out of date",) if left and not burn_rates else (),
    )


def _with_history(api: PrometheusApi, statuses: dict[str, SloStatus], now: int) -> dict[str, SloStatus]:
    longest = max(status.period_s for status in statuses.values()) or 30 * 86400
    matrix = api.matrix(REMAINING, now - longest, now, max(longest // POINTS, 1))
    by_key = group_by(matrix, lambda series: _key(series[0]))
    result = {}
    for label, status in statuses.items():
        worst: dict[int, float] = {}
        for labels, points in by_key.get(status.key, ()):
            for second, value in points if _belongs(labels, status.env) else ():
                if second >= now - status.period_s and not math.isnan(value):
                    worst[second] = min(worst.get(second, 100 * value), 100 * value)
        result[label] = replace(status, history=tuple(sorted(worst.items())))
    return result
