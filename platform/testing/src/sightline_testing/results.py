"""What the fixture returns."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, TypeVar

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

Record = TypeVar("Record")


@dataclass(frozen=True, slots=True)
class Span:
    """A span. IDs are decimal texts as in Datadog's API, so `trace_id` has the lower 64 bits. A root has no parent."""

    service: str
    name: str
    resource: str
    error: bool
    trace_id: str
    span_id: str = field(repr=False)
    parent_id: str | None = field(repr=False)
    duration_ns: int = field(repr=False)
    tags: Mapping[str, Any] = field(repr=False)


@dataclass(frozen=True, slots=True)
class Log:
    """A log record. Its IDs are those of a `Span`, or None. The names of nested attributes have dots."""

    service: str
    status: str
    message: str
    trace_id: str | None
    span_id: str | None = field(repr=False)
    attributes: Mapping[str, Any] = field(repr=False)


class EmptyResult(list[Record]):
    """An empty list that says in a failed assertion what was searched for."""

    def __init__(self, call: str, hint: str = "") -> None:
        super().__init__()
        self._text = f"{call} found nothing" + (f"; {hint}" if hint else "")

    def __repr__(self) -> str:
        return f"[] ({self._text})"


@dataclass(frozen=True, slots=True)
class MonitorResult:
    """A monitor at the end of a simulation.

    Attributes:
        key: its key in the project.
        state: that of its worst group: `OK`, `WARN`, `ALERT`, `NO DATA` or `NOT EVALUATED`.
        reason: the numbers behind the state, in words.
        after_s: the simulated seconds until it alerted, 0 if it did so in the baseline; None if it did not alert.
        groups: the groups that alerted, such as `provider:acme`; `*` for a monitor without groups.
    """

    key: str
    state: str
    reason: str
    after_s: int | None = None
    groups: Sequence[str] = ()

    def __str__(self) -> str:
        alerted = ""
        if self.after_s is not None:
            when = f"after {_format_seconds(self.after_s)}" if self.after_s else "in the baseline already"
            alerted = f", alerted {when}" + ("" if list(self.groups) == ["*"] else f" for {'; '.join(self.groups)}")
        return f"{self.key}: {self.state}{alerted}: {self.reason}"


def indent(lines: Iterable[object]) -> str:
    """Return the lines below a heading."""
    return "".join(f"\n  {line}" for line in lines)


def _format_seconds(seconds: int) -> str:
    parts = {"d": seconds // 86_400, "h": seconds // 3600 % 24, "m": seconds // 60 % 60, "s": seconds % 60}
    return "".join(f"{count}{unit}" for unit, count in parts.items() if count)
