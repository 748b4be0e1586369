"""All limits of a run, by the names of their fields in `Settings` and `Limits`."""

from dataclasses import asdict

from sightline_secops.events.counts import Counts
from sightline_secops.events.limits import DEFAULT_LIMITS
from sightline_secops.model.settings import LIMITS, Settings

DEFAULTS = {name: getattr(Settings(), name) for name in LIMITS} | asdict(DEFAULT_LIMITS) | {"max_findings": 100_000}
EFFECTS = {name: f"{what} are dropped" for name, what in LIMITS.items()} | {
    "max_buffer_bytes": "events are scored before earlier ones can arrive",
    "max_session_bytes": "role sessions lose their owner",
    "max_requests": "requests are forgotten before their copies can arrive",
    "max_findings": "the oldest incidents and matches are deleted",
}
ORDINARY = ("max_targets", "max_visitors", "max_unraised", "max_findings")
"""A healthy detector reaches these, so no monitor alerts on them."""


def name_option(limit: str) -> str:
    """Return a limit's option without the dashes, which is also its tag."""
    return limit.replace("_bytes", "_memory").replace("_", "-")


def count_dropped(counts: Counts) -> dict[str, int]:
    """Return what exceeded each limit of a stream."""
    dropped = (counts.released_early, counts.forgotten_sessions, counts.forgotten_requests)
    return dict(zip(("max_buffer_bytes", "max_session_bytes", "max_requests"), dropped, strict=True))
