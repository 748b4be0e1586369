"""From runs through the spool and the intake to pages, by the project's evaluator at Datadog's cadence."""

from collections import defaultdict
from collections.abc import Callable, Mapping
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

import pytest

from sightline_core.diagnostics import Span
from sightline_datadog.testing.model import Case, MetricSeries
from sightline_datadog.testing.simulation import run_cases
from sightline_synthetics.alerting.monitors import build_monitors
from sightline_synthetics.alerting.policy import Policy
from sightline_synthetics.check_model import Check
from sightline_synthetics.results import Cause
from tests.synthetics.delivery.kit import BUY, START, Clock, Intake, make_result, serve_intake

type Pages = list[tuple[float, str, str]]

pytestmark = pytest.mark.slow
CAUSES = {"P": Cause.PASSED, "F": Cause.FAILED, "K": Cause.FLAKY, "R": Cause.RUNNER_FAULT, "S": Cause.SCRIPT_ERROR}
SKIPS = {"m": "maintenance", "o": "overlap"}
SPAN = Span("test", 1, 1, 1, 1)


def record(folder: Path, check: Check, slots: Mapping[str, str], lasts_s: int, phase_s: int) -> Intake:
    """Run a runner at each location; a letter is a slot, and at `-` the runner is dead."""
    clock = Clock()
    with serve_intake(clock) as intake, ExitStack() as stack:
        outboxes = {name: stack.enter_context(intake.open(folder / f"{name}.db")) for name in slots}
        for second in range(0, lasts_s - phase_s, 20 if check.every_s < 600 else 60):
            clock.now = START + phase_s + second
            slot, rest = divmod(second, check.every_s)
            for location, outbox in outboxes.items():
                letter = slots[location][slot]
                if not rest and letter in CAUSES:
                    outbox.add(check, make_result(CAUSES[letter], clock.now, location=location))
                if not rest and letter in SKIPS:
                    outbox.add_skipped(check, location, clock.now, SKIPS[letter])
                if letter != "-":
                    outbox.flush()
    return intake


def read_series(intake: Intake, lasts_s: int) -> tuple[MetricSeries, ...]:
    """Return what has arrived as the series of a test of monitors."""
    found: dict[tuple[str, tuple[str, ...]], list[float | None]] = defaultdict(lambda: [None] * (lasts_s // 10))
    for (metric, tags, at), value in intake.points.items():
        found[metric, tags][(at - START) // 10] = value
    return tuple(
        MetricSeries(metric, tags, "gauge" if metric.endswith(("failing", "blind")) else "count", 10, tuple(row), SPAN)
        for (metric, tags), row in found.items()
    )


@pytest.fixture
def pages(tmp_path: Path) -> Callable[..., Pages]:
    """Give the notifications for the slots of each location, as minute, monitor and state."""

    def simulate(check: Check = BUY, *, named: bool = True, phase_s: int = 0, **slots: str) -> Pages:
        lasts_s = check.every_s * min(map(len, slots.values()))
        series = read_series(record(tmp_path, check, slots, lasts_s, phase_s), lasts_s)
        monitors = list(build_monitors(check, Policy(env="staging", locations=tuple(slots) if named else ())))
        (outcome,) = run_cases([Case("", START, lasts_s, series, (), (), SPAN)], monitors)
        assert not any(run.unevaluated for run in outcome.runs.values())
        sent = [(key, notification) for key, run in outcome.runs.items() for notification in run.notifications]
        # The first evaluation is before the first result, so that each runner that starts is missed for a minute.
        for location in [name for name in slots if slots[name][0] != "-"]:
            key = f"journey.buy.silent.{location}" if named else "journey.buy.silent"
            missed, found = outcome.runs[key].notifications[:2]
            assert (missed.notification.at, found.notification.at) == (START, START + 60)
            sent.remove((key, missed))
            sent.remove((key, found))
        assert all([handle.text for handle in each.message.handles] == ["@slack-web"] for _, each in sent)
        assert not any("{{" in each.message.text for _, each in sent)
        return sorted(
            ((each.notification.at - START) / 60, key.removeprefix("journey.buy."), str(each.notification.after))
            for key, each in sent
        )

    return simulate


@pytest.mark.parametrize("named", [True, False])
def test_two_failures_out_of_three_page(pages: Callable[..., Pages], *, named: bool) -> None:
    """Single failures and flaky runs do not."""
    assert pages(eu="PFPPFKKKFPFPPPPP", named=named) == [(11, "failing", "ALERT"), (13, "failing", "OK")]


@pytest.mark.known_harm
def test_a_lasting_share_of_flaky_runs_pages(pages: Callable[..., Pages]) -> None:
    assert pages(eu="PK" * 5 + "P" * 24) == [(10, "flaky", "ALERT"), (32, "flaky", "OK")]


def test_runs_without_an_answer_are_not_among_the_three(pages: Callable[..., Pages]) -> None:
    assert pages(eu="PFRSRRFRR") == [(7, "failing", "ALERT")]


@pytest.mark.parametrize("phase_s", [0, 50])
def test_an_outage_pages_within_a_minute_of_its_second_result(pages: Callable[..., Pages], phase_s: int) -> None:
    assert pages(eu="PPFFF", phase_s=phase_s) == [(4, "failing", "ALERT")]


def test_one_failing_location_does_not_page(pages: Callable[..., Pages]) -> None:
    """Nor do two that are sick one after the other; two at once do."""
    found = pages(eu="PFFFPPPPPPPFFFF", us="PPPPPPFFFFFFFFF", ap="PPPPPPPPPPPPPPP")
    assert found == [(13, "failing", "ALERT")]


def test_five_runs_without_an_answer_page_as_blind_and_never_as_the_site(pages: Callable[..., Pages]) -> None:
    assert pages(eu="PRRRRPRSRSRRRPPPP") == [(11, "blind", "ALERT"), (15, "blind", "OK")]


def test_a_dead_runner_pages_after_five_intervals(pages: Callable[..., Pages]) -> None:
    assert pages(eu="PP-------PP", us="P" * 11) == [(7, "silent.eu", "ALERT"), (10, "silent.eu", "OK")]


def test_a_runner_that_never_started_pages(pages: Callable[..., Pages]) -> None:
    assert [page[1:] for page in pages(eu="---", us="PPP")] == [("silent.eu", "ALERT")]


def test_maintenance_pages_nobody(pages: Callable[..., Pages]) -> None:
    assert pages(eu="PFmmmmmmmmPP") == []


def test_slots_that_are_skipped_for_other_reasons_are_silence(pages: Callable[..., Pages]) -> None:
    assert pages(eu="Pooooooo") == [(6, "silent.eu", "ALERT")]


def test_a_site_that_hangs_for_many_intervals_is_failing_and_not_blind(pages: Callable[..., Pages]) -> None:
    """Two tries of two minutes each are twelve intervals."""
    check = replace(BUY, every_s=20, budget_s=120)
    assert pages(check, eu="P" + ("o" * 12 + "F") * 2 + "ooo") == [(9, "failing", "ALERT")]


def test_an_hourly_check_pages_at_once_and_once(pages: Callable[..., Pages]) -> None:
    found = pages(replace(BUY, every_s=3600), eu="FFPP")
    assert found == [(61, "failing", "ALERT"), (182, "failing", "OK")]
