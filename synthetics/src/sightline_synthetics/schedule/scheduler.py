"""Decides which slots run. It has no timer and starts no thread, so a day can be simulated in seconds."""

import threading
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import TYPE_CHECKING, Protocol

from sightline_synthetics.results import Cause, RunResult, Verdict
from sightline_synthetics.run_metrics import Health
from sightline_synthetics.schedule.database import UnavailableError
from sightline_synthetics.schedule.slot_table import CLOCK_BACK_S, STILL_RUNNING, Ledger
from sightline_synthetics.schedule.slots import Slot, State, find_slot
from sightline_synthetics.schedule.windows import Window, find_window, split_at_windows

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Check

LEASE_S = 30
"""A lease lasts this much longer than two tries may take, and than its last renewal."""
MAX_UNWRITTEN_SLOTS = 100_000
REPEAT = "repeats a failed run that outlasted its interval"
NO_RUNNER = "no runner started it within the interval"


class Lane(StrEnum):
    """A queue with threads of its own, so that journeys cannot keep probes waiting."""

    BROWSER = "browser"
    PROBE = "thread"

    @classmethod
    def of(cls, check: Check) -> Lane:
        """Return the lane in which a check runs."""
        return cls.BROWSER if check.kind == "journey" else cls.PROBE


@dataclass(frozen=True, slots=True)
class Job:
    """A check and its slot."""

    check: Check
    slot: Slot


class Observer(Protocol):
    """Receives the events of the scheduler, from any thread."""

    def report_skipped(self, check: Check | None, slots: Sequence[Slot]) -> None:
        """Report slots of one check that did not run; `check` is None if this runner does not have it."""

    def report_queued(self, check: Check, location: str) -> None:
        """Report that a check has waited for a whole interval, while the runner was getting answers for others."""

    def report_database(self, error: UnavailableError | None) -> None:
        """Report that the database is down, or back."""


