"""Marks: what the parameters of an event show, such as that something was made public.

A mark comes from values that the API defines, or from comparing two names. It never comes from the words of a name
that a user chose, or from the user agent. It describes the request, whether or not that succeeded.
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from sightline_secops.knowledge import cloudtrail_marks, kubernetes_marks, vault_marks
from sightline_secops.knowledge.tables import load_table
from sightline_secops.model.events import Source
from sightline_secops.model.techniques import Meaning

MARKS: Mapping[str, Meaning] = load_table("marks")
"""The risk of a mark is that of an event that has it, whatever its action."""

_RANKS = {mark: (-meaning.risk, mark) for mark, meaning in MARKS.items()}
_FINDERS: Mapping[str, Callable[[str, dict[str, Any]], Iterable[str]]] = {
    "cloudtrail": cloudtrail_marks.find_marks,
    "kubernetes": kubernetes_marks.find_marks,
    "vault": vault_marks.find_marks,
}


def find_marks(source: Source, action: str, record: Mapping[str, Any]) -> tuple[str, ...]:
    """Return the marks of a raw record of any shape, the riskiest first."""
    finder = _FINDERS.get(source)
    marks = finder(action, record if isinstance(record, dict) else dict(record)) if finder else ()
    return tuple(sorted(set(marks), key=_RANKS.__getitem__)) if marks else ()
