"""Counts the log records to which Datadog's rules give another status than their level."""

import logging
import threading
from collections import Counter
from collections.abc import Iterable
from typing import Any, NamedTuple

MAX_KINDS = 100
_RENAME_HELP = "Datadog takes a log's status from that field; rename it, or give it the level's name"
_NUMBER_HELP = "Datadog reads the levels 10 to 60 as info; write the level's name, as with pino's `formatters.level`"
_LOG = logging.getLogger(__name__)


class HiddenLevel(NamedTuple):
    """A record of `service` was logged at `level`, but its `field` gave it `status`. `numbered`: by a number."""

    service: str
    field: str
    level: str
    status: str
    numbered: bool = False

    @property
    def help(self) -> str:
        """How to give such records the status of their level."""
        return _NUMBER_HELP if self.numbered else _RENAME_HELP


class HiddenLevels:
    """Counts the first `MAX_KINDS` different cases, and warns once of each. Thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._counts: Counter[HiddenLevel] = Counter()

    def add(self, records: Iterable[HiddenLevel]) -> None:
        """Count stored records."""
        with self._lock:
            for hidden in records:
                if hidden not in self._counts:
                    if len(self._counts) >= MAX_KINDS:
                        continue
                    _LOG.warning("in logs of %r, `%s` turns %s into %s. %s", *hidden[:4], hidden.help)
                self._counts[hidden] += 1

    def as_data(self) -> list[dict[str, Any]]:
        """Return each case with its number of `records` and its `help`, the most frequent first."""
        with self._lock:
            cases = self._counts.most_common()
        return [{**hidden._asdict(), "records": count, "help": hidden.help} for hidden, count in cases]
