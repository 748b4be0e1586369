"""Data sources for evaluating SLOs and monitors in request handlers."""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache, partial
from typing import TYPE_CHECKING

from sightline_datadog.evaluate.interface import Sources
from sightline_local.corrections import find_corrections
from sightline_local.search.event_source import EventsAndSpans

if TYPE_CHECKING:
    from sightline_local.backend import Backend


@contextmanager
def open_sources(backend: Backend, missing: str | None = None) -> Iterator[Sources]:
    """Yield the stored telemetry, as it is now, and the current objects as sources of an evaluation in this thread.

    What lacks a tag by which it is grouped is left out, as in a monitor, or else has the value `missing`.
    """
    store, objects = backend.store, backend.objects
    sources = Sources(
        store.source if missing is None else store.source.name_missing(missing),
        cache(partial(objects.get, "slo")),
        store.checks,
        EventsAndSpans(store.rows, is_strict=backend.is_strict, missing=missing),
        find_monitor=cache(partial(objects.get, "monitor")),
        find_corrections=cache(partial(find_corrections, objects)),
        find_history=backend.group_states.history,
    )
    with store.source.transaction():
        yield sources