class Scheduler:
    """The schedule of one runner. Its methods are thread-safe, and survive an outage of the database.

    Args:
        runner: its name, which no other living runner has.
        alone: whether no other runner can use the database. Then checks also run while it cannot be written, so that
            a full disk hides no outage.
    """

    def __init__(
        self,
        ledger: Ledger,
        observer: Observer,
        clock: Callable[[], float],
        *,
        location: str,
        runner: str,
        alone: bool = False,
    ) -> None:
        self._ledger, self._observer, self._clock = ledger, observer, clock
        self._location, self._runner, self._alone = location, runner, alone
        self._lock = threading.Lock()
        self._ready = {lane: threading.Condition(self._lock) for lane in Lane}
        self._checks: dict[str, Check] = {}
        self._windows: Sequence[Window] = ()
        self._offered: dict[str, int] = {}
        self._waiting: dict[Lane, dict[str, Job]] = {lane: {} for lane in Lane}
        self._active: set[str] = set()
        self._health: dict[str, Health] = {}
        self._last_verdict = dict.fromkeys(Lane, Verdict.BROKEN)
        # A lane counts as working while a run that followed an answer may still take. After that, it is stuck.
        self._working_until = dict.fromkeys(Lane, 0.0)
        # What is dropped from it ends as missed or interrupted.
        self._unwritten: deque[Job] = deque(maxlen=MAX_UNWRITTEN_SLOTS)
        self._rounds: deque[float] = deque(maxlen=3)
        self._database_down = self._stopped = False

    @property
    def active(self) -> int:
        """The number of runs in progress."""
        return len(self._active)

    def configure(self, checks: Iterable[Check], windows: Sequence[Window]) -> None:
        """Replace the checks and the maintenance windows. Runs in progress are not affected."""
        with self._lock:
            self._checks, self._windows = {check.name: check for check in checks}, windows
            for waiting in self._waiting.values():
                for name in waiting:
                    self._offered.pop(name, None)
                waiting.clear()

    def tick(self) -> None:
        """Queue the slots that have become due, or record why they do not run."""
        now = self._clock()
        skipped: list[Job] = []
        queued: list[Check] = []
        with self._lock:
            if self._stopped or (self._database_down and not self._alone):
                return
            for check in self._checks.values():
                time = find_slot(check.name, self._location, check.every_s, now)
                if not time <= self._offered.get(check.name, -1) <= now + CLOCK_BACK_S:
                    self._offered[check.name] = time
                    if check.name in self._waiting[Lane.of(check)] and now < self._working_until[Lane.of(check)]:
                        queued.append(check)
                    skipped += self._offer(check, time)
        for job in skipped:
            self._enter(job)
        for check in queued:
            self._observer.report_queued(check, self._location)

    def wait(self, lane: Lane) -> bool:
        """Block until a slot is queued; return False after `stop`."""
        with self._lock:
            self._ready[lane].wait_for(lambda: self._stopped or self._waiting[lane])
            return not self._stopped

    def take(self, lane: Lane) -> Job | None:
        """Claim the most urgent slot that no other runner has. The caller runs it, then `finish`.

        Slots are claimed this late so that they go to a runner with a free browser.
        """
        while True:
            with self._lock:
                waiting = self._waiting[lane]
                if self._stopped or not waiting:
                    return None
                job = waiting.pop(self._choose(lane))
                now = self._clock()
                if now >= job.slot.time + job.slot.every_s:
                    continue  # the next slot records it as missed
                self._active.add(job.check.name)
            job = Job(job.check, replace(job.slot, started_at=now))
            claimed = False
            try:
                claimed = self._enter(job)
            finally:
                if not claimed:
                    with self._lock:
                        self._active.discard(job.check.name)
            if claimed:
                with self._lock:
                    if self._last_verdict[lane] is not Verdict.BROKEN:
                        self._working_until[lane] = max(self._working_until[lane], now + _find_lease(job.check))
                return job

    def conclude(self, job: Job, result: RunResult) -> Job:
        """Return a job with the result of its run, for `finish`."""
        ran = replace(job.slot, state=State.RAN, ended_at=self._clock(), cause=result.cause.value, run_id=result.run_id)
        return Job(job.check, ran)

    def finish(self, job: Job) -> None:
        """Record a concluded job."""
        try:
            if self._database_down or not self._ledger.end(job.slot):
                self._unwritten.append(job)
        except UnavailableError as error:
            self._unwritten.append(job)
            self._note_database(error)
        finally:
            with self._lock:
                self._active.discard(job.check.name)
                self._note_result(job)

    def maintain(self) -> None:
        """Write what could not be written, renew this runner's leases, and end those of lost runners.

        Call it every few seconds, from one thread.
        """
        try:
            self._ledger.storage.set_clock()
            self._catch_up()
            now = self._clock()
            with self._lock:
                active = list(self._active)
            self._ledger.renew(self._location, self._runner, active, now + LEASE_S)
            # By the time of two rounds ago: after a jump of the clock or an outage of the database every lease looks
            # expired, until its runner has had its own round.
            self._rounds.append(now)
            if len(self._rounds) == self._rounds.maxlen:
                self._report_interrupted(self._ledger.expire(self._location, min(self._rounds), now))
        except UnavailableError as error:
            self._rounds.clear()
            self._note_database(error)
        else:
            self._note_database(None)

    def list_causes(self, journey: str, location: str) -> Sequence[Cause] | None:
        """Return the causes of the latest runs by any runner, oldest first; None while the database is down."""
        try:
            return None if self._database_down else self._ledger.list_causes(journey, location)
        except UnavailableError as error:
            self._note_database(error)
            return None

    def prune(self) -> None:
        """Delete some of the old slots. Call it every few seconds."""
        try:
            self._ledger.prune(self._location, self._clock())
        except UnavailableError as error:
            self._note_database(error)

    def release(self, note: str) -> None:
        """End this runner's running slots as `interrupted`: at its start those of a killed process, and at its end."""
        try:
            self._catch_up()
            self._report_interrupted(self._ledger.release(self._location, self._runner, self._clock(), note))
        except UnavailableError as error:
            self._note_database(error)

    def stop(self) -> None:
        """Start no more runs. Queued slots are left to other runners, or to the next start."""
        with self._lock:
            self._stopped = True
            for ready in self._ready.values():
                ready.notify_all()

    def _choose(self, lane: Lane) -> str:
        """Return the waiting check to run next: one whose failure needs confirming, else the one that waited longest.

        After a failure, it is the first by name that is not failing yet. If a site hangs, each location gets through
        only a few checks, and a monitor that wants two locations needs them to be the same ones.
        """
        health = {name: self._health.get(name, Health()) for name in self._waiting[lane]}
        # A check that is already failing gets no priority, so that it cannot crowd out the others.
        candidates = [name for name in health if health[name].suspect]
        if not candidates and self._last_verdict[lane] is Verdict.FAILED:
            candidates = sorted(name for name in health if not health[name].failing)
        return next(iter(candidates or health))

    def _note_result(self, job: Job) -> None:
        """Remember how a run ended. If it is a first failure and has cost the check its next slot, make up for that."""
        name = job.check.name
        cause = Cause(job.slot.cause or Cause.RUNNER_FAULT)
        self._last_verdict[Lane.of(job.check)] = cause.verdict
        self._health[name] = self._health.get(name, Health()).add(cause)
        check = self._checks.get(name)
        current = self._offered.get(name, 0)
        if check is None or not self._health[name].suspect or current <= job.slot.time:
            return
        # The row of the current slot is taken, so the repeat gets the second after it.
        slot = self._make_slot(check, current + 1, REPEAT)
        if slot.state is State.RUNNING:
            self._waiting[Lane.of(check)].setdefault(name, Job(check, slot))
            self._ready[Lane.of(check)].notify()

    def _make_slot(self, check: Check, time: int, note: str = "") -> Slot:
        slot = Slot(
            journey=check.name,
            location=self._location,
            time=time,
            every_s=check.every_s,
            state=State.RUNNING,
            runner=self._runner,
            note=note,
        )
        return self._apply_windows(check, slot)

    def _offer(self, check: Check, time: int) -> list[Job]:
        """Queue a slot; return the slots that are not going to run."""
        lane = Lane.of(check)
        waiting = self._waiting[lane]
        skipped = []
        if (late := waiting.get(check.name)) and late.slot.time < time:
            note = f"no {lane} was free within the interval"
            skipped.append(Job(check, replace(late.slot, state=State.MISSED, note=note)))
        slot = self._make_slot(check, time)
        if slot.state is State.RUNNING and check.name in self._active:
            slot = replace(slot, state=State.OVERLAP, note=STILL_RUNNING)
        if slot.state is State.RUNNING:
            # It takes the place of the late one in the queue, so that every check has its turn under overload.
            waiting[check.name] = Job(check, slot)
            self._ready[lane].notify()
            return skipped
        waiting.pop(check.name, None)
        return [*skipped, Job(check, slot)]

    def _enter(self, job: Job) -> bool:
        """Record a slot; return whether it is to be run here."""
        if not self._database_down:
            try:
                new = self._insert(job)
            except UnavailableError as error:
                self._note_database(error)
            else:
                self._report(job.check, new)
                return bool(new) and new[-1].state is State.RUNNING
        if not self._alone:
            with self._lock:
                self._offered.pop(job.check.name, None)  # it is offered again, if the database is back in time
            return False
        self._unwritten.append(job)
        self._report(job.check, [job.slot])
        return job.slot.state is State.RUNNING

    def _insert(self, job: Job) -> Sequence[Slot]:
        def explain(gap: range) -> list[Slot]:
            missed = replace(job.slot, state=State.MISSED, started_at=None, note=NO_RUNNER)
            parts = split_at_windows(self._windows, job.check, self._location, gap)
            return [self._apply_windows(job.check, missed.cover(part)) for part in parts]

        return self._ledger.enter(job.slot, self._clock(), explain, lease_s=_find_lease(job.check))

    def _catch_up(self) -> None:
        while self._unwritten:
            job = self._unwritten[0]
            if job.slot.state is State.RAN:
                self._ledger.end(job.slot)
            else:
                self._report(job.check, self._insert(job)[:-1])
            self._unwritten.popleft()

    def _apply_windows(self, check: Check, slot: Slot) -> Slot:
        window = find_window(self._windows, check, self._location, slot.time)
        return slot if window is None else replace(slot, state=State.MAINTENANCE, note=window.name)

    def _report(self, check: Check, slots: Sequence[Slot]) -> None:
        if skipped := [slot for slot in slots if slot.state not in {State.RUNNING, State.RAN}]:
            self._observer.report_skipped(check, skipped)

    def _report_interrupted(self, slots: Sequence[Slot]) -> None:
        for slot in slots:
            self._observer.report_skipped(self._checks.get(slot.journey), [slot])

    def _note_database(self, error: UnavailableError | None) -> None:
        with self._lock:
            changed, self._database_down = self._database_down != (error is not None), error is not None
        if changed:
            self._observer.report_database(error)


def _find_lease(check: Check) -> float:
    """Return the seconds that a run may take before it counts as lost."""
    return 2 * check.budget_s + LEASE_S
