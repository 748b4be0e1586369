"""The meter in uWSGI's master, where the real ones must not start their threads."""

from collections import deque
from collections.abc import Callable, Mapping

from sightline_telemetry import _uwsgi
from sightline_telemetry.metrics import Meter
from sightline_telemetry.signals import Instrument

MAX_EARLY_VALUES = 10_000


class DeferredMeter:
    """Creates a meter in each worker. The first worker sends what was recorded while the app loaded."""

    def __init__(self, create: Callable[[], Meter]) -> None:
        self._create = create
        self._meter: Meter | None = None
        self._early: deque[tuple[Instrument, float, Mapping[str, str]]] = deque(maxlen=MAX_EARLY_VALUES)
        _uwsgi.run_in_worker(self._start)
        _uwsgi.run_in_first_worker(self._send_early_values)

    def _start(self) -> None:
        self._meter = self._create()

    def _send_early_values(self) -> None:
        for value in list(self._early):
            self.emit(*value)

    def emit(self, instrument: Instrument, value: float, attributes: Mapping[str, str]) -> None:
        """Record a value."""
        _uwsgi.ensure_started()
        if self._meter is None:
            self._early.append((instrument, value, attributes))
        else:
            self._meter.emit(instrument, value, attributes)

    def flush(self, timeout_s: float) -> None:
        """Send the buffered values of a worker."""
        if self._meter is not None:
            self._meter.flush(timeout_s)

    def shutdown(self, timeout_s: float) -> None:
        """Send the buffered values of a worker and stop."""
        if self._meter is not None:
            self._meter.shutdown(timeout_s)
