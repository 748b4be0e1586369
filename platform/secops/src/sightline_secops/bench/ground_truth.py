"""The truth about some logs: which of their events are attacks."""

from pathlib import Path
from typing import Annotated, Literal

import msgspec

from sightline_core import files
from sightline_core.errors import SightlineError
from sightline_secops.model.settings import Settings

LOGS, TRUTH = "logs", "truth.json"
"""The folder and the file of a labelled set."""

_DEFAULTS = Settings()
_HELP = "see the format in docs/secops/bench.md"


class Episode(msgspec.Struct, frozen=True):
    """One attack, with the IDs of its events.

    The actors and the times, in seconds since 1970, are for readers; a score takes them from the events.
    """

    name: str
    kind: str
    events: Annotated[tuple[str, ...], msgspec.Meta(min_length=1)]
    story: str = ""
    actors: tuple[str, ...] = ()
    start: float = 0.0
    end: float = 0.0


class Chore(msgspec.Struct, frozen=True):
    """Unusual honest work, with the IDs of its events and of those that controllers sent because of it."""

    name: str = ""
    events: tuple[str, ...] = ()
    consequences: tuple[str, ...] = ()


class Truth(msgspec.Struct, frozen=True):
    """The attacks and the chores in some logs, and the detector's settings for them."""

    version: Literal["sightline/secops-truth/v1"]
    episodes: tuple[Episode, ...]
    budget: Annotated[int, msgspec.Meta(ge=1)] = _DEFAULTS.budget
    shadow_s: Annotated[float, msgspec.Meta(ge=0)] = _DEFAULTS.shadow_s
    harmless: tuple[Chore, ...] = ()


def read_truth(path: Path) -> Truth:
    """Read a truth file; unknown keys, such as a credit, are ignored.

    Raises:
        SightlineError: it cannot be read or is invalid.
    """
    text = files.read_text(path, help=f"name a folder with `{LOGS}` and `{TRUTH}`")
    try:
        return msgspec.json.decode(text, type=Truth)
    except (msgspec.DecodeError, RecursionError) as error:
        raise SightlineError("invalid truth file", where=str(path), why=str(error), help=_HELP) from None


def format_truth(episodes: tuple[Episode, ...]) -> bytes:
    """Return the content of a truth file with the default settings."""
    return msgspec.json.format(msgspec.json.encode(Truth("sightline/secops-truth/v1", episodes))) + b"\n"
