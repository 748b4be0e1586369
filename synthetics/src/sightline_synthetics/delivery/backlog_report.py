"""What a spool has not sent, for the operator."""

import json
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from dataclasses import asdict, dataclass
from itertools import groupby
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.outputs.times import format_timestamp
from sightline_synthetics.delivery.items import KEPT, Item, State
from sightline_synthetics.delivery.report import MEANINGS, Tally, describe_kinds
from sightline_synthetics.delivery.spool import Spool

_HEADINGS = {State.WAITING: "waiting for the intake", State.SENDING: "being sent", **MEANINGS}


@dataclass(frozen=True, slots=True)
class Backlog:
    """The numbers of all items that were not sent, and the latest of those that stay local."""

    tallies: tuple[Tally, ...]
    items: tuple[Item, ...]
    more: bool

    def as_json(self) -> dict[str, Any]:
        """Return the contents as a JSON object; times are Unix seconds."""
        items = [
            {name: getattr(item, name) for name in ("state", "kind", "journey", "location", "at", "total", "why")}
            | {"run_ids": item.runs.split(), "body": json.loads(item.body, parse_constant=str)}
            for item in self.items
        ]
        return {"totals": [asdict(tally) for tally in self.tallies], "items": items, "more_items": self.more}

    def describe(self) -> Iterator[str]:
        """Yield the lines of the text."""
        for state, heading in _HEADINGS.items():
            if tallies := [tally for tally in self.tallies if tally.state is state]:
                yield f"{state}: {heading}"
            for journey, group in groupby(tallies, lambda tally: tally.journey):
                own = list(group)
                first, last = min(tally.first for tally in own), max(tally.last for tally in own)
                yield f"  {journey}: {describe_kinds(own)}, from {format_timestamp(first)} to {format_timestamp(last)}"
        if self.items:
            yield ""
        for item in self.items:
            subject = f"{item.kind} of {item.journey} at {item.location}" + (f", run {item.runs}" if item.runs else "")
            yield f"{format_timestamp(item.at)}  {item.state:<11}  {subject}: {item.why}"
        if self.more:
            yield "--limit 0 lists all"


def read_backlog(path: Path, limit: int | None) -> Backlog:
    """Return the contents of a spool, with at most `limit` items.

    Raises:
        SightlineError: the file cannot be read, or a later release has written it.
    """
    try:
        with closing(Spool(path)) as spool:
            items = spool.list_items(KEPT, -1 if limit is None else limit + 1)
            return Backlog(tuple(spool.count()), tuple(items[:limit]), limit is not None and len(items) > limit)
    except (sqlite3.Error, OSError) as error:
        fix = "if the file is damaged, move it away; the runner creates a new one"
        raise SightlineError("cannot read the send queue", where=str(path), why=str(error), help=fix) from None
