"""Runners with a clock that the test moves, on a real database that it can take away."""

import uuid
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING

import sqlalchemy as sql

from sightline_synthetics.results import Cause, RunResult
from sightline_synthetics.schedule.database import Storage, UnavailableError, parse_url
from sightline_synthetics.schedule.scheduler import Job, Scheduler
from sightline_synthetics.schedule.slot_table import Ledger
from sightline_synthetics.schedule.slots import GAP_STATES, Slot
from sightline_synthetics.schedule.windows import Window

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Check

MIDNIGHT = 1_798_761_600
"""2027-01-01 00:00 UTC, a Friday."""


class Link(Storage):
    """A runner's way to the database, which can be cut."""

    cut = False

    @contextmanager
    def write(self, lock: str) -> Iterator[sql.Connection]:
        if self.cut:
            raise UnavailableError("cannot use the database")
        with super().write(lock) as connection:
            yield connection


@dataclass
class World:
    url: str
    now: float = MIDNIGHT
    skipped: list[Slot] = field(default_factory=list)
    news: list[str] = field(default_factory=list)
    links: dict[str, Link] = field(default_factory=dict)

    def connect(self, name: str = "reader") -> Link:
        if name not in self.links:
            self.links[name] = Link(parse_url(self.url, Path()))
            self.links[name].prepare()
        return self.links[name]

    def start(
        self,
        name: str,
        checks: Sequence[Check],
        windows: Sequence[Window] = (),
        *,
        location: str = "eu",
        alone: bool = False,
        keep_s: float = 7 * 86_400,
    ) -> Scheduler:
        ledger = Ledger(self.connect(name), keep_s=keep_s)
        scheduler = Scheduler(ledger, self, lambda: self.now, location=location, runner=name, alone=alone)
        scheduler.configure(checks, windows)
        scheduler.release("its runner was killed")
        return scheduler

    def report_skipped(self, check: Check | None, slots: Sequence[Slot]) -> None:
        assert check is None or {slot.journey for slot in slots} == {check.name}
        self.skipped += separate(slots)

    def report_queued(self, check: Check, location: str) -> None:
        """Leave it to tests/synthetics/alerting/test_outages.py, which follows it to the monitors."""

    def report_database(self, error: UnavailableError | None) -> None:
        self.news.append("away" if error else "back")

    def records(self, since: float = 0) -> list[Slot]:
        return Ledger(self.connect()).list_slots(since=since)

    def slots(self) -> list[Slot]:
        return separate(self.records())

    def states(self) -> list[str]:
        return [slot.state.value for slot in self.slots()]


def separate(records: Sequence[Slot]) -> list[Slot]:
    """Return each slot of these records by itself."""
    return [
        replace(record, time=time, ended_at=None) if record.state in GAP_STATES else record
        for record in records
        for time in record.times
    ]


def finish(scheduler: Scheduler, job: Job | None, cause: Cause = Cause.PASSED) -> str:
    """End a job, and return the ID of its run."""
    assert job is not None
    result = RunResult(
        journey=job.check.name, target="", cause=cause, duration_ms=1, run_id=uuid.uuid4().hex, started_at=0
    )
    scheduler.finish(scheduler.conclude(job, result))
    return result.run_id
