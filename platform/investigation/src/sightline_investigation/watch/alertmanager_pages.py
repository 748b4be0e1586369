"""Follows the pages of Alertmanager. It lists only what fires, so an alert that is missing needs proof of its end."""

import math
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from sightline_core.errors import SightlineError
from sightline_datadog.monitor_groups import GroupState
from sightline_investigation.alert_groups import Alert
from sightline_investigation.sources.jaeger.pages import has_tag, list_keys, list_pages, name_group, to_monitor_id
from sightline_investigation.sources.jaeger.stack import Stack
from sightline_investigation.sources.prometheus.alertmanager import Listing, list_all
from sightline_investigation.sources.prometheus.slos import find_key
from sightline_investigation.watch.model import OK, Key, State
from sightline_slo.backends.prometheus.expressions import BURN

_NO_DATA = "No Data"
_FIRING = "Alert"
_RESEND_MS = 300_000
"""By this time after a restart, Prometheus has sent its alerts again: by default it takes up to two minutes."""
_RULES = f'ALERTS{{alertstate="firing"}} or label_replace({BURN}, "recorded", "true", "", "")'


@dataclass(frozen=True, slots=True)
class _Rules:
    """What Prometheus says: the labels of its alerts, and the keys of the SLOs that have had events lately."""

    firing: Sequence[Mapping[str, str]]
    measured: frozenset[str | None]

    def is_firing(self, group: str) -> bool:
        """External labels are added on the way to Alertmanager."""
        return any(all(has_tag(group, tag) for tag in name_group(labels).split(",")) for labels in self.firing)


@dataclass(slots=True)
class AlertmanagerPages:
    """The pages of some environments, as of the last `read_states`. `problem` says why a quiet poll proves nothing."""

    stacks: Sequence[Stack]
    state: State
    tags: Sequence[str] = ()
    clock: Callable[[], float] = time.time
    problem: str | None = None
    _alerts: dict[Key, Alert] = field(default_factory=dict)
    _listed_at: dict[Key, int] = field(default_factory=dict)

    def read_states(self) -> dict[Key, GroupState]:
        """Return the state of each page that fires or is tracked, and of each SLO."""
        now = int(self.clock() * 1000)
        states: dict[Key, GroupState] = {}
        problems: list[str] = []
        self._alerts = {}
        for stack in self.stacks:
            listing = list_all(stack.alertmanagers)
            problems += listing.problems
            try:
                rules = _read_rules(stack, now)
            except SightlineError as error:
                rules = None
                problems.append(error.describe())
            for group in self._list_states(stack, listing, rules, now):
                states.setdefault((group.monitor_id, group.group), group)
        listed_at = self._listed_at | dict.fromkeys(self._alerts, now)
        self._listed_at = {key: at for key, at in listed_at.items() if key in states}
        if problems:
            problems.append("no incident ends meanwhile")
        self.problem = "; ".join(dict.fromkeys([*problems, *_check_jaegers(self.stacks)])) or None
        return states

    def describe(self, states: Sequence[GroupState], now: int) -> Iterator[Alert]:
        """Yield the alerts of groups that Alertmanager lists."""
        for group in states:
            if alert := self._alerts.get((group.monitor_id, group.group)):
                yield replace(alert, since=min(alert.since, now))

    def _list_states(self, stack: Stack, listing: Listing, rules: _Rules | None, now: int) -> Iterator[GroupState]:
        for alert, is_muted in list_pages(stack, listing.alerts, self.tags):
            self._alerts.setdefault((alert.monitor, alert.group), alert)
            yield replace(
                _build_state(alert.monitor, alert.name, alert.group, _FIRING, alert.since // 1000), muted=is_muted
            )
        tracked = [*(row for incident in self.state.incidents for row in incident.alerts), *self.state.pending]
        for row in {row.key: row for row in tracked if row.alert.symptom.env == stack.env}.values():
            has_restarted = max(self._listed_at.get(row.key, row.alert.since), now - _RESEND_MS) < listing.started_at
            status = row.status
            if rules and not (listing.problems or has_restarted or rules.is_firing(row.alert.group)):
                # An alert also ends when its service stops counting, or its rules are removed.
                status = OK if rules.measured.issuperset(list_keys(stack, [row.alert])) else _NO_DATA
            yield _build_state(row.alert.monitor, row.alert.name, row.alert.group, status, row.fired_at)
        if rules is None:
            return
        for slo in stack.slos:
            name = slo.key if stack.is_alone else f"{slo.key} in {stack.name}"
            yield _build_state(to_monitor_id(name), name, "*", OK if slo.key in rules.measured else _NO_DATA)


def _check_jaegers(stacks: Sequence[Stack]) -> Iterator[str]:
    """Yield the problems that would otherwise show only with the next page."""
    for stack in stacks:
        try:
            stack.jaeger.list_services()
        except SightlineError as error:
            yield f"{error.describe()}; pages get no cause meanwhile"


def _read_rules(stack: Stack, now: int) -> _Rules:
    series = stack.prometheus.instant(_RULES, now // 1000) if stack.prometheus else []
    own = [(labels, value) for labels, value in series if stack.includes(labels)]
    measured = (find_key(labels) for labels, value in own if "recorded" in labels and not math.isnan(value))
    return _Rules([labels for labels, _ in own if "recorded" not in labels], frozenset(measured))


def _build_state(monitor: int, name: str, group: str, status: str, fired_at: int = 0) -> GroupState:
    return GroupState(monitor, name, group, status, status == _FIRING, fired_at, muted=False, has_recipient=True)
