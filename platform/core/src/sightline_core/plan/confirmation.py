"""Ask for confirmation before a plan is applied."""

import sys
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING

import click

from sightline_core.errors import SightlineError
from sightline_core.plan.changes import Action, Change, Plan
from sightline_core.plan.printer import PlanPrinter

if TYPE_CHECKING:
    from sightline_core.console import Console


def confirm(
    plan: Plan[Change],
    target: str,
    console: Console,
    labels: Mapping[Action, str],
    *,
    printed: bool = False,
    rebuild: Callable[[], Plan[Change]] | None = None,
) -> None:
    """Ask whether to apply a plan, and show it unless the user already sees it.

    Args:
        plan: the plan.
        target: the server that would be changed.
        console: where the plan is shown.
        labels: as `PlanPrinter` takes them.
        printed: whether the plan was already printed to stdout.
        rebuild: plans again after the answer, because the remote state may have changed in the meantime.

    Raises:
        SightlineError: there is no terminal, or the new plan differs from the confirmed one.
        click.Abort: the answer is no.
    """
    if not (printed and console.results_visible):
        console.notes(PlanPrinter(labels, console.paint).text(plan))
    if not sys.stdin.isatty():
        raise SightlineError(
            f"cannot ask for confirmation to change {target}",
            why="no terminal",
            help="review the plan above, then use --yes",
        )
    click.confirm(f"Apply these changes to {target}?", abort=True, err=True)
    if rebuild is not None and rebuild() != plan:
        raise SightlineError("remote state changed since the plan", help="plan again")
