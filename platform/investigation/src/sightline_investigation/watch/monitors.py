"""Reads the states of the monitors that are watched."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from sightline_core.errors import SightlineError
from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.monitor_groups import GroupState, has_tags, is_paging, list_states
from sightline_datadog.sync.endpoints import Query
from sightline_datadog.sync.listing import WITH_STATES, list_monitors, read_monitor
from sightline_datadog.sync.responses import RefusedKeysError
from sightline_datadog.transport_protocol import Transport
from sightline_investigation.alert_groups import Alert
from sightline_investigation.metrics.analysis import abridge
from sightline_investigation.sources.datadog.alerts import find_values, read_symptoms
from sightline_investigation.sources.datadog.api import Api
from sightline_investigation.watch.model import Key

Body = dict[str, Any]
_PARTS_VALID_MS = 600_000  # finding the parts of composites takes the list of all monitors
_MAX_LOOKUPS = 10  # in a poll, of monitors that have left the list


@dataclass(frozen=True, slots=True)
class Selection:
    """The monitors to watch: those with one of `tags`, if there are any, that `matches` accepts.

    With `env`, the alerts of other environments are ignored.
    """

    tags: tuple[str, ...] = ()
    matches: Callable[[Mapping[str, Any]], bool] = is_paging
    env: str = ""
    description: str = "all paging monitors"

    def is_listed(self, monitor: Mapping[str, Any]) -> bool:
        """Whether Datadog should list a monitor when it is asked for those with one of `tags`."""
        return not self.tags or any(has_tags(monitor.get("tags") or (), [tag]) for tag in self.tags)

    def includes(self, monitor: Mapping[str, Any]) -> bool:
        """Whether `matches` accepts a monitor, and neither its query nor its tags give it to another environment."""
        if not self.matches(monitor):
            return False
        if not self.env:
            return True
        envs = find_values("env", (), [str(monitor.get("query"))], monitor.get("tags") or ())
        return not envs or self.env in envs


@dataclass(slots=True)
class MonitorReader:
    """The watched monitors, as of the last `read_states`. Its methods raise `SightlineError` if the API fails.

    Attributes:
        unlisted: the names of watched monitors, by ID, that have left the list and are not known to be deleted.
    """

    transport: Transport
    selection: Selection
    is_local: bool = False
    unlisted: dict[int, str] = field(default_factory=dict)
    _monitors: dict[int, Body] = field(default_factory=dict)
    _watched: dict[int, str] = field(default_factory=dict)
    _all_parts: frozenset[str] = frozenset()
    _parts_read_at: int | None = None

    @property
    def problem(self) -> str | None:
        """Why a quiet poll does not show that all is well."""
        if not self.unlisted:
            return None
        return f"Datadog's list of monitors is incomplete: it lacks {abridge(list(self.unlisted.values()))}"

    def read_states(self) -> dict[Key, GroupState]:
        """Return the state of each watched group. A part of a composite that notifies nobody counts as muted."""
        filters = [[("monitor_tags", tag)] for tag in self.selection.tags] or [[]]
        listed = {body["id"]: body for tagged in filters for body in self._list((*WITH_STATES, *tagged))}
        self._monitors = listed | self._look_up_unlisted(listed)
        watched = list(filter(self.selection.includes, self._monitors.values()))
        self._watched = self.unlisted | {body["id"]: body["name"] for body in watched}
        parts = {part for body in self._monitors.values() for part in list_part_ids(body)}
        states = {}
        for body in watched:
            options = dict(body.get("options") or {})
            if not self.is_local:
                # Datadog also lists downtimes there that have not begun. Those that have are in `matching_downtimes`.
                options.pop("silenced", None)
            has_warning = (options.get("thresholds") or {}).get("warning") is not None
            for state in list_states({**body, "options": options}, find_part=self._monitors.get):
                is_silent_part = str(body["id"]) in parts and not state.has_recipient
                # The time of the last alert may be that of a warning.
                fired_at = 0 if has_warning and not state.firing else state.fired_at
                key = (state.monitor_id, state.group)
                states[key] = replace(state, muted=state.muted or is_silent_part, fired_at=fired_at)
        return states

    def describe(self, states: Sequence[GroupState], now: int) -> Iterator[Alert]:
        """Yield the alerts of groups, without those of other environments and of parts that notify nobody."""
        states = [state for state in states if state.has_recipient or not self._is_part(state.monitor_id, now)]
        groups = [(self._monitors[state.monitor_id], state.group) for state in states]
        symptoms = read_symptoms(
            Api(self.transport, answered=True), self._monitors.values(), groups, self.selection.env
        )
        for state, symptom in zip(states, symptoms, strict=True):
            if not self.selection.env or symptom.env == self.selection.env:
                yield Alert(state.monitor_id, state.group, state.title, min(state.fired_at * 1000 or now, now), symptom)

    def _look_up_unlisted(self, listed: Mapping[int, Body]) -> dict[int, Body]:
        """Update `unlisted`, and return those of its monitors that could be read alone. A list can be incomplete."""
        self.unlisted = {number: name for number, name in self._watched.items() if number not in listed}
        found = {}
        for number in list(self.unlisted)[:_MAX_LOOKUPS]:
            try:
                body = read_monitor(self.transport, number)
            except SightlineError:
                break  # It stays unlisted, and must not hold up the alerts of the others.
            if body and self.selection.is_listed(body):
                found[number] = body
            else:
                del self.unlisted[number]
        return found

    def _is_part(self, monitor_id: int, now: int) -> bool:
        if self._parts_read_at is None or now >= self._parts_read_at + _PARTS_VALID_MS:
            self._all_parts = frozenset(part for body in self._list(()) for part in list_part_ids(body))
            self._parts_read_at = now
        return str(monitor_id) in self._all_parts

    def _list(self, query: Query) -> list[Body]:
        try:
            return list_monitors(self.transport, query)
        except RefusedKeysError as error:
            message = "Datadog refused the keys"
            raise RefusedKeysError(message, where=error.where, why=error.why, help=error.help) from error
