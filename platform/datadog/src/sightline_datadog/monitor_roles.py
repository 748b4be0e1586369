"""What a monitor is for: its role in an alert, its SLO and its parts, read from its body."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from enum import Enum, auto
from functools import cached_property
from typing import Any

from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.monitors import COMBINED_PAGE, GUARD_PARTS, SITE_PART, WINDOW_PART
from sightline_datadog.ownership import Mark, identify
from sightline_datadog.query.monitor import find_slo_id

_TRAFFIC = "-traffic"
_REPEATS_FAILING = re.compile(r"journey\.[^.]+\.(delayed|alone)")
"""The keys of the monitors that `combine_as` adds for a journey. They alert for the same failure as `failing`."""


class Role(Enum):
    """The share that a monitor has in an alert."""

    ALERT = auto()
    """It alerts by itself, like every monitor that Sightline did not generate."""
    TRAFFIC = auto()
    """It alerts when an SLO counts no events."""
    COMBINED_PAGE = auto()
    """It pages for all paging windows of an SLO."""
    WINDOW = auto()
    """It is such a window, and notifies nobody."""
    GUARD = auto()
    """It is one condition of a guarded alert, and notifies nobody."""
    SITE_CHECK = auto()
    """It watches a check, and the pages of its site notify in its place."""


@dataclass(frozen=True)
class ParsedMonitor:
    """A monitor, as it is declared or as Datadog returns it."""

    body: Mapping[str, Any]

    @cached_property
    def tags(self) -> tuple[str, ...]:
        """Its tags."""
        return tuple(map(str, self.body.get("tags") or ()))

    @cached_property
    def mark(self) -> Mark | None:
        """The project and the key that it was pushed with, if any."""
        return identify(Kind.MONITOR, self.body)

    @cached_property
    def role(self) -> Role:
        """Its role."""
        if not GUARD_PARTS.isdisjoint(self.tags):
            return Role.GUARD
        if WINDOW_PART in self.tags:
            return Role.WINDOW
        if COMBINED_PAGE in self.tags:
            return Role.COMBINED_PAGE
        if self.list_values(SITE_PART):
            return Role.SITE_CHECK
        if self.mark and self.mark.key.endswith(_TRAFFIC):
            return Role.TRAFFIC
        return Role.ALERT

    @property
    def is_part(self) -> bool:
        """Whether it is only a condition of an alert, and is meant to notify nobody."""
        return self.role in {Role.WINDOW, Role.GUARD, Role.SITE_CHECK}

    @property
    def part_ids(self) -> tuple[str, ...]:
        """The IDs of the monitors that it combines."""
        return list_part_ids(self.body)

    @property
    def slo_id(self) -> str | None:
        """The ID of the SLO in its own query; None unless it is an SLO alert."""
        return find_slo_id(str(self.body.get("type")), str(self.body.get("query")))

    @property
    def implied_slo(self) -> Mark | None:
        """The SLO whose traffic or journey it watches. The query of such a monitor names no SLO."""
        if self.mark is None or _REPEATS_FAILING.fullmatch(self.mark.key):
            return None
        journeys = self.list_values("journey:")
        if journeys and "service:journeys" in self.tags:
            ending = "runs" if journeys[0].endswith("-") else ""
            return replace(self.mark, kind=Kind.SLO, key=f"journeys-{journeys[0]}{ending}")
        if self.role is Role.TRAFFIC:
            return replace(self.mark, kind=Kind.SLO, key=self.mark.key.removesuffix(_TRAFFIC))
        return None

    def list_values(self, prefix: str) -> list[str]:
        """Return what follows a prefix, such as `site:`, in its tags."""
        return [tag.removeprefix(prefix) for tag in self.tags if tag.startswith(prefix)]

    def find_slo_keys(self, role: Role) -> frozenset[str]:
        """Return the values of its tag `slo` if it has this role, otherwise none. A page and its parts share them."""
        return frozenset(self.list_values("slo:") if self.role is role else ())

    def list_slo_ids(self, find: Callable[[str], Mapping[str, Any] | None]) -> set[str]:
        """Return the IDs of the SLOs in its query and in those of its parts; `find` looks a monitor up by its ID."""
        parts = [ParsedMonitor(body) for body in map(find, self.part_ids) if body]
        return {slo_id for monitor in (self, *parts) if (slo_id := monitor.slo_id)}


def explain_refusal(body: Mapping[str, Any] | None, why: str) -> str:
    """Return why Datadog refused an object; for a composite of an SLO's alerts, with the field that avoids it."""
    monitor = ParsedMonitor(body or {})
    if why and monitor.role is Role.COMBINED_PAGE:
        return f"{why}; if Datadog does not accept this page, remove `alerting.combine`, so that each window pages"
    if why and monitor.body.get("type") == "composite" and monitor.list_values("slo:"):
        return f"{why}; if Datadog does not accept this alert, remove `guard` from its SLO, so that it needs no parts"
    return why
