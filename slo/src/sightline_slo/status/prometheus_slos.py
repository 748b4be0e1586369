"""The SLOs that a Prometheus server has, by the series that the rules of Sightline or Sloth record now."""

import math
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING

from sightline_core.durations import parse_seconds
from sightline_core.lookup_indexes import group_by
from sightline_slo.backends.prometheus import expressions as promql
from sightline_slo.backends.prometheus.identity import ENV_LABEL, list_labels, match_environment
from sightline_slo.model import Slo
from sightline_slo.sloth.go.formats import quote
from sightline_slo.status.model import Alert, SloStatus, State
from sightline_slo.telemetry.metrics import label
from sightline_slo.windows.notation import format_window

if TYPE_CHECKING:
    from sightline_slo.status.prometheus_api import PrometheusApi, Series

Group = tuple[tuple[str, str], ...]
"""The labels that tell a group of an SLO from its others."""

HOUR_S = 3600
MEAN_BURN = "mean_burn_rate"
_FIXED = (promql.OBJECTIVE, promql.REMAINING, promql.BURN, promql.DAYS, promql.INFO, promql.SLICE, promql.MAINTENANCE)
_ALL = "|".join([*_FIXED, f"{promql.RATIO}.+", f"{promql.TOTAL}.+", f"{promql.ERRORS}.+"])
_MEAN_BURN_QUERY = f'label_replace(avg_over_time(({promql.BURN} >= 0)[1h:1m]), "__name__", "{MEAN_BURN}", "", "")'
_BURN_RATES = (promql.BURN, promql.RATIO + format_window(HOUR_S))
_EVENTS = (promql.ERRORS, promql.TOTAL)
_WINDOWED = re.compile(f"(?:{promql.RATIO}|{promql.TOTAL})(.+)")
_ENV_LABELS = ("env", "environment", label("env"))


@dataclass(frozen=True, slots=True)
class Family:
    """The names of the labels that identify an SLO."""

    id: str
    service: str
    name: str
    severity: str


SLOTH = Family("sloth_id", "sloth_service", "sloth_slo", "sloth_severity")
NATIVE = Family("slo", "service", "slo", "severity")


@dataclass(frozen=True)
class RecordedSlo:
    """An SLO in one environment.

    Args:
        family: whose rules record it.
        labels: those that all its series have.
        series: what its rules record now, and its firing `ALERTS`, by name.
        spec: its spec, if that is known.
    """

    family: Family
    labels: Mapping[str, str]
    series: Mapping[str, Sequence[Series]]
    spec: Slo | None = None

    @property
    def key(self) -> str:
        """The key, such as `billing-availability`."""
        return self.labels[self.family.id]

    @property
    def environment(self) -> str:
        """The label `sightline_env`; empty if it has none."""
        return self.labels.get(ENV_LABEL, "")

    @property
    def budget(self) -> float:
        """The allowed share of bad events."""
        return round(1 - self.series[promql.OBJECTIVE][0][1], 12)

    @property
    def period_s(self) -> int:
        """The period; 0 if it is not recorded."""
        return round(max(self.list_values(promql.DAYS), default=0) * 86400)

    @property
    def mode(self) -> str:
        """How the budget is computed: by `events`, by `slices`, or `averaged` from ratios."""
        if self.family is SLOTH:
            return "averaged"
        has_total = any(name.startswith(promql.TOTAL) for name in self.series)
        return self._find_info("budget") or ("events" if has_total else "averaged")

    @property
    def owns_unlabelled(self) -> bool:
        """Whether its rules count the series from before the label `sightline_env`."""
        return bool(self._find_info(promql.OWNS_UNLABELLED))

    @property
    def may_be_elsewhere(self) -> bool:
        """Whether its spec is that of one among several environments, while its series name none."""
        has_siblings = self.spec is not None and bool(self.spec.environment) and not self.spec.owns_unlabelled
        return has_siblings and not _find_place(self.labels)

    @property
    def external_labels(self) -> Group:
        """The labels of its series that its spec does not explain. A server adds them for a central store."""
        written = {*list_labels(self.spec), *self.spec.labels} if self.spec else ()
        return tuple(
            pair for pair in self.labels.items() if pair[0] not in written and not pair[0].startswith("sloth_")
        )

    @property
    def has_unmatched_failures(self) -> bool:
        """Whether failures are recorded now with labels that no total has."""
        failures, totals = (self.series.get(name + format_window(self.base_s), ()) for name in _EVENTS)
        known = {frozenset({**labels, "__name__": ""}.items()) for labels, _ in totals}
        return any(rate > 0 and frozenset({**labels, "__name__": ""}.items()) not in known for labels, rate in failures)

    @cached_property
    def windows(self) -> list[int]:
        """The lengths of the windows that have series now, shortest first."""
        spelled = [match[1] for match in map(_WINDOWED.fullmatch, self.series) if match]
        return sorted({seconds for seconds in map(parse_seconds, spelled) if seconds})

    @cached_property
    def base_s(self) -> int:
        """The shortest window of its rules. It is the first to lose its series when the events stop."""
        if promql.BURN in self.series and self.windows:
            return self.windows[0]
        return min([*self.windows, promql.base_s(self.spec) if self.spec else promql.BASE_S])

    @cached_property
    def burn_rate(self) -> float | None:
        """The burn rate of the last hour in its worst group; None without events."""
        hourly = self.list_values(promql.RATIO, HOUR_S) if self.budget else []
        return max([*(ratio / self.budget for ratio in hourly), *self.list_values(MEAN_BURN)], default=None)

    def list_values(self, name: str, window_s: int = 0) -> list[float]:
        """Return the values that a series has now, without NaN."""
        series = self.series.get(name + format_window(window_s) if window_s else name, ())
        return [value for _, value in series if not math.isnan(value)]

    def select(self, name: str, window_s: int = 0) -> str:
        """Return the selector of a series, which also finds its history under labels that have been edited."""
        matchers = [f"{self.family.id}={quote(self.key)}"]
        if self.family is NATIVE:
            matchers.append(match_environment(self.environment, or_none=self.owns_unlabelled))
        if (place := _find_place(self.labels)) and not (self.family is NATIVE and self.environment):
            matchers.append(f"{place[0]}={quote(place[1])}")
        return f"{name}{format_window(window_s) if window_s else ''}{{{','.join(matchers)}}}"

    def find_group(self, labels: Mapping[str, str]) -> Group:
        """Return the group of a recorded series. A label that its rules no longer write makes no group of its own."""
        names = labels.keys() if self._current_names is None else labels.keys() & self._current_names
        return tuple(sorted((name, labels[name]) for name in names - self._own_names))

    def describe(self) -> SloStatus:
        """Return its status without figures."""
        family = self.family
        identifying = {family.id, family.service, family.name, family.severity}
        tags = {f"{name}:{value}" for name, value in self.labels.items() if name not in identifying}
        env = next((self.labels[name] for name in _ENV_LABELS if name in self.labels), "")
        if env:
            tags.add(f"env:{self.labels.get('env', env)}")
        alerts = [labels for labels, _ in self.series.get("ALERTS", ()) if family.severity in labels]
        return SloStatus(
            self.key,
            self.labels.get(family.service, ""),
            self.labels.get(family.name, self.key),
            self.period_s,
            round(100 * (1 - self.budget), 6),
            State.NO_DATA,
            firing=tuple(Alert(alert.get("alertname", ""), alert[family.severity]) for alert in alerts),
            tags=tuple(sorted(tags)),
            environment=self.environment,
            env=(env or self.environment).lower(),
        )

    def _find_info(self, name: str) -> str:
        return next((labels[name] for labels, _ in self.series.get(promql.INFO, ()) if name in labels), "")

    @cached_property
    def _own_names(self) -> set[str]:
        return {*self.labels, *(list_labels(self.spec) if self.spec else ()), "sloth_window", "__name__"}

    @cached_property
    def _current_names(self) -> set[str] | None:
        measured = [labels for name, series in self.series.items() if _WINDOWED.match(name) for labels, _ in series]
        return {name for labels in measured for name in labels} if measured else None


