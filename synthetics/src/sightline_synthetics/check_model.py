"""What journeys and probes have in common: a name, a schedule and an owner."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_core.diagnostics import Diagnostic, Span

NAME = re.compile(r"[a-z][a-z0-9-]{0,39}")
"""Names of checks and locations, which are tags of metrics."""
NAME_HELP = "use at most 40 lower-case letters, digits and -, starting with a letter"
TAG = re.compile(r"[a-z][a-z0-9_:./-]{0,199}")
TAG_HELP = "use lower-case letters, digits and _ : . / -, starting with a letter"
MIN_INTERVAL_S = 10
MAX_INTERVAL_S = 86_400


@dataclass(frozen=True, slots=True, kw_only=True)
class Check:
    """A journey or a probe.

    Args:
        kind: `journey`, or the type of the probe.
        budget_s: the time that a try may take.
        every_s: the interval of its schedule.
        target: its own address; empty = that of the command.
        locations: where it runs; empty = everywhere.
        owner: the team, or the handle to notify, such as `@slack-web`.
        runbook: a URL.
        span: where it is declared.
    """

    name: str
    summary: str = ""
    kind: str = "journey"
    budget_s: float = 30.0
    every_s: int = 60
    target: str = ""
    tags: tuple[str, ...] = ()
    locations: tuple[str, ...] = ()
    owner: str = ""
    runbook: str = ""
    span: Span | None = None

    def runs_at(self, location: str) -> bool:
        """Whether it is scheduled at this location."""
        return not self.locations or location in self.locations


@dataclass(frozen=True, slots=True)
class Catalog:
    """The checks of a directory by name, the findings about its files, and the text of those files.

    `imported` has the files that its tests depend on, which may be outside of it.
    """

    checks: Mapping[str, Check]
    findings: tuple[Diagnostic, ...] = ()
    sources: Mapping[str, str] = field(default_factory=dict)
    imported: tuple[Path, ...] = ()
