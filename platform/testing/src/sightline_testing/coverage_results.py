"""What the backend's process tells pytest about the coverage."""

from __future__ import annotations

from dataclasses import dataclass
from enum import IntEnum


class State(IntEnum):
    """The result of a query. An object has the lowest of its queries, and a suite the highest of its workers."""

    NOT_COVERED = 0
    NOT_CHECKED = 1
    COVERED = 2
    EXCLUDED = 3

    @property
    def label(self) -> str:
        """The words in the report."""
        return self.name.lower().replace("_", " ")


@dataclass(frozen=True, slots=True)
class Result:
    """What one process has found for one query of a monitor, SLO or widget.

    Attributes:
        user: the object's name, file and line.
        names: what an exclusion may match.
        closeness: how much of the query the data matches; the closest worker has the best `detail`.
        detail: why it is not covered, or a warning.
    """

    user: str
    names: list[str]
    query: str
    state: int
    closeness: int = 0
    detail: str = ""
