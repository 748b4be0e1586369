"""Set-up, tear-down and warm-up count in no threshold or baseline, and hide no fault of the tasks."""

import time
from dataclasses import replace
from pathlib import Path

import pytest

from sightline_synthetics.load.measurements import SETUP, WARM_UP, Tally, Visits
from sightline_synthetics.load.pacer import Pacer
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.shapes import Shape
from sightline_synthetics.load.verdict import Run, evaluate
from tests.synthetics.load.kit import Answer, Asked, Desk, Target
from tests.synthetics.load.test_baseline import compare, measure, report

GUEST = """
    import gevent
    from locust import HttpUser, task

    class Guest(HttpUser):
        def on_start(self):
            self.client.post("/login")
            gevent.spawn(self.client.get, "/profile").join()
            gevent.spawn_later(1, self.client.get, "/poll")

        def on_stop(self):
            self.client.post("/logout")

        @task
        def search(self):
            self.client.get("/search")
"""


def add_logins(run: Run, ms: float = 2000, error: str = "", phase: str = SETUP) -> Run:
    for _ in range(20):
        run.tally.add_request(0, "POST", "/login", ms, error=error, phase=phase)
    return run


def list_counts(rows: list[dict]) -> dict[str, int]:
    return {f"{row.get('phase', '')} {row['name']}".strip(): row["requests"] for row in rows}


@pytest.mark.costly
@pytest.mark.slow
def test_workers_tell_the_phases_apart(desk: Desk) -> None:
    """What `on_start` has spawned counts once the tasks run. The slow login exceeds the default `--max-p95`."""

    def answer(asked: Asked) -> Answer:
        time.sleep(1.6 * (asked.path == "/login"))
        return 200, {}, b""

    with Target(answer) as target:
        options = ("--users=2", "--processes=2", "--rate=4", "--for=3s", "--warm-up=0.5s", "--max-missed-ratio=1")
        run = desk.run("-f", desk.write(GUEST), "--target", target.url, *options, "--json")
        run.wait(0)
    assert list_counts(run.data["endpoints"]) == {"/poll": 2, "/search": target.count("/search") - 2}
    assert list_counts(run.data["left_out"]) == {
        **{f"{SETUP} {path}": 2 for path in ("/login", "/profile", "/logout")},
        f"{WARM_UP} /search": 2,
    }


@pytest.mark.costly
@pytest.mark.slow
def test_on_stop_completes_when_the_process_stalls_at_the_end(desk: Desk) -> None:
    """After the stall, the end of the run and the user's own stop are both due."""
    stall = 'gevent.spawn_later(0.7, gevent.monkey.get_original("time", "sleep"), 0.5)'
    with Target() as target:
        file = desk.write(GUEST.replace('gevent.spawn_later(1, self.client.get, "/poll")', stall))
        options = ("--users=1", "--rate=1", "--for=1s", "--max-p95=60000", "--max-missed-ratio=1")
        run = desk.run("-f", file, "--target", target.url, *options, "--json")
        run.wait(0)
    assert list_counts(run.data["left_out"]) == {f"{SETUP} {path}": 1 for path in ("/login", "/profile", "/logout")}


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(("task", "option"), [('self.client.get("/search")', "--count-setup"), ("pass", "--rate=0")])
def test_the_setup_counts_on_request_or_if_the_tasks_send_nothing(desk: Desk, task: str, option: str) -> None:
    with Target() as target:
        file = desk.write(GUEST.replace('self.client.get("/search")', task).replace("spawn_later(1", "spawn_later(99"))
        run = desk.run(
            "-f", file, "--target", target.url, "--users=1", "--visits=1", "--max-p95=60000", option, "--json"
        )
        run.wait(0)
    assert (list_counts(run.data["endpoints"])["/login"], run.data["left_out"]) == (1, [])


def test_what_is_left_out_is_said() -> None:
    verdict = evaluate(add_logins(measure(1, count=100)))
    assert (verdict.code, verdict.notes) == (0, (f"left out as {SETUP}: 20 requests, 0 failed, p95 2000 ms",))


def test_a_threshold_that_names_the_login_still_applies() -> None:
    run = add_logins(measure(1, count=100))
    verdict = evaluate(replace(run, settings=replace(run.settings, thresholds=("*: max <= 1s", "/login: p95 <= 1s"))))
    assert [(check.endpoint, bool(check.reason)) for check in verdict.checks] == [("GET a", False), ("/login", True)]


@pytest.mark.parametrize(("phase", "code"), [(SETUP, 1), (WARM_UP, 0)])
def test_failed_logins_fail_the_run(phase: str, code: int) -> None:
    run = add_logins(measure(1, count=100), error="status 500", phase=phase)
    assert evaluate(replace(run, settings=LoadSettings())).code == code


def test_a_run_that_ends_in_its_warm_up_has_no_answer() -> None:
    assert evaluate(add_logins(Run(LoadSettings(), Tally()), phase=WARM_UP)).code == 2


def test_visits_of_the_warm_up_are_not_missed() -> None:
    pacer = Pacer(Shape.of("steady", 10, 60), 60, warm_up_s=5)
    pacer.wait(8)
    assert pacer.missed == 20


def test_a_baseline_is_compared_without_the_setup(tmp_path: Path) -> None:
    """An older one has its logins in all requests, whose figures would then excuse slower tasks."""
    same = compare(tmp_path, report(add_logins(measure(1), ms=10)), add_logins(measure(1)))
    assert (same.code, {check.endpoint for check in same.checks}) == (0, {"", "GET a"})
    older = report(add_logins(measure(1), ms=1000, phase=""))
    del older["count_setup"]
    verdict = compare(tmp_path, older, add_logins(measure(1)))
    assert {check.endpoint for check in verdict.checks} == {"GET a"}
    assert any(f"the baseline counted {SETUP}" in note for note in verdict.notes)


def test_failures_of_the_set_up_and_of_tasks_count_together() -> None:
    tally = Tally()
    for phase, requests in ((SETUP, 300), ("", 700)):
        for number in range(requests):
            tally.add_request(0, "GET", "/", 1, error="503" if number < 9 else "", phase=phase)
    assert evaluate(Run(LoadSettings(max_fail_ratio=0.01), tally)).code == 1
    assert evaluate(Run(LoadSettings(max_fail_ratio=0.02), tally)).code == 0
    assert evaluate(Run(LoadSettings(thresholds=("fail_ratio <= 2%",)), tally)).code == 0
    [reason] = evaluate(Run(LoadSettings(thresholds=("fail_ratio <= 1.5%",)), tally)).reasons
    assert reason.startswith(f"9 of 300 requests of {SETUP} failed; ")
    assert reason.endswith("with those of the tasks: fail_ratio 1.80%, limit 1.50%, set by --threshold")


def test_visits_of_the_warm_up_do_not_dilute_the_missed_ones() -> None:
    tally = Tally(visits=Visits(started=185, missed=15, warming_up=100))
    tally.add_request(0, "GET", "/", 1)
    assert not evaluate(Run(LoadSettings(rate=1, max_missed_ratio=0.1), tally)).rate_reached
