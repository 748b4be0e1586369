"""The units that metrics were sent with."""

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from sightline_local.store.metric_scans import Rows
    from sightline_local.store.writer import Writer

_PREFIX = "unit:"
_MAX_UNIT_LENGTH = 63  # OpenTelemetry's limit


class Units:
    """Units in UCUM by metric, kept in the table `facts`. The first one of a metric since the start is taken."""

    def __init__(self, rows: Rows, writer: Writer) -> None:
        self._writer = writer
        self._stored: dict[str, str] = dict(rows("SELECT key, value FROM facts WHERE starts_with(key, ?)", (_PREFIX,)))
        self._seen: set[str] = set()

    def get(self, metric: str) -> str:
        """Return the unit of a metric; empty if it has none."""
        return self._stored.get(_PREFIX + metric, "")

    def record(self, metric: str, unit: str) -> None:
        """Keep the unit of a metric."""
        if metric in self._seen or len(unit) > _MAX_UNIT_LENGTH:
            return
        self._seen.add(metric)
        key = _PREFIX + metric

        def save(cursor: Any) -> None:
            cursor.execute("DELETE FROM facts WHERE key = ?", (key,))
            cursor.execute("INSERT INTO facts VALUES (?, ?)", (key, unit))

        if self.get(metric) != unit:
            self._stored[key] = unit
            self._writer.run_job(save)
