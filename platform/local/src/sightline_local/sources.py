"""Data sources for evaluating SLOs and monitors in request handlers."""

from __future__ import annotations

from functools import cache, partial
from typing import TYPE_CHECKING

from sightline_datadog.evaluate.interface import Sources
from sightline_local.corrections import find_corrections

if TYPE_CHECKING:
    from sightline_local.backend import Backend


def create_sources(backend: Backend) -> Sources:
    """Return the stored telemetry and the current objects as sources of an evaluation."""
    store, objects = backend.store, backend.objects
    return Sources(
        store.source,
        cache(partial(objects.get, "slo")),
        store.checks,
        store.events,
        find_monitor=cache(partial(objects.get, "monitor")),
        find_corrections=cache(partial(find_corrections, objects)),
        find_history=backend.group_states.history,
    )
