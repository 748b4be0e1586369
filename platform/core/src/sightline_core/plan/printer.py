"""Prints a plan: one line for each change, its fields below it, and the counts at the end."""

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING

from sightline_core.outputs.log import visible
from sightline_core.plan.changes import Action, Change, Plan

if TYPE_CHECKING:
    from sightline_core.console import Console

_SIGNS = {
    Action.CREATE: ("+", "green"),
    Action.UPDATE: ("~", "yellow"),
    Action.REPLACE: ("±", "red"),
    Action.DELETE: ("-", "red"),
    Action.UNMANAGED: ("?", "cyan"),
}


class PlanPrinter:
    """Prints plans.

    Args:
        labels: the label of each action's count, such as `to create`, in this order.
        paint: colours a text, as `Console.paint`.
        reasons: the text in brackets after a change that has no reason, by action.
    """

    def __init__(
        self,
        labels: Mapping[Action, str],
        paint: Callable[[str, str], str] = lambda text, _style: text,
        *,
        reasons: Mapping[Action, str] | None = None,
    ) -> None:
        self._labels = labels
        self._paint = paint
        self._reasons = reasons or {}

    def text(self, plan: Plan[Change]) -> str:
        """Return all changes except unchanged objects, deletions first, then the counts."""
        shown = sorted(plan.changes, key=lambda change: change.action is not Action.DELETE)
        lines = [line for change in shown if change.action is not Action.KEEP for line in self._lines(change)]
        return "\n".join([*lines, self.counts(plan)])

    def counts(self, plan: Plan[Change]) -> str:
        """Return `2 to create, 1 to update, 0 to delete, 5 unchanged`."""
        return ", ".join(f"{len(plan.of(action))} {label}" for action, label in self._labels.items())

    def _lines(self, change: Change) -> list[str]:
        sign, style = _SIGNS[change.action]
        why = change.reason or self._reasons.get(change.action, "")
        reason = f" ({why})" if why else ""
        # Names may have escape codes, or line breaks with commands for GitHub Actions.
        first = self._paint(visible(f"{sign} {change.label}{reason}"), style)
        warnings = [self._paint(visible(f"    ! {warning}"), "red") for warning in change.warnings]
        return [first, *(f"    {field}" for field in change.fields), *warnings]


def print_plan(
    plan: Plan[Change],
    console: Console,
    labels: Mapping[Action, str],
    *,
    reasons: Mapping[Action, str] | None = None,
) -> None:
    """Print a plan to stdout; the arguments are those of `PlanPrinter`."""
    printer = PlanPrinter(labels, lambda text, style: console.paint(text, style, product=True), reasons=reasons)
    console.out_lines(printer.text(plan))
