"""Reads the business KPIs of an investigation from the store."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_investigation.losses import Points, add_losses
from sightline_investigation.model import Report
from sightline_investigation.spans.periods import EXPORT_DELAY
from sightline_local.api.query_series import QueryWindow, default_interval, metric_lines
from sightline_local.evaluation_sources import open_sources
from sightline_local.metric_metadata import Metadata

if TYPE_CHECKING:
    from sightline_local.backend import Backend


@dataclass(frozen=True, slots=True)
class _Source:
    backend: Backend

    def read_type(self, metric: str) -> str:
        return Metadata(self.backend).describe(metric)["type"] or ""

    def read_points(self, queries: Sequence[str], start: int, end: int) -> list[Points]:
        window = QueryWindow(start, end, default_interval(end - start), self.backend.now_s())
        with open_sources(self.backend) as sources:
            return [lines.get((), {}) for _, lines in metric_lines(",".join(queries), window, sources)]


def add_stored_losses(backend: Backend, report: Report, kpis: Sequence[str]) -> Report:
    """Return a report with a loss or a gap for each KPI."""
    return add_losses(report, kpis, _Source(backend), backend.now_s() * 1000 - EXPORT_DELAY)
