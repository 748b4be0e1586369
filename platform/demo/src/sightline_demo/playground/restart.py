"""The button "Start again": it deletes the shop's recent data, alerts and incidents, and nobody else's."""

import time
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from sightline_datadog.names import normalize_tag
from sightline_demo.playground.history import GAP_S
from sightline_demo.playground.story import list_firing, list_messages, list_monitors, list_open_incidents
from sightline_demo.playground.switches import PROJECT_TAG, Shop, list_periods
from sightline_local.store.metric_buffer import SLICE_S, floor_to_slice

if TYPE_CHECKING:
    from sightline_local.backend import Backend

KEPT_S = 30
"""Of healthy traffic. Without any, the monitors on traffic would page, and the next fault would have no baseline."""
_EXPORT_S = 10  # a service may report a failure so much later
_RECOVERY_S = 25  # for the next evaluation, and then for the watcher's next poll
_POLL_S = 0.5
_IS_EVENT = """contains(attributes, '"dogstatsd":"event"')"""


def start_again(backend: Backend, shop: Shop, sleep: Callable[[float], None] = time.sleep) -> None:
    """Stop all faults, and leave only the history and the last healthy seconds. This takes up to a minute.

    Raises:
        SightlineError: a service does not answer, or the store cannot be written.
    """
    active = shop.list_active()
    for fault in active:
        shop.switch(fault, on=False)
    now = backend.now_s()
    ends = [period.end or now for period in list_periods(backend, shop.env)]
    healthy_since = now if active else max(ends, default=0)
    keep_from = max(floor_to_slice(healthy_since + _EXPORT_S) + SLICE_S, floor_to_slice(now - KEPT_S))
    sleep(max(keep_from + _EXPORT_S + 1 - backend.clock(), 0))
    backend.store.delete_metrics(normalize_tag(f"env:{shop.env}"), now - GAP_S, keep_from)
    backend.store.write(lambda cursor: _delete_records(cursor, shop.env, now - GAP_S, keep_from))
    # The alerts end by themselves now. The watcher must see that, or it would take the next page for the old incident.
    for _ in range(int(_RECOVERY_S / _POLL_S)):
        if not list_firing(backend) and not list_open_incidents(list_messages(backend, shop.env)):
            break
        sleep(_POLL_S)
    backend.store.write(lambda cursor: _delete_events(cursor, shop.env))
    backend.group_states.delete_history([monitor["id"] for monitor in list_monitors(backend)], PROJECT_TAG)


def _delete_records(cursor: Any, env: str, start: int, end: int) -> None:
    """Delete spans, logs and runs. The events stay until the incidents have ended."""
    for table, second, kind in (
        ("spans", "start_ns / 1e9", "true"),
        ("logs", "at_ns / 1e9", f"NOT {_IS_EVENT}"),
        ("runs", "at_ms / 1e3", "true"),
    ):
        sql = f"DELETE FROM {table} WHERE {second} >= ? AND {second} < ? AND env = ? AND {kind}"  # noqa: S608 - only constants
        cursor.execute(sql, (start, end, env))


def _delete_events(cursor: Any, env: str) -> None:
    """Delete the switches' changes and the watcher's messages."""
    sql = f"DELETE FROM logs WHERE env = ? AND {_IS_EVENT} AND (contains(attributes, ?) OR contains(attributes, ?))"  # noqa: S608 - only constants
    cursor.execute(sql, (env, f'"{PROJECT_TAG}"', '"source:sightline"'))
