"""Every worker relays the same outbox: whatever they do to each other, the receiver counts each fact once."""

import errno
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from sqlalchemy import text

from sightline_telemetry import process_names
from sightline_telemetry.kpi import LEASE_S, KpiRelay, KpiRow, KpiStore, Series
from sightline_telemetry.process_names import is_gone, process_name
from tests.service.kit import Clock, made
from tests.support.waiting import wait_until

CARTS = Series.of("shop.carts.created", {"traffic": "customer"})


class Killed(BaseException):
    """A process is gone: no code of it runs any more."""


class Counter:
    """Counts as receivers of cumulative sums do: a smaller total than the last is a sender that began again."""

    def __init__(self) -> None:
        self.counted = self.last = 0

    def send(self, _store: KpiStore, _rows: Sequence[KpiRow], totals: Mapping[Series, int]) -> bool:
        """Take the totals."""
        return self.refresh(_store, totals)

    def refresh(self, _store: KpiStore, totals: Mapping[Series, int]) -> bool:
        """Take them again."""
        total = totals.get(CARTS, 0)
        self.counted += total - self.last if total >= self.last else total
        self.last = total
        return True

    def close(self) -> None:
        """Nothing is held."""


class Interrupted:
    """An outbox or a transport at which something happens before anything that a relay asks it."""

    def __init__(self, inner: object, happen: Callable[[], None]) -> None:
        self._inner = inner
        self._happen = happen
        self._dead = False

    def __getattr__(self, name: str) -> Any:
        if self._dead:
            raise Killed
        try:
            self._happen()
        except Killed:
            self._dead = True
            raise
        return getattr(self._inner, name)


@pytest.mark.known_harm
@pytest.mark.slow
@settings(max_examples=40, deadline=None)
@given(st.dictionaries(st.integers(0, 30), st.sampled_from(["other", "order", "kill", "frozen"]), max_size=4))
def test_workers_at_once_count_each_fact_once(events: dict[int, str]) -> None:
    """Another worker relays, is killed, or this one is frozen for longer than its lease, at any point of a step."""
    with tempfile.TemporaryDirectory() as folder:
        clock, receiver, orders, moment = Clock(), Counter(), 0, 0
        database, kpis = made(f"sqlite:///{folder}/k.db", clock)

        def order() -> None:
            nonlocal orders
            orders += 1
            with database.write() as connection:
                kpis.record(connection, "shop.carts.created")

        def happen(*, sending: bool = False) -> None:
            nonlocal moment
            event = events.get(moment, "")
            moment += 1
            if event == "order":
                order()
            elif event == "other":
                order()
                KpiRelay(kpis, receiver, clock=clock).step()
            elif event == "frozen" and not sending:  # a transport gives up long before a lease ends
                clock.now += LEASE_S + 1
            elif event == "kill":
                raise Killed

        while moment <= 30:
            order()
            with suppress(Killed):
                transport = Interrupted(receiver, partial(happen, sending=True))
                KpiRelay(Interrupted(kpis, happen), transport, clock=clock).step()
        clock.now += LEASE_S + 1
        KpiRelay(kpis, receiver, clock=clock).drain()
        assert (receiver.counted, dict(kpis.totals())) == (orders, {CARTS: orders})
        database.dispose()


def test_a_lease_has_one_holder_until_it_ends(tmp_path: Path) -> None:
    """A lease from before the clock was set back is void."""
    clock = Clock()
    database, kpis = made(f"sqlite:///{tmp_path}/k.db", clock)
    assert kpis.lease("a", 10)
    assert not kpis.lease("b", 10)
    clock.now += 9
    assert kpis.lease("a", 10)
    clock.now += 9
    assert not kpis.lease("b", 10)
    kpis.release("b")
    assert not kpis.lease("b", 10)
    kpis.release("a")
    assert kpis.lease("b", 10)
    clock.now += 10
    assert kpis.lease("a", 10)
    clock.now -= 3600
    assert kpis.lease("b", 10)
    database.dispose()


