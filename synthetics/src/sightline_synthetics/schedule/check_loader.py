"""Loads what a runner schedules. What cannot run is reported, and stops only itself."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.diagnostics import has_errors
from sightline_core.errors import SightlineError
from sightline_synthetics.catalog import load_catalog, select_checks
from sightline_synthetics.check_model import Check
from sightline_synthetics.schedule.maintenance import load_maintenance
from sightline_synthetics.schedule.windows import Window

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_synthetics.runner import Runner


@dataclass(frozen=True, slots=True)
class Plan:
    """The checks that can run, the maintenance windows, and whether anything had an error."""

    checks: Sequence[Check] = ()
    windows: Sequence[Window] = ()
    has_errors: bool = False
    imported: Sequence[Path] = ()


@dataclass(frozen=True, slots=True)
class Selection:
    """The checks of a directory that have one of the `names` (default: any) and all of the `tags`."""

    directory: Path
    names: Sequence[str] = field(default_factory=tuple)
    tags: Sequence[str] = field(default_factory=tuple)

    def load(self, runner: Runner, console: Console, previous: Plan | None = None) -> Plan:
        """Return the plan for a runner, and print the problems. If the windows are invalid, the previous ones stay.

        Raises:
            SightlineError: the directory is missing; without a previous plan, also if a name is unknown.
        """
        catalog = load_catalog(self.directory, runner.settings.target)
        console.findings(catalog.findings, catalog.sources)
        errors: list[SightlineError] = []
        if previous is None:
            selected = select_checks(catalog, self.names, self.tags)
        else:
            selected = [
                check
                for check in select_checks(catalog, tags=self.tags)
                if check.name in (self.names or catalog.checks)
            ]
            errors += [SightlineError(f"`{name}` is gone") for name in self.names if name not in catalog.checks]
        here = [check for check in selected if check.runs_at(runner.settings.location)]
        checks = _keep_runnable(here, runner, errors)
        windows, invalid = previous.windows if previous else (), False
        try:
            maintenance = load_maintenance(self.directory, catalog.checks.values())
        except SightlineError as error:
            errors.append(error)
        else:
            console.findings(maintenance.findings, maintenance.sources)
            invalid = has_errors(maintenance.findings)
            windows = windows if invalid else maintenance.windows
        for frame in dict.fromkeys(error.frame() for error in errors):
            console.notes(frame)
        if left_out := sorted({check.name for check in here} - {check.name for check in checks}):
            console.warn(f"not scheduled: {', '.join(left_out)}")
        return Plan(checks, windows, bool(errors) or invalid or has_errors(catalog.findings), catalog.imported)


def _keep_runnable(checks: Sequence[Check], runner: Runner, errors: list[SightlineError]) -> list[Check]:
    kept = []
    for check in checks:
        try:
            runner.find_target(check)
        except SightlineError as error:
            errors.append(error)
        else:
            kept.append(check)
    try:
        if any(check.kind == "journey" for check in kept):
            runner.journeys.require_browser()
    except SightlineError as error:
        errors.append(error)
        return [check for check in kept if check.kind != "journey"]
    return kept
