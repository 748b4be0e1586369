"""A plan as text."""

from sightline_core.plan.changes import Action, Change, Plan
from sightline_core.plan.diff import FieldChange
from sightline_core.plan.printer import PlanPrinter

LABELS = {Action.CREATE: "to create", Action.REPLACE: "to replace", Action.KEEP: "unchanged"}
PLAN = Plan(
    (
        Change(Action.CREATE, "cluster", "one"),
        Change(Action.REPLACE, "group", "two", fields=(FieldChange("size", 1, 2),), reason="size cannot change"),
        Change(Action.UNMANAGED, "role", "a\n::error::b"),
        Change(Action.KEEP, "role", "four"),
    )
)


def test_changes_fields_and_counts_are_printed() -> None:
    """A line break in a name does not start a new line, which CI systems could read as a command."""
    assert PlanPrinter(LABELS).text(PLAN).splitlines() == [
        "+ cluster one",
        "± group two (size cannot change)",
        "    size: 1 → 2",
        "? role a ::error::b",
        "1 to create, 1 to replace, 1 unchanged",
    ]


def test_a_plan_without_changes_is_empty() -> None:
    """Unmanaged and unchanged objects are not changes."""
    assert [change.key for change in PLAN.pending] == ["one", "two"]
    assert not PLAN.empty
    assert Plan(PLAN.changes[2:]).empty
