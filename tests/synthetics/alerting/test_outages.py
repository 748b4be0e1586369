"""From the scheduler through the spool to pages, on a simulated clock with the project's evaluator."""

from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field, replace
from itertools import cycle
from pathlib import Path
from tempfile import mkdtemp

import pytest

from sightline_datadog.documents import Kind
from sightline_datadog.testing.model import Case
from sightline_datadog.testing.simulation import SentNotification, run_cases
from sightline_synthetics.alerting.compiler import compile_alerts
from sightline_synthetics.alerting.policy import Policy
from sightline_synthetics.check_model import Catalog, Check
from sightline_synthetics.delivery import Outbox
from sightline_synthetics.results import Cause
from sightline_synthetics.schedule.database import Storage, parse_url
from sightline_synthetics.schedule.scheduler import Job, Lane, Scheduler
from sightline_synthetics.schedule.slot_table import Ledger
from sightline_synthetics.schedule.slots import Slot
from tests.synthetics.alerting.test_timelines import SPAN, read_series
from tests.synthetics.delivery.kit import START, Clock, make_result, serve_intake

type Site = Callable[[str, float], tuple[Cause, float]]
"""Takes a check's name and the minute at which its run starts; returns the cause and the seconds of the run."""

pytestmark = pytest.mark.slow
PAGER = "@pagerduty-web"
ALONE = Policy(env="staging", notify=(PAGER,), objective=None)
COMBINED = replace(ALONE, combine_as="rooms")
PASSES = (Cause.PASSED, 1.0)
REFUSED = (Cause.FAILED, 3.0)
HANGS = (Cause.FAILED, 75.0)
"""Two tries of 30 seconds, and the start of their browsers."""
BROWSERS = 2
STEP_S = 5
FIRST_RESULTS_S = 120


@dataclass
class Runner:
    """A scheduler with its outbox, and browsers whose runs only take simulated time."""

    outbox: Outbox
    scheduler: Scheduler = field(init=False)
    runs: list[tuple[float, Job, Cause]] = field(default_factory=list)

    def report_skipped(self, check: Check | None, slots: Sequence[Slot]) -> None:
        """Leave them out: only those of maintenance are in a monitor."""

    def report_queued(self, check: Check, location: str) -> None:
        self.outbox.add_queued(check, location)

    def report_database(self, error: Exception | None) -> None:
        raise AssertionError(error)

    def work(self, clock: Clock, site: Site) -> None:
        self.scheduler.tick()
        for run in [run for run in self.runs if run[0] <= clock.now]:
            self.runs.remove(run)
            _, job, cause = run
            result = make_result(cause, clock.now, journey=job.check.name, location=job.slot.location)
            self.outbox.add(job.check, result)
            self.scheduler.finish(self.scheduler.conclude(job, result))
        for lane in Lane:
            while len(self.runs) < BROWSERS and (job := self.scheduler.take(lane)):
                cause, seconds = site(job.check.name, (clock.now - START) / 60)
                self.runs.append((clock.now + seconds, job, cause))
        if clock.now % 10 == 0:
            self.outbox.flush()


def is_early_recovery(key: str, sent: SentNotification) -> bool:
    return ".silent" in key and sent.notification.after == "OK" and sent.notification.at <= START + FIRST_RESULTS_S


