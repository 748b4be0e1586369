"""Gives the shop a past, so that its SLOs have budgets and a monthly report.

Like a drill, it repeats a sample. That of a drill is measured; this one is written down, because it must be there
before the shop starts, and must not repeat a slow start or a visitor's fault for months.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any, Literal

from sightline_local.reads import find_contents
from sightline_local.reads.inventory import GENERATED_UNTIL
from sightline_local.simulation.sample import Sample, write_metrics
from sightline_local.store import Store
from sightline_local.store.bins import find_bin, summarise
from sightline_local.store.metric_buffer import floor_to_slice

TAG = "history:generated"
GAP_S = 6 * 3600
"""The longest window of a page. Healthy history within it would delay the pages."""
_HOUR_S = 3600
_DAY_S = 24 * _HOUR_S
_LENGTH_S = 91 * _DAY_S  # for the report's month and the one before; the backend keeps 92 days
_LAST_OUTAGE_S = 4 * _DAY_S  # before the end, and beyond the windows of all alerts
_OUTAGE_EVERY_S = 29 * _DAY_S // 2
_OUTAGE_S = 25 * 60
_ORDERS = 0.6  # per visit
_JOURNEYS = 1 / 300  # per visit
_FAST_S = 0.04
_SLOW_S = 1.2
_POST = "http.request.method:post"
_SERVICES = (
    # The service, its requests per visit, the shares that fail and that are slow, and what its SLOs filter by.
    ("storefront", 4.5, 0.0009, 0.012, ("http.request.method:get",)),
    ("storefront", 2.4, 0.0003, 0.012, (_POST,)),
    ("catalog", 4.0, 0.0004, 0.021, ("http.route:/products",)),
    ("cart", 3.0, 0.0001, 0.006, (_POST,)),
    ("orders", _ORDERS, 0.0011, 0.031, (_POST,)),
    ("payments", _ORDERS, 0.0007, 0.017, (_POST,)),
    ("fulfilment", _ORDERS, 0.0005, 0.004, ()),
)


@dataclass(frozen=True, slots=True)
class _Events:
    """So many events for each visit. Those with a duration are values of a distribution."""

    metric: str
    service: str
    tags: tuple[str, ...]
    count: float
    duration_s: float | None = None


def generate_history(store: Store, env: str, now: int) -> None:
    """Write three months with one visit a second that end `GAP_S` ago, unless the store has any data."""
    contents = find_contents(store, now * 1000)
    if contents["first"] or contents["generated_until"] or store.index.names():
        return
    end = floor_to_slice(now - GAP_S)
    hour = _build_sample(store, env, _list_usual(), _HOUR_S)
    outage = _build_sample(store, env, _list_outage(), _OUTAGE_S)
    outages = range(end - _LAST_OUTAGE_S, end - _LENGTH_S, -_OUTAGE_EVERY_S)

    def write(cursor: Any) -> None:
        write_metrics(cursor, hour, 1 / _HOUR_S, end - _LENGTH_S, end, step=_HOUR_S)
        write_metrics(cursor, outage, 1 / _OUTAGE_EVERY_S, outages[-1], end, step=_OUTAGE_EVERY_S)
        cursor.execute("INSERT INTO facts VALUES (?, ?)", (GENERATED_UNTIL, str(end)))

    store.write(write)


def _list_usual() -> Iterator[_Events]:
    for service, requests, failed, slow, tags in _SERVICES:
        yield _Events("http.server.requests", service, (*tags, "outcome:good"), requests * (1 - failed))
        yield _Events("http.server.requests", service, (*tags, "outcome:bad"), requests * failed)
        yield _Events("http.server.request.duration", service, tags, requests * (1 - slow), _FAST_S)
        yield _Events("http.server.request.duration", service, tags, requests * slow, _SLOW_S)
    yield _Events("shop.payments.attempted", "payments", (), _ORDERS)
    yield _Events("shop.payments.failed", "payments", ("failure_class:system",), _ORDERS * 0.0007)
    yield _Events("shop.orders.placed", "orders", ("outcome:accepted",), _ORDERS)
    yield _Events("shop.orders.fulfilled", "fulfilment", (), _ORDERS)
    yield _Events("shop.orders.fulfilment.duration", "fulfilment", (), _ORDERS * 0.997, 1.0)
    yield _Events("shop.orders.fulfilment.duration", "fulfilment", (), _ORDERS * 0.003, 90.0)
    yield _Events("sightline.journey.runs", "journeys", ("journey:buy", "outcome:passed"), _JOURNEYS)


def _list_outage() -> Iterator[_Events]:
    """Yield what failing payments add: customers try again."""
    yield _Events("shop.payments.attempted", "payments", (), _ORDERS)
    yield _Events("shop.payments.failed", "payments", ("failure_class:system",), _ORDERS)
    yield _Events("sightline.journey.runs", "journeys", ("journey:buy", "outcome:failed"), _JOURNEYS)
    for service in ("storefront", "orders", "payments"):
        yield _Events("http.server.requests", service, (_POST, "outcome:bad"), _ORDERS)


def _build_sample(store: Store, env: str, listed: Iterable[_Events], visits: int) -> Sample:
    counts = []
    samples = []
    bins = []
    for events in listed:
        traffic = "synthetic" if events.service == "journeys" else "customer"
        tags = tuple(sorted((*events.tags, f"service:{events.service}", f"env:{env}", f"traffic:{traffic}", TAG)))
        kind: Literal["count", "distribution"] = "count" if events.duration_s is None else "distribution"
        series = store.index.intern(events.metric, kind, tags)
        count = float(round(events.count * visits))
        if events.duration_s is None:
            counts.append((series, count))
            continue
        bounds = find_bin(events.duration_s)
        samples.append((series, *summarise({bounds: count}, count * events.duration_s)))
        bins.append((series, *bounds, count))
    return Sample(counts=counts, samples=samples, bins=bins)