def list_recorded(api: PrometheusApi, now: int) -> list[RecordedSlo]:
    """Return the SLOs whose rules the server evaluates, by two requests, or three if one has no window of an hour.

    Raises:
        SightlineError: Prometheus refused a query or did not answer.
    """
    values = api.instant(f'{{__name__=~"{_ALL}"}}', now)
    by_name = group_by(values, lambda series: series[0].get("__name__"))
    burning, hourly = ({_find_key(labels) for labels, _ in by_name.get(name, ())} for name in _BURN_RATES)
    if without_hour := burning - hourly:
        values += [series for series in api.instant(_MEAN_BURN_QUERY, now) if _find_key(series[0]) in without_hour]
    alerts = [({**labels, "__name__": "ALERTS"}, 1.0) for labels, _ in api.instant('ALERTS{alertstate="firing"}', now)]
    by_key = group_by([*values, *alerts], lambda series: _find_key(series[0]))
    objectives = [labels for labels, _ in by_name.get(promql.OBJECTIVE, ())]
    recorded = []
    for (key, place), copies in group_by(objectives, lambda labels: (_find_key(labels), _find_place(labels))).items():
        if key is None:
            continue
        # Several servers behind one address each have a copy. The labels in which they differ make groups.
        labels = {name: value for name, value in copies[0].items() if all(other.get(name) == value for other in copies)}
        del labels["__name__"]
        own = [series for series in by_key[key] if _belongs(series[0], place)]
        recorded.append(RecordedSlo(key[0], labels, group_by(own, lambda series: series[0].get("__name__", ""))))
    # After a restart with new rules, the series of the old ones stay for five minutes.
    replaced = {slo.key for slo in recorded if slo.owns_unlabelled}
    return [slo for slo in recorded if slo.environment or slo.family is SLOTH or slo.key not in replaced]


def _find_key(labels: Mapping[str, str]) -> tuple[Family, str] | None:
    # Sloth's series may also have a user's label `slo`.
    return next(((family, labels[family.id]) for family in (SLOTH, NATIVE) if family.id in labels), None)


def _find_place(labels: Mapping[str, str]) -> tuple[str, str] | None:
    """Return the name and the value of the label that tells an SLO from its copies in other environments."""
    return next(((name, labels[name]) for name in (ENV_LABEL, *_ENV_LABELS) if name in labels), None)


def _belongs(labels: Mapping[str, str], place: tuple[str, str] | None) -> bool:
    """Whether a series of an SLO's key is of the SLO in this place."""
    if ENV_LABEL in labels or (place and place[0] == ENV_LABEL):
        return _find_place(labels) == place
    return place is None or labels.get(place[0], place[1]) == place[1]
