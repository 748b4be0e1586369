"""Histories from Prometheus: the queries of the SLI, sent to `query_range` with a step of one minute."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

import numpy as np

from sightline_slo.evaluate.history import STEP_S, History
from sightline_slo.model import Backend, Events
from sightline_slo.status.prometheus_api import PrometheusApi

if TYPE_CHECKING:
    from numpy.typing import NDArray

    from sightline_slo.model import Slo

POINTS = 10_000
"""Points per request; Prometheus allows at most 11,000 per series."""

TIMEOUT_S = 120


@dataclass(frozen=True, slots=True)
class Prometheus:
    """A Prometheus server and a time range in Unix seconds."""

    url: str
    start: int
    end: int

    def history(self, slo: Slo) -> History | None:
        """Return the bad events and all events of each minute; None if the SLI does not count events."""
        sli = slo.sli.get(Backend.PROMETHEUS)
        if not isinstance(sli, Events):
            return None
        total = self._events(sli.total.text)
        if sli.bad is not None:
            bad = self._events(sli.bad.text)
        else:
            assert sli.good is not None  # noqa: S101 - `Events` has one of the two
            bad = np.maximum(total - self._events(sli.good.text), 0)
        return History(self.start, np.minimum(bad, total), total) if total.any() else None

    def _events(self, text: str) -> NDArray[np.float64]:
        """Return the number of events in each minute: the rate at its end, times 60.

        The window is two minutes, because `rate` needs two samples and many counters are scraped once per minute.
        """
        query = text.replace("{{.window}}", "2m").replace("{{ .window }}", "2m")
        size = (self.end - self.start) // STEP_S
        values = np.zeros(size)
        api = PrometheusApi(self.url, "--history", TIMEOUT_S)
        for first in range(0, size, POINTS):
            last = min(first + POINTS, size)
            begin, end = self.start + (first + 1) * STEP_S, self.start + last * STEP_S
            for _labels, points in api.matrix(query, begin, end, STEP_S):
                for second, number in points:
                    if np.isfinite(number):
                        values[(second - self.start) // STEP_S - 1] += number * STEP_S
        return values
