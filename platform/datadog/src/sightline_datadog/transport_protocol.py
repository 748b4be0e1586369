"""The answer to a request, and the protocol of what sends requests. Importing this does not import Datadog's client."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol


@dataclass(frozen=True, slots=True)
class Answer:
    """An answer: status, decoded JSON (or None), headers with lower-case names, and the address it came from."""

    status: int
    body: Any
    headers: Mapping[str, str]
    where: str = ""

    @property
    def ok(self) -> bool:
        """Whether the request succeeded."""
        return 200 <= self.status < 300

    @property
    def errors(self) -> str:
        """Datadog's error messages in one line."""
        if isinstance(self.body, dict) and self.body.get("errors"):
            given = self.body["errors"]
            return "; ".join(_words(error) for error in (given if isinstance(given, list) else [given]))
        return f"status {self.status}" + (f": {self.body}" if self.body else "")


def _words(error: object) -> str:
    if isinstance(error, dict):
        return str(error.get("detail") or error.get("title") or error)
    return str(error)


class Transport(Protocol):
    """Sends requests. An error status is an answer, too."""

    def request(self, method: str, path: str, *, query: Sequence[tuple[str, str]] = (), body: object = None) -> Answer:
        """Send a request and return the answer.

        Raises:
            NoAnswerError: there was no answer.
        """
