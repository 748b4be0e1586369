"""The version change that `sightline eks readiness` checks, and the reasons for its verdict."""

import datetime as dt
from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span
    from sightline_eks.model.fleet import Environment


def number_of(minor: str) -> int:
    """Return 36 for `1.36`."""
    return int(minor.split(".")[1])


@dataclass(frozen=True, slots=True)
class VersionChange:
    """An environment that goes from one minor version to another, or stays."""

    env: Environment
    current: str
    target: str
    today: dt.date

    @property
    def upgrades(self) -> bool:
        """Whether the target is newer."""
        return number_of(self.target) > number_of(self.current)

    @property
    def place(self) -> Span:
        """The version in the spec."""
        return self.env.document.span_of(("cluster", "version"))


@dataclass(frozen=True, slots=True)
class Reason:
    """One part of a verdict. Only `fail` blocks; `unknown` is what the files cannot tell."""

    topic: str
    status: Literal["ok", "warning", "unknown", "fail"]
    text: str
    help: str = ""
    span: Span | None = None
