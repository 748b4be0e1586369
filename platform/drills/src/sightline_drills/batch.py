"""Runs the chosen drills of a file one after the other, once all are checked and confirmed."""

import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import TYPE_CHECKING

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.installation import EXTRAS, require_extra
from sightline_core.quantities import count_of
from sightline_core.spec import Spec
from sightline_datadog import settings
from sightline_demo import launcher, ports
from sightline_demo.interrupt import DemoInterruptedError, Interrupt
from sightline_drills.cause_watch import CauseWatch
from sightline_drills.codes import INVALID
from sightline_drills.monitors import (
    MAX_UNJUDGED_PAGING,
    PAGING,
    Selection,
    is_chosen,
    list_environments,
    select_monitors,
)
from sightline_drills.report import describe_duration
from sightline_drills.runner import Runner
from sightline_drills.shop import faults
from sightline_drills.spec import Drill, DrillFile
from sightline_drills.verdicts import DrillResult

if TYPE_CHECKING:
    from sightline_core.project.choice import Choice
    from sightline_drills.actions import ActionRunner
    from sightline_drills.shop.options import ShopOptions


@dataclass(frozen=True, slots=True)
class Batch:
    """The drills of one command; with `yes`, they start without a question."""

    spec: Spec[DrillFile]
    drills: Sequence[Drill]
    actions: ActionRunner
    console: Console
    interrupt: Interrupt
    yes: bool
    allow_muted: bool

    def check_actions(self, *, shop: bool) -> None:
        """Add a finding to the spec for each action that cannot work, and each `cause` that cannot be checked."""
        for drill in (drill for drill in self.drills if drill.cause):
            try:
                require_extra("investigate", *EXTRAS["investigate"], what="`cause`")
            except SightlineError as error:
                self.spec.report(INVALID, error.message, self.spec.span(drill, "cause"), help=error.help)
        added = faults.list_variables(ports.Ports(ports.DEFAULTS, ()), "token") if shop else {}
        actions = replace(self.actions, variables={**self.actions.variables, **added})
        for action in (action for drill in self.drills for action in (*drill.start_actions, *drill.stop_actions)):
            if action.shop and not shop:
                self.spec.report(INVALID, "`shop` needs the sample shop", self.spec.span(action), help="use --shop")
            try:
                actions.check(action)
                if action.shop:
                    faults.parse(action.shop)
            except SightlineError as error:
                self.spec.report(INVALID, error.message, self.spec.span(action), help=error.help)

    def run(self, recovery_s: float, choice: Choice) -> list[DrillResult]:
        """Run the drills against the monitors of DD_SITE or DD_HOST. None starts unless all find their monitors.

        Monitors of the project's environments that `choice` leaves out do not count.

        Raises:
            SightlineError: the monitors cannot be listed, or nobody can confirm.
        """
        from sightline_drills.monitor_source import MonitorSource

        target = settings.resolve(self.actions.environ)
        self.console.note(f"monitors: {target.host}{choice.describe()}")
        source = MonitorSource(target, self.interrupt)
        monitors = [monitor for monitor in source.list_monitors() if is_chosen(monitor, choice)]
        selections, errors = {}, {}
        for drill in self.drills:
            try:
                selections[drill.name] = select_monitors(drill, monitors, self.spec.value.monitor_tags)
            except SightlineError as error:
                errors[drill.name] = error
        if errors:
            skipped = SightlineError(f"not run, because of `{next(iter(errors))}`")
            return [DrillResult(drill).with_error(errors.get(drill.name, skipped)) for drill in self.drills]
        for drill in self.drills:
            judged = [found for key, found in selections[drill.name].items() if key != PAGING or drill.judges_pages]
            used = {env for found in judged for monitor in found for env in list_environments(monitor, choice)}
            if len(used) > 1 and not choice.only:
                self.console.warn(f"{drill.name} watches monitors of {', '.join(sorted(used))}; choose one with --env")
        self._confirm(selections, "The faults are real, and the alerts notify their recipients.")
        watch = partial(CauseWatch, self.actions.environ, None)
        runner = Runner(source, self.actions, watch, self.console.note, self.allow_muted)
        first = self.drills[0]
        return self._run_all(
            lambda drill: runner.run(drill, selections[drill.name], 0 if drill is first else recovery_s)
        )

    def run_on_shop(self, options: ShopOptions) -> list[DrillResult]:
        """Run each drill on a new sample shop.

        Raises:
            SightlineError: the extra `demo` is missing, or nobody can confirm.
        """
        launcher.require_packages("a drill on the sample shop")
        from sightline_drills.shop.launcher import run_drill

        self._confirm({}, "Each runs for some minutes, on a sample shop of its own on this machine.")
        return self._run_all(
            partial(
                run_drill,
                tags=self.spec.value.monitor_tags,
                options=options,
                actions=self.actions,
                console=self.console,
                interrupt=self.interrupt,
                allow_muted=self.allow_muted,
            )
        )

    def _confirm(self, selections: Mapping[str, Selection], warning: str) -> None:
        note = self.console.note
        for drill in self.drills:
            note(f"{drill.name}, for up to {describe_duration(drill.longest_s)}")
            for label, actions in (("start:", drill.start_actions), ("stop: ", drill.stop_actions)):
                for action in actions:
                    note(f"  {label} {self.actions.describe(action)}")
            for selector, monitors in selections.get(drill.name, {}).items():
                if selector == PAGING:
                    note(f"  pages: counted from {count_of(len(monitors), 'monitor')}")
                    continue
                for number, monitor in enumerate(monitors):
                    role = ("   or" if number else "fires") if selector in drill.fires else "quiet"
                    role = "  via" if selector.is_substitute(monitor["id"]) else role
                    note(f"  {role}: {monitor['name']} ({monitor['id']})")
            if selections and PAGING not in selections[drill.name]:
                note(f"  pages: not counted, because no monitor pages, or more than {MAX_UNJUDGED_PAGING} do")
        if self.yes:
            return
        if not sys.stdin.isatty():
            raise SightlineError(
                "cannot ask for confirmation to start faults", why="no terminal", help="review them, then use --yes"
            )
        click.confirm(f"Start {count_of(len(self.drills), 'drill')}? {warning}", abort=True, err=True)

    def _run_all(self, run: Callable[[Drill], DrillResult]) -> list[DrillResult]:
        results = []
        with self.interrupt.installed():
            for drill in self.drills:
                self.console.step(drill.name)
                try:
                    results.append(run(drill))
                except SightlineError as error:
                    results.append(DrillResult(drill).with_error(error))
                except DemoInterruptedError:
                    results.append(DrillResult(drill).with_error(SightlineError("interrupted")))
                if results[-1].errors:
                    break
        skipped = SightlineError(f"not run, because of `{results[-1].drill.name}`")
        return results + [DrillResult(drill).with_error(skipped) for drill in self.drills[len(results) :]]
