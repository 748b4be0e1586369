"""The journal of feedback: a file of JSON lines that only grows. Several processes may use it at once."""

import fcntl
import math
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

import msgspec

from sightline_core.errors import SightlineError
from sightline_secops.model.feedback import MAX_DAYS, Feedback
from sightline_secops.runtime.state import JOURNAL

_MAX_CLOCK_SKEW_S = 300


@dataclass(frozen=True, slots=True)
class Entry:
    """A line of the journal: `author` gave or revoked feedback at `time`, for a `reason`."""

    version: Literal[1]
    time: float
    did: Literal["add", "revoke"]
    author: str
    reason: str
    feedback: Feedback


def check_feedback(feedback: Feedback, now: float) -> str:
    """Return why feedback that is given now is invalid; empty if it is valid."""
    for name in ("id", "actor", "author", "reason"):
        if not getattr(feedback, name).strip():
            return f"the {name} is empty"
    if not feedback.actions or not all(feedback.actions):
        return "it names no action"
    if not math.isfinite(feedback.start) or not 0 <= feedback.start < feedback.expires:
        return "it expires before it starts"
    if feedback.expires > now + MAX_DAYS * 86400 + _MAX_CLOCK_SKEW_S:
        return f"it must expire within {MAX_DAYS} days"
    return ""


class Journal:
    """The journal in a state folder. Its methods raise a `SightlineError` if it is damaged or cannot be used."""

    def __init__(self, folder: Path) -> None:
        self._path = folder / JOURNAL
        self._seen: tuple[int, int] | None = None
        self._latest: dict[str, Entry] = {}

    def read(self) -> dict[str, Entry]:
        """Return the last entry of each feedback by its ID. It is cheap while the file does not change."""
        try:
            status = self._path.stat()
            if (seen := (status.st_size, status.st_mtime_ns)) != self._seen:
                self._latest, self._seen = self._parse(self._path.read_bytes()), seen
        except FileNotFoundError:
            return {}
        except OSError as error:
            raise SightlineError("cannot read the journal", where=str(self._path), why=str(error.strerror)) from error
        return self._latest

    def list_unrevoked(self) -> list[Feedback]:
        """Return the feedback that was not revoked. Expired feedback still covers the events of its time."""
        return [entry.feedback for entry in self.read().values() if entry.did == "add"]

    def add(self, feedback: Feedback, now: float) -> None:
        """Write down new feedback."""
        if why := check_feedback(feedback, now):
            raise SightlineError("invalid feedback", why=why)
        self._append(Entry(1, now, "add", feedback.author, feedback.reason, feedback))

    def revoke(self, feedback: Feedback, author: str, reason: str, now: float) -> None:
        """Write down that feedback no longer applies."""
        self._append(Entry(1, now, "revoke", author, reason, feedback))

    def _parse(self, content: bytes) -> dict[str, Entry]:
        latest: dict[str, Entry] = {}
        # What follows the last line break is being written, or its writer was killed.
        for number, line in enumerate(content.split(b"\n")[:-1], 1):
            try:
                entry = msgspec.json.decode(line, type=Entry) if line.strip() else None
            except (msgspec.DecodeError, UnicodeError, RecursionError) as error:
                where, help_text = f"{self._path}:{number}", "restore the line, or delete it"
                raise SightlineError("the journal is damaged", where=where, why=str(error), help=help_text) from error
            if entry and (entry.did == "revoke" or entry.feedback.id not in latest):
                latest[entry.feedback.id] = entry
        return latest

    def _append(self, entry: Entry) -> None:
        try:
            line = msgspec.json.encode(entry) + b"\n"
            with self._path.open("a+b") as file:
                fcntl.flock(file, fcntl.LOCK_EX)
                file.seek(0)
                file.truncate(file.read().rfind(b"\n") + 1)
                file.write(line)
                file.flush()
                os.fsync(file.fileno())
        except (OSError, UnicodeError) as error:
            raise SightlineError("cannot write the journal", where=str(self._path), why=str(error)) from error
