"""The way of results to the intake."""

from __future__ import annotations

import threading
import time
from contextlib import closing, contextmanager
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_datadog.settings import resolve
from sightline_synthetics.delivery import bodies
from sightline_synthetics.delivery.intake import Intake
from sightline_synthetics.delivery.items import Kind, Standing, State
from sightline_synthetics.delivery.report import FlushReport
from sightline_synthetics.delivery.sender import Sender
from sightline_synthetics.delivery.spool import MAX_BYTES
from sightline_synthetics.delivery.storage import Storage
from sightline_synthetics.run_counts import Health, find_longest_silence
from sightline_telemetry.settings import from_env

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence
    from pathlib import Path

    from sightline_synthetics.checks import Check
    from sightline_synthetics.delivery.items import Item
    from sightline_synthetics.delivery.report import Tally
    from sightline_synthetics.results import Cause, RunResult

    History = Callable[[str, str], Sequence[Cause] | None]

_FINAL_TURN_S = 5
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
        intake: Intake,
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
        self._reported = {_identify(each): each.total for each in self._count()}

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
        intake = Intake(resolve(environ, both_keys=False), clock)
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
            standing = self._renew_standing(check, result.location)
            before = standing.health if earlier is None else Health.of(earlier)
            after = before.add(result.cause)
            items = [log, *bodies.build_events(result, before, after, self._origin), *evidence]

            def build(spool_id: str) -> list[Item]:
                return [*items, *(bodies.build_metrics(result, self._origin, spool_id) if self._metrics else ())]

            self._storage.add(build, [replace(standing, health=after)])

    def add_skipped(self, check: Check, location: str, slot_time: float, state: str) -> None:
        """Count a slot without a result: `maintenance`, `overlap`, `missed` or `interrupted`.

        `slot_time` is in Unix seconds. A slot that is already too old for the intake is only in the schedule's table.
        """
        if not self._gauges or slot_time < self._clock() - Kind.COUNT.max_age_s:
            return
        slot = (slot_time, str(state))
        with self._storage.lock:
            standings = [self._renew_standing(check, location)] if state == "maintenance" else []
            self._storage.add(lambda own: [bodies.build_skipped(check, location, slot, self._origin, own)], standings)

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
            with storage.taking_turn(_FINAL_TURN_S if final else 0) as spool, storage.guarding():
                if spool:
                    spool.recover()
                    self._sender.drain(spool)
                    if spool.saved:
                        spool.expire(self._clock())
            return self._report()

    def _renew_standing(self, check: Check, location: str) -> Standing:
        key, now = (self._origin.env, check.name, location), self._clock()
        known = self._storage.find_standings(lambda spool: spool.find_standing(*key))
        health, updated = (known[0].health, max(now, known[0].updated + 0.001)) if known else (Health(), now)
        return Standing(*key, health, updated, now + find_longest_silence(check))

    def _send_gauges(self) -> None:
        """Send the health of each check every ten seconds, and at once when it changes."""
        now = self._clock()
        standings = self._storage.find_standings(lambda spool: spool.list_standings(now))
        state = (bodies.floor_to_bucket(now), standings)
        if state == self._gauged:
            return
        series: list[dict[str, object]] = []
        shared = self._read_history(standings)
        for standing in standings:
            health = shared.get((standing.journey, standing.location), standing.health)
            series += bodies.build_gauges(standing.env, standing.journey, standing.location, health, now)
        if self._sender.send_gauges(series):
            self._gauged = state

    def _read_history(self, standings: Sequence[Standing]) -> dict[tuple[str, str], Health]:
        found = {}
        for standing in standings:
            causes = self.history(standing.journey, standing.location) if self.history else None
            if causes is None:  # each further call would wait for the same timeout
                break
            if causes:
                found[standing.journey, standing.location] = Health.of(causes)
        return found

    def _count(self) -> list[Tally]:
        tallies: dict[tuple[State, Kind, str], Tally] = {}
        for spool in self._storage.spools:
            with self._storage.guarding():
                for each in spool.count():
                    other = tallies.get(_identify(each))
                    tallies[_identify(each)] = replace(each, total=each.total + other.total) if other else each
        return list(tallies.values())

    def _report(self) -> FlushReport:
        tallies = self._count()
        grown = [replace(tally, total=tally.total - self._reported.get(_identify(tally), 0)) for tally in tallies]
        self._reported |= {_identify(tally): tally.total for tally in tallies}
        waiting = sum(tally.total for tally in tallies if tally.state in _UNSENT)
        problems = filter(None, (*self._sender.problems, self._storage.problem))
        given_up = tuple(each for each in grown if each.total > 0 and each.state not in _UNSENT)
        return FlushReport(self._sender.sent, waiting, tuple(problems), given_up)


def _identify(tally: Tally) -> tuple[State, Kind, str]:
    return tally.state, tally.kind, tally.journey