@pytest.fixture
def simulate(tmp_path: Path) -> Callable[..., list[tuple[float, str]]]:
    """Give the pages for a site as minute and monitor.

    `runners` has the location of each runner. At the locations in `healthy`, every run passes.
    """

    def run(
        count: int,
        site: Site,
        minutes: int,
        policy: Policy = COMBINED,
        *,
        runners: Sequence[str] = ("eu",),
        healthy: Sequence[str] = (),
        dies_at: float = float("inf"),
        **fields: object,
    ) -> list[tuple[float, str]]:
        checks = [Check(name=f"page-{number}", **fields) for number in range(count)]
        clock = Clock()
        folder = Path(mkdtemp(dir=tmp_path))
        with serve_intake(clock) as intake, ExitStack() as stack:
            storage = Storage(parse_url("", folder))
            stack.callback(storage.close)
            storage.prepare()
            started = []
            for number, location in enumerate(runners):
                runner = Runner(stack.enter_context(intake.open(folder / f"{number}.db")))
                runner.scheduler = Scheduler(Ledger(storage), runner, clock, location=location, runner=str(number))
                runner.scheduler.configure(checks, ())
                if runners.count(location) > 1:
                    runner.outbox.history = runner.scheduler.list_causes
                started.append(runner)
            for second in range(0, int(min(minutes, dies_at) * 60), STEP_S):
                clock.now = START + second
                for runner, location in zip(started, runners, strict=True):
                    runner.work(clock, (lambda *_: PASSES) if location in healthy else site)
        alerts = compile_alerts(Catalog({check.name: check for check in checks}), policy)
        monitors = [document for document in alerts.documents if document.kind is Kind.MONITOR]
        case = Case("", START, minutes * 60, read_series(intake, minutes * 60), (), (), SPAN)
        (outcome,) = run_cases([case], monitors)
        assert not any(run.unevaluated for run in outcome.runs.values())
        sent = [(key, each) for key, run in outcome.runs.items() for each in run.notifications]
        assert not any("{{" in each.message.text for _, each in sent)
        # The manual asks to push the monitors after the first results. Here they miss the runner until then.
        started_up = {key: each.notification.at for key, each in sent if is_early_recovery(key, each)}
        return sorted(
            ((each.notification.at - START) / 60, key)
            for key, each in sent
            if each.message.handles
            and each.notification.after == "ALERT"
            and each.notification.at > started_up.get(key, 0)
        )

    return run


def outage(start: float, end: float = float("inf"), fault: tuple[Cause, float] = HANGS, broken: int = 0) -> Site:
    """Return a site that fails between two minutes; the first `broken` checks always fail."""

    def site(name: str, minute: float) -> tuple[Cause, float]:
        if start <= minute < end:
            return fault
        return REFUSED if int(name.removeprefix("page-")) < broken else PASSES

    return site


@pytest.mark.long
def test_100_journeys_on_a_hanging_site_page_once_within_four_minutes(simulate) -> None:
    ((minute, monitor),) = simulate(100, outage(5), 13)
    assert (monitor, 5 < minute <= 9) == ("site.rooms.failing", True)


@pytest.mark.parametrize(
    ("runners", "fault"),
    [
        (("eu",), HANGS),
        *(pytest.param(runners, HANGS, marks=pytest.mark.long) for runners in (("eu", "eu"), ("eu", "us"))),
        *(pytest.param(runners, REFUSED, marks=pytest.mark.long) for runners in (("eu",), ("eu", "eu"), ("eu", "us"))),
    ],
)
def test_an_outage_and_its_end_page_once(simulate, runners: tuple[str, ...], fault: tuple[Cause, float]) -> None:
    policy = replace(COMBINED, locations=tuple(set(runners)))
    ((minute, monitor),) = simulate(12, outage(3, 11, fault), 24, policy, runners=runners)
    assert (monitor, minute <= 7) == ("site.rooms.failing", True)


@pytest.mark.known_harm
@pytest.mark.parametrize("kind", ["journey", pytest.param("http", marks=pytest.mark.long)])
def test_without_the_option_a_hanging_site_is_failing_and_never_blind(simulate, kind: str) -> None:
    pages = simulate(24, outage(3), 12, ALONE, kind=kind)
    assert pages[0][0] <= 6
    assert {monitor.rpartition(".")[2] for _, monitor in pages} == {"failing"}


@pytest.mark.long
def test_two_locations_confirm_the_same_journeys(simulate) -> None:
    """Each gets through only a few of them, and a journey's monitor needs both."""
    pages = simulate(24, outage(3), 11, replace(ALONE, locations=("eu", "us")), runners=("eu", "us"))
    assert {monitor.rpartition(".")[2] for _, monitor in pages} == {"failing"}


