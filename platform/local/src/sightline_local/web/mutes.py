"""Tells the console which monitors are muted, and until when."""

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.group_state import FOREVER, Muting
from sightline_datadog.evaluate.states import State
from sightline_local.api.downtime_match import KIND, list_active
from sightline_local.api.downtime_schedules import list_rules
from sightline_local.evaluator.downtimes import ActiveDowntimes

if TYPE_CHECKING:
    from sightline_local.backend import Backend


def describe_muting(muting: Muting | None) -> dict[str, int | None] | None:
    """Return it in the format of the API: `until` is in Unix milliseconds, and None if it has no end."""
    if muting is None:
        return None
    return {"until": None if muting.until == FOREVER else int(muting.until * 1000)}


class Mutes:
    """The downtimes at this moment. They are matched as the evaluator does it, but without waiting for its next run."""

    def __init__(self, backend: Backend) -> None:
        self._backend = backend
        self.match = backend.objects.derive(KIND, ActiveDowntimes, backend.now_s()).match

    def describe(self, monitors: Iterable[Mapping[str, Any]]) -> dict[str, int | None] | None:
        """Return until when none of these monitors notifies; None if one does. Of groups, those that alert count."""
        mutings: list[Muting | None] = []
        for monitor in monitors:
            states = self._backend.group_states.groups(str(monitor["id"]))
            alerting = [group for group, state in states.items() if state.state is State.ALERT]
            mutings += map(self.match(monitor), alerting or states or [()])
        if None in mutings:
            return None
        return describe_muting(min(filter(None, mutings), key=lambda muting: muting.until, default=None))


def list_own_downtimes(backend: Backend, monitor: Mapping[str, Any]) -> list[str]:
    """Return the IDs of the active downtimes whose cancellation affects neither another monitor nor a later day."""
    active = list_active(backend.objects, monitor, backend.now_s())
    return [body["uuid"] for body, _ in active if body["monitor_id"] is not None and not list_rules(body)]
