"""Queries for the pages of the console, returned in the format of its API."""

from sightline_local.reads.endpoints import find_endpoint
from sightline_local.reads.inventory import find_active_metrics, find_active_tags, find_contents, find_metric_tags
from sightline_local.reads.journey_runs import RunFilter, find_run, find_runs
from sightline_local.reads.journeys import Period, find_journey, find_journeys
from sightline_local.reads.logs import LogFilter, find_logs
from sightline_local.reads.neighbours import find_neighbours
from sightline_local.reads.overview import find_overview
from sightline_local.reads.service import find_service
from sightline_local.reads.service_map import find_service_map
from sightline_local.reads.trace_details import find_trace
from sightline_local.reads.traces import TraceFilter, find_traces

__all__ = [
    "LogFilter",
    "Period",
    "RunFilter",
    "TraceFilter",
    "find_active_metrics",
    "find_active_tags",
    "find_contents",
    "find_endpoint",
    "find_journey",
    "find_journeys",
    "find_logs",
    "find_metric_tags",
    "find_neighbours",
    "find_overview",
    "find_run",
    "find_runs",
    "find_service",
    "find_service_map",
    "find_trace",
    "find_traces",
]
