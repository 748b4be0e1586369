"""A plan: the change of each object, in the order in which they are applied."""

from dataclasses import dataclass, field
from enum import StrEnum
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, has_errors

if TYPE_CHECKING:
    from sightline_core.plan.diff import FieldChange


class Action(StrEnum):
    """What is done with an object. `UNMANAGED` ones are not declared; they are shown, but not changed."""

    CREATE = "create"
    UPDATE = "update"
    REPLACE = "replace"
    DELETE = "delete"
    UNMANAGED = "unmanaged"
    KEEP = "keep"

    @property
    def modifies(self) -> bool:
        """Whether applying it changes anything."""
        return self not in {Action.UNMANAGED, Action.KEEP}


@dataclass(frozen=True, slots=True)
class Change:
    """The change of one object. Each system adds the fields that it needs to apply it."""

    action: Action
    kind: str
    key: str
    fields: tuple[FieldChange, ...] = field(default=(), kw_only=True)
    reason: str = field(default="", kw_only=True)

    @property
    def name(self) -> str:
        """The name of the object in messages, such as `slo payments-success`."""
        return f"{self.kind} {self.key}"

    @property
    def label(self) -> str:
        """The name of the object in a printed plan."""
        return self.name

    @property
    def warnings(self) -> tuple[str, ...]:
        """The lines that a printed plan shows below the fields."""
        return ()


@dataclass(frozen=True, slots=True)
class Plan[ChangeT: Change]:
    """The changes of all objects. If a problem is an error, the plan cannot be applied."""

    changes: tuple[ChangeT, ...]
    problems: tuple[Diagnostic, ...] = field(default=(), kw_only=True)

    def of(self, *actions: Action) -> tuple[ChangeT, ...]:
        """Return the changes with one of these actions."""
        return tuple(change for change in self.changes if change.action in actions)

    @property
    def pending(self) -> tuple[ChangeT, ...]:
        """The changes that applying the plan makes."""
        return tuple(change for change in self.changes if change.action.modifies)

    @property
    def blocked(self) -> bool:
        """Whether a problem is an error."""
        return has_errors(self.problems)

    @property
    def empty(self) -> bool:
        """Whether there is nothing to apply."""
        return not self.pending
