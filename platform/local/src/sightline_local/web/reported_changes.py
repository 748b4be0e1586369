"""The changes that were reported to the local backend."""

from typing import TYPE_CHECKING

from sightline_investigation.model import ChangeEvent
from sightline_investigation.reported_changes import list_changes
from sightline_local.api import dora
from sightline_local.api.events import list_events
from sightline_local.api.search_records import format_event

if TYPE_CHECKING:
    from sightline_local.backend import Backend

MAX_CHANGES = 1000
_LOOKBACK_MS = 6 * 3_600_000


def find_reported_changes(backend: Backend, start: int, end: int) -> tuple[ChangeEvent, ...]:
    """Return the newest changes of all environments, from six hours before `start` to `end` (Unix milliseconds)."""
    first = max(start - _LOOKBACK_MS, 0)
    deployments = []
    for record in backend.objects.all(dora.DEPLOYMENT):
        stored = record["attributes"]
        if stored["finished_at"] >= first * 10**6 and stored["started_at"] <= end * 10**6:
            # The repository's URL says more than the ID in Datadog's format.
            deployments.append(dora.format_record(record)["attributes"] | {"git": stored.get("git")})
    events = map(format_event, list_events(backend, (first // 1000, end // 1000 + 1)))
    return tuple(list_changes(deployments, events)[-MAX_CHANGES:])