@pytest.mark.slow
@pytest.mark.skipif(not Path("/proc/self/stat").exists(), reason="this system has no /proc")
def test_the_lease_of_a_dead_process_is_taken_over(tmp_path: Path) -> None:
    """Not that of a frozen one, which may resume. PIDs are reused."""
    database, kpis = made(f"sqlite:///{tmp_path}/k.db")
    script = "from sightline_telemetry.process_names import process_name as name; print(name(), flush=True); input()"
    command = [sys.executable, "-c", script]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as other:
        assert other.stdout is not None
        name = other.stdout.readline().strip()
        assert kpis.lease(f"{name} 1", LEASE_S)
        other.send_signal(signal.SIGSTOP)
        assert not kpis.lease("another", LEASE_S)
        other.kill()
        wait_until(lambda: is_gone(name))
        assert kpis.lease("another", LEASE_S)
    machine, pid, started = process_name().split("/")
    assert not is_gone(process_name())
    assert is_gone(f"{machine}/{pid}/{int(started) - 1}")
    assert not is_gone(f"elsewhere/{pid}/1")
    database.dispose()


def test_a_process_that_cannot_be_inspected_counts_as_alive(monkeypatch: pytest.MonkeyPatch) -> None:
    """Two relays would count everything twice."""
    machine, pid, _ = process_name().split("/")
    with monkeypatch.context() as patched:
        patched.setattr(Path, "read_text", Mock(side_effect=OSError(errno.EMFILE, "Too many open files")))
        assert not is_gone(f"{machine}/{pid}/1")
    with monkeypatch.context() as patched:  # /proc may hide the processes of others
        patched.setattr(Path, "read_text", Mock(side_effect=FileNotFoundError))
        assert not is_gone(f"{machine}/{pid}/1")
    # Where nothing tells the machines apart, the process may be on another one.
    monkeypatch.setattr(process_names, "_machine_id", lambda: "")
    assert not is_gone(f"/{pid}/1")


def test_the_cursor_never_moves_back(tmp_path: Path) -> None:
    """What a relay says too late changes neither the cursor nor a total."""
    database, kpis = made(f"sqlite:///{tmp_path}/k.db")
    kpis.advance(5, {CARTS: 5})
    kpis.advance(3, {CARTS: 3})
    kpis.advance(5, {CARTS: 9})
    assert (kpis.cursor(), kpis.totals()) == (5, {CARTS: 5})
    database.dispose()


def test_the_final_flush_waits_for_another_relay(tmp_path: Path) -> None:
    database, kpis = made(f"sqlite:///{tmp_path}/k.db")
    receiver = Counter()
    with database.write() as connection:
        kpis.record(connection, "shop.carts.created")
    assert kpis.lease("another", LEASE_S)
    relay = KpiRelay(kpis, receiver, interval_s=0.01)
    relay.start()
    done = threading.Timer(0.3, kpis.release, ["another"])
    done.start()
    relay.stop()
    done.join()
    assert receiver.counted == 1
    database.dispose()


def test_a_database_of_an_earlier_release_gets_its_lease(tmp_path: Path) -> None:
    """Its cursor and totals go on where they stood."""
    url = f"sqlite:///{tmp_path}/k.db"
    database, kpis = made(url)
    kpis.advance(7, {CARTS: 7})
    with database.write() as connection:
        connection.execute(text("DROP TABLE kpi_lease"))
    database.dispose()
    database, kpis = made(url)
    assert kpis.lease("a", 10)
    assert (kpis.cursor(), kpis.totals()) == (7, {CARTS: 7})
    database.dispose()


@pytest.mark.slow
def test_workers_on_postgresql_count_each_fact_once(postgres_url: str) -> None:
    """Four start at once on an empty database, and relay while orders are written: their number is counted."""
    receiver = Counter()
    barrier = threading.Barrier(4)

    def work(_number: int) -> None:
        database, kpis = made(postgres_url)
        relay = KpiRelay(kpis, receiver, interval_s=0.001, batch=7)
        barrier.wait()
        relay.start()
        for _ in range(100):
            with database.write() as connection:
                kpis.record(connection, "shop.carts.created")
        relay.stop(timeout_s=60)  # four threads on a busy machine may need more than the default
        database.dispose()

    with ThreadPoolExecutor(4) as workers:
        list(workers.map(work, range(4)))
    database, kpis = made(postgres_url)
    assert (receiver.counted, dict(kpis.totals())) == (400, {CARTS: 400})
    database.dispose()