def on_and_off(runs: str) -> Site:
    """Return a site on which the runs of the first check repeat a pattern from minute 3; `F` fails and `P` passes."""
    letters = cycle(runs)

    def site(name: str, minute: float) -> tuple[Cause, float]:
        return REFUSED if name == "page-0" and minute >= 3 and next(letters) == "F" else PASSES

    return site


@pytest.mark.costly
@pytest.mark.parametrize(
    ("runs", "every_s"),
    [
        ("FP", 60),
        ("FF" + "P" * 99, 20),
        *(
            pytest.param(runs, every_s, marks=pytest.mark.long)
            for runs, every_s in (("FP", 20), ("FP", 300), ("FFP", 60), ("FFPPP", 30), ("FPFPPPPP", 60), ("FFPP", 120))
        ),
    ],
)
def test_a_journey_that_fails_on_and_off_pages_as_without_the_option(simulate, runs: str, every_s: int) -> None:
    """As often, and at most four minutes later."""
    minutes = 8 + 5 * every_s // 60
    separate = simulate(2, on_and_off(runs), minutes, ALONE, every_s=every_s)
    combined = simulate(2, on_and_off(runs), minutes + 4, every_s=every_s)
    assert {monitor for _, monitor in separate} == {"journey.page-0.failing"}
    for (before, _), (after, monitor) in zip(separate, combined, strict=False):
        assert (monitor, before < after <= before + 4) == ("journey.page-0.alone", True)
    assert len(combined) == len(separate)


def test_a_journey_that_always_fails_pages_and_hides_no_outage(simulate) -> None:
    assert [page[1] for page in simulate(6, outage(8, broken=1), 13)] == ["journey.page-0.alone", "site.rooms.failing"]


@pytest.mark.long
def test_nor_do_two_that_keep_the_page_for_the_site_alerting(simulate) -> None:
    pages = simulate(4, outage(34, broken=2), 41)
    assert pages == [(pytest.approx(2, abs=1), "site.rooms.failing"), (pytest.approx(38, abs=2), "site.rooms.worse")]


@pytest.mark.long
def test_an_outage_that_takes_long_to_reach_all_journeys_is_one_outage(simulate) -> None:
    assert [page[1] for page in simulate(30, outage(3), 38)] == ["site.rooms.failing"]


@pytest.mark.costly
def test_one_location_does_not_page_for_the_site(simulate) -> None:
    policy = replace(COMBINED, locations=("eu", "us"))
    assert simulate(4, outage(3), 12, policy, runners=("eu", "us"), healthy=("us",)) == []


def test_a_location_without_a_runner_pages(simulate) -> None:
    assert simulate(2, outage(99), 4, replace(COMBINED, locations=("eu", "us"))) == [(0, "site.rooms.silent.us")]


@pytest.mark.costly
@pytest.mark.parametrize("fault", [(Cause.PASSED, float("inf")), (Cause.RUNNER_FAULT, 75.0)])
@pytest.mark.parametrize("policy", [pytest.param(ALONE, marks=pytest.mark.long), COMBINED])
def test_a_runner_that_is_stuck_or_gets_no_answers_is_blind(simulate, policy: Policy, fault) -> None:
    """Although its slots keep waiting for a browser."""
    pages = simulate(10, outage(3, fault=fault), 13, policy)
    assert pages
    assert all(monitor.endswith((".silent", ".blind")) for _, monitor in pages)
    assert len(pages) == 1 or policy is ALONE


def test_a_dead_runner_pages_once(simulate) -> None:
    assert simulate(6, outage(99), 14, dies_at=4) == [(9, "site.rooms.silent")]


def test_one_journey_without_answers_pages_and_hides_no_dead_runner(simulate) -> None:
    def site(name: str, _minute: float) -> tuple[Cause, float]:
        return (Cause.SCRIPT_ERROR, 1.0) if name == "page-0" else PASSES

    assert [page[1] for page in simulate(4, site, 17, dies_at=11)] == ["site.rooms.blind", "site.rooms.silent"]


def test_flaky_journeys_page_once(simulate) -> None:
    assert [page[1] for page in simulate(4, lambda *_: (Cause.FLAKY, 1.0), 9)] == ["site.rooms.flaky.30m.5"]
