"""The ledger of a load test: a file of JSON lines with every visit, cart and order.

Each line is written by one `write` to a file opened for appending, so that a killed run leaves complete lines. The
reader counts incomplete lines (from a full disk) and ignores them.
"""

import json
import os
from collections.abc import Callable, Iterable
from dataclasses import asdict, dataclass, field
from enum import StrEnum
from pathlib import Path
from typing import Any

from sightline_core import atomic_files
from sightline_core.files import stream_lines


class Fact(StrEnum):
    """The type of an entry."""

    VISIT = "visit"
    CART_CREATED = "cart_created"
    CART_EMPTIED = "cart_emptied"
    CART_LEFT = "cart_left"
    CHECKOUT_STARTED = "checkout_started"
    ORDER = "order"
    DECLINED = "declined"
    SYSTEM_FAILURE = "system_failure"
    UNKNOWN = "unknown"
    """The result of a checkout is unknown, also after retries with the same idempotency key."""
    GAVE_UP = "gave_up"
    """The shop failed before the checkout."""


class Ledger:
    """Writes a ledger. Entries that cannot be written (on a full disk) are counted.

    Args:
        path: the file, which is replaced; pipes and devices are written to.
        clock: returns Unix seconds.

    Attributes:
        lost: the number of entries that were not written.
        totals: the totals of the written entries.

    Raises:
        OSError: the file cannot be created.
    """

    def __init__(self, path: Path, clock: Callable[[], float]) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        descriptor = atomic_files.open_through(path)
        if descriptor is None:
            descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_APPEND, 0o644)
        self._descriptor = descriptor
        self._clock = clock
        self._incomplete = False
        self.lost = 0
        self.totals = Totals()

    def write(self, fact: Fact, visit: int, **detail: Any) -> None:
        """Write an entry; `detail` are JSON values, with amounts in minor units."""
        line = {"at": round(self._clock(), 3), "visit": visit, "fact": fact, **detail}
        data = json.dumps(line, separators=(",", ":")).encode() + b"\n"
        # After an incomplete line, begin a new one.
        if self._incomplete:
            data = b"\n" + data
        try:
            written = os.write(self._descriptor, data)
        except OSError:
            written = 0
        if written < len(data):
            self.lost += 1
            self.totals.torn_lines += written > 0
            self._incomplete = self._incomplete or written > 0
        else:
            self._incomplete = False
            _add(self.totals, fact, line)

    def close(self) -> None:
        """Close the file."""
        os.close(self._descriptor)


@dataclass(slots=True)
class Totals:
    """The totals of a ledger; `revenue` is in minor units by currency."""

    visits: int = 0
    carts: int = 0
    emptied: int = 0
    left: int = 0
    checkouts: int = 0
    orders: int = 0
    revenue: dict[str, int] = field(default_factory=dict)
    declined: dict[str, int] = field(default_factory=dict)
    system_failures: dict[str, int] = field(default_factory=dict)
    unknown: int = 0
    gave_up: int = 0
    torn_lines: int = 0

    def as_json(self) -> dict[str, Any]:
        """Return the totals as a JSON object."""
        return asdict(self)


def add_up(lines: Iterable[str]) -> Totals:
    """Return the totals of a ledger's lines."""
    result = Totals()
    for line in lines:
        try:
            entry = json.loads(line)
            fact = Fact(entry["fact"])
            valid = fact is not Fact.ORDER or isinstance(entry.get("total"), int)
        except ValueError, KeyError, TypeError, RecursionError:
            valid = False
        if not valid:
            result.torn_lines += 1
            continue
        _add(result, fact, entry)
    return result


def read_totals(path: Path) -> Totals:
    """Return the totals of the ledger at `path`.

    Raises:
        OSError: it cannot be read.
    """
    with path.open(encoding="utf-8", errors="replace") as file:
        return add_up(stream_lines(file))


_COUNTED = {
    Fact.VISIT: "visits",
    Fact.CART_CREATED: "carts",
    Fact.CART_EMPTIED: "emptied",
    Fact.CART_LEFT: "left",
    Fact.CHECKOUT_STARTED: "checkouts",
    Fact.ORDER: "orders",
    Fact.UNKNOWN: "unknown",
    Fact.GAVE_UP: "gave_up",
}


def _add(result: Totals, fact: Fact, entry: dict[str, Any]) -> None:
    if fact in _COUNTED:
        name = _COUNTED[fact]
        setattr(result, name, getattr(result, name) + 1)
    if fact is Fact.ORDER:
        currency = str(entry.get("currency", ""))
        result.revenue[currency] = result.revenue.get(currency, 0) + entry["total"]
    elif fact in {Fact.DECLINED, Fact.SYSTEM_FAILURE}:
        reasons = result.declined if fact is Fact.DECLINED else result.system_failures
        reason = str(entry.get("reason", ""))
        reasons[reason] = reasons.get(reason, 0) + 1
