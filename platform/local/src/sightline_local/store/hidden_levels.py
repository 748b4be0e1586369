"""Counts the log records to which Datadog's rules give another status than their level."""

import logging
import threading
from collections import Counter
from collections.abc import Iterable
from typing import Any, NamedTuple

MAX_KINDS = 100
_LOG = logging.getLogger(__name__)


class HiddenLevel(NamedTuple):
    """A record of `service` was logged at `level`, but its `field` gave it `status`."""

    service: str
    field: str
    level: str
    status: str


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
                    _LOG.warning("in logs of %r, `%s` turns %s into %s; see `sightline local status`", *hidden)
                self._counts[hidden] += 1

    def as_data(self) -> list[dict[str, Any]]:
        """Return each case with its number of `records`, the most frequent first."""
        with self._lock:
            return [{**hidden._asdict(), "records": count} for hidden, count in self._counts.most_common()]
