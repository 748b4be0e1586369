"""Queues results and sends them to the intake."""

import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_datadog.settings import resolve
from sightline_synthetics.delivery import bodies
from sightline_synthetics.delivery.intake import IntakeClient
from sightline_synthetics.delivery.items import HealthRecord, Item, Kind, State
from sightline_synthetics.delivery.report import FlushReport, Tally
from sightline_synthetics.delivery.sender import Sender
from sightline_synthetics.delivery.spool import MARGIN_S, MAX_BYTES
from sightline_synthetics.delivery.spool_fallback import Storage
from sightline_synthetics.results import Cause, RunResult
from sightline_synthetics.run_metrics import Health, find_max_silence
from sightline_telemetry.settings import from_env

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Check

type History = Callable[[str, str], Sequence[Cause] | None]

_FINAL_LOCK_TIMEOUT_S = 5
_UNSENT = frozenset({State.WAITING, State.SENDING})


class Outbox:
    """Keeps results in a spool and sends them. Thread-safe; several processes may use one spool.

    Runners that share the slots of a location each see only a part of its runs. They set `history` to a function that
    returns the causes of the latest runs of a check (by name) at a location, the oldest first, or None if it cannot;
    `flush` calls it for the gauges. They also pass `earlier` to `add`, for the events.
    """

    def __init__(
        self,
        storage: Storage,
        intake: IntakeClient,
        origin: bodies.Origin,
        clock: Callable[[], float],
        *,
        metrics: bool,
        gauges: bool,
    ) -> None:
        self.history: History | None = None
        self._storage = storage
        self._intake = intake
        self._origin = origin
        self._clock = clock
        self._metrics = metrics
        self._gauges = gauges
        self._sender = Sender(intake, clock)
        self._flushing = threading.Lock()
        self._gauged: object = None
        self._reported = {_identify(tally): tally.total for tally in self._count()}

    @classmethod
    @contextmanager
    def open(
        cls,
        path: Path,
        environ: Mapping[str, str],
        *,
        metrics: bool = True,
        gauges: bool | None = None,
        clock: Callable[[], float] = time.time,
        max_bytes: int = MAX_BYTES,
    ) -> Iterator[Outbox]:
        """Open the spool in a SQLite file. Leaving the block sends nothing: call `flush(final=True)` before.

        Args:
            path: the file; if it cannot be written, results are sent from memory.
            environ: DD_SITE or DD_HOST, DD_API_KEY, and the variables for the tags `env` and `version`.
            metrics: False for logs, events and evidence only.
            gauges: whether to send what only the outbox knows and the monitors need: the gauges of health, and the
                counts of skipped slots. Default: as `metrics`.
            clock: returns Unix seconds.
            max_bytes: the size above which the oldest items are deleted.

        Raises:
            SightlineError: the variables are invalid, or a later release has written the file.
        """
        settings = from_env(bodies.SERVICE, environ)
        origin = bodies.Origin(settings.env, settings.version, settings.tags)
        intake = IntakeClient(resolve(environ, both_keys=False), clock)
        with closing(intake), closing(Storage(path, max_bytes)) as storage:
            yield cls(storage, intake, origin, clock, metrics=metrics, gauges=metrics if gauges is None else gauges)

    def add(self, check: Check, result: RunResult, *, earlier: Sequence[Cause] | None = None) -> None:
        """Store a result, without network I/O and without raising for the file. A run that is known is ignored.

        `earlier` are the causes of the runs before it at its location, the oldest first. Default: those of this spool.
        """
        log = bodies.build_log(check, result, self._origin)
        evidence = [] if self._intake.is_datadog else list(bodies.build_evidence(result))
        with self._storage.lock:
            if self._storage.has(log.key):
                return
            record = self._renew_health_record(check, result.location)
            before = record.health if earlier is None else Health.of(earlier)
            after = before.add(result.cause)
            items = [log, *bodies.build_events(result, before, after, self._origin), *evidence]

            def build(spool_id: str) -> list[Item]:
                return [*items, *(bodies.build_metrics(result, self._origin, spool_id) if self._metrics else ())]

            self._storage.add(build, [replace(record, health=after)])

    def add_skipped(self, check: Check, location: str, slot_time: float, state: str, count: int = 1) -> None:
        """Count slots without a result, in one point: `maintenance`, `overlap`, `missed` or `interrupted`.

        `slot_time` is when the last was due, in Unix seconds. If that is too long ago for the intake, they count now.
        Those of maintenance are left out then, because the monitors take them for a sign of life.
        """
        is_old = slot_time < self._clock() - Kind.COUNT.max_age_s + MARGIN_S
        if not self._gauges or (is_old and state == "maintenance"):
            return
        slot = (self._clock() if is_old else slot_time, str(state))

        def build(spool_id: str) -> list[Item]:
            return [replace(bodies.build_skipped(check, location, slot, self._origin, spool_id), total=count)]

        with self._storage.lock:
            records = [self._renew_health_record(check, location)] if state == "maintenance" else []
            self._storage.add(build, records)

    def add_queued(self, check: Check, location: str) -> None:
        """Count that a check still waits for its turn, and go on reporting its health."""
        with self._storage.lock:
            records = [self._renew_health_record(check, location)]
            self._storage.add(
                lambda own: [bodies.build_queued(check, location, self._clock(), self._origin, own)], records
            )

    def flush(self, *, final: bool = False) -> FlushReport:
        """Send what is due, for a few seconds at most, and never raise for the intake or the file.

        `final` is for the exit: it does not wait for a backoff, and has more time.
        """
        storage = self._storage
        with self._flushing:
            self._sender.begin(final=final)
            if self._gauges:
                self._send_gauges()
            self._sender.drain(storage.memory)
            storage.memory.expire(self._clock())
            storage.restore()
            with storage.locked_for_sending(_FINAL_LOCK_TIMEOUT_S if final else 0) as spool, storage.catching_errors():
                if spool:
                    spool.recover()
                    self._sender.drain(spool)
                    if spool.saved:
                        spool.expire(self._clock())
            return self._report()

    def _renew_health_record(self, check: Check, location: str) -> HealthRecord:
        key, now = (self._origin.env, check.name, location), self._clock()
        known = self._storage.find_health_records(lambda spool: spool.find_health_record(*key))
        health, updated = (known[0].health, max(now, known[0].updated + 0.001)) if known else (Health(), now)
        return HealthRecord(*key, health, updated, now + find_max_silence(check))

    def _send_gauges(self) -> None:
        """Send the health of each check every ten seconds, and at once when it changes."""
        now = self._clock()
        records = self._storage.find_health_records(lambda spool: spool.list_health_records(now))
        state = (bodies.floor_to_bucket(now), records)
        if state == self._gauged:
            return
        series: list[dict[str, object]] = []
        shared = self._read_history(records)
        for record in records:
            health = shared.get((record.journey, record.location), record.health)
            series += bodies.build_gauges(record.env, record.journey, record.location, health, now)
        if self._sender.send_gauges(series):
            self._gauged = state

    def _read_history(self, records: Sequence[HealthRecord]) -> dict[tuple[str, str], Health]:
        health = {}
        for record in records:
            causes = self.history(record.journey, record.location) if self.history else None
            if causes is None:  # each further call would wait for the same timeout
                break
            if causes:
                health[record.journey, record.location] = Health.of(causes)
        return health

    def _count(self) -> list[Tally]:
        tallies: dict[tuple[State, Kind, str], Tally] = {}
        for spool in self._storage.spools:
            with self._storage.catching_errors():
                for tally in spool.count():
                    other = tallies.get(_identify(tally))
                    tallies[_identify(tally)] = replace(tally, total=tally.total + other.total) if other else tally
        return list(tallies.values())

    def _report(self) -> FlushReport:
        tallies = self._count()
        grown = [replace(tally, total=tally.total - self._reported.get(_identify(tally), 0)) for tally in tallies]
        self._reported |= {_identify(tally): tally.total for tally in tallies}
        waiting = sum(tally.total for tally in tallies if tally.state in _UNSENT)
        problems = filter(None, (*self._sender.problems, self._storage.problem))
        given_up = tuple(tally for tally in grown if tally.total > 0 and tally.state not in _UNSENT)
        return FlushReport(self._sender.sent, waiting, tuple(problems), given_up)


def _identify(tally: Tally) -> tuple[State, Kind, str]:
    return tally.state, tally.kind, tally.journey
