"""Real runs count the wait of late and missed visits, and end early. A slow machine only lengthens the waits."""

import time

import pytest

from tests.synthetics.load.kit import LENIENT, LOCUST, Answer, Asked, Desk, Target

pytestmark = pytest.mark.slow

TEAM = """
    import gevent, locust

    class Reader(locust.{client}):
        def fire(self, name, ms=1):
            locust.events.request.fire(request_type="X", name=name, response_time=ms, response_length=0)

        @locust.task
        def read(self):
            {task}
"""


@pytest.mark.costly_except("FastHttpUser-self.client.get('/')")
@pytest.mark.parametrize(
    ("client", "first"),
    [
        ("FastHttpUser", "self.client.get('/')"),
        ("HttpUser", "gevent.spawn(self.client.get, '/').join()"),
    ],
)
def test_one_pause_counts_for_all_visits_that_were_due(desk: Desk, client: str, first: str) -> None:
    """The 50 visits of a second wait until 1.6 s. Without the 29 missed ones, the median would be 0.8 s."""

    def answer(_: Asked) -> Answer:
        time.sleep(1.6 * (len(target.asked) == 1))
        return 200, {}, b""

    file = desk.write(TEAM.format(client=client, task=f"{first}; self.fire('second')"))
    with Target(answer) as target:
        run = desk.run("-f", file, "--target", target.url, "--rate=50", "--users=1", "--for=1s")
        run.wait(1)
    opening, second = run.data["endpoints"]
    assert opening["p50_ms"] >= 1100
    assert (opening["requests"], second["max_ms"]) == (len(target.asked), 1)
    assert run.data["visits"]["late"] >= run.data["visits"]["started"] - 1


@pytest.mark.costly
def test_a_first_request_gets_the_delay_but_not_the_think_time(desk: Desk) -> None:
    """The first visit blocks the process while the other user is free."""
    task = "gevent.sleep(0.01); gevent.monkey.get_original('time', 'sleep')(0.4); self.fire('first')"
    run = desk.run("-f", desk.write(TEAM.format(client="User", task=task)), "--rate=5", "--users=2", "--visits=2",
                   "--max-missed-ratio=1")  # fmt: skip
    run.wait(0)
    visits = run.data["visits"]
    assert visits["late"] == visits["late_by_generator"] > 0
    assert visits["missed"] or run.data["requests"]["max_ms"] == pytest.approx(
        1 + visits["max_delay_s"] * 1000, abs=0.1
    )
    assert "waited for the load generator, not for the target" in run.data["notes"][1]


@pytest.mark.costly
def test_missed_visits_are_not_faster_than_those_that_were_made(desk: Desk) -> None:
    file = desk.write(TEAM.format(client="User", task="gevent.sleep(2); self.fire('a', 30_000)"))
    run = desk.run("-f", file, "--rate=50", "--users=1", "--for=1s")
    run.wait(1)
    assert run.data["requests"]["p50_ms"] >= 30_000


@pytest.mark.costly
def test_a_slow_start_does_not_shorten_a_run_of_plain_locust(desk: Desk) -> None:
    start = (
        "import sightline_synthetics.load.plugin; gevent.sleep(0.01); gevent.monkey.get_original('time', 'sleep')(3)"
    )
    file = desk.write(TEAM.format(client="User", task=f"self.fire('a')\n    {start}"))
    settings = {**LENIENT, "SIGHTLINE_LOAD_RATE": "5", "SIGHTLINE_LOAD_REPORT_JSON": "1"}
    run = desk.start(*LOCUST, "-f", file, "--headless", "-t", "3", **settings)
    run.wait(0)
    assert run.data["seconds"] > 1


@pytest.mark.costly
def test_a_site_that_is_down_ends_a_long_run_on_all_workers(desk: Desk) -> None:
    file = desk.write(TEAM.format(client="HttpUser", task="self.client.get('/')"))
    with Target(lambda _: (503, {}, b"")) as target:
        options = ("--rate=50", "--for=1h", "--processes=2", "--abort-on-fail", "--abort-after=1s")
        run = desk.run("-f", file, "--target", target.url, *options)
        run.wait(1)
    assert run.data["aborted"]
    assert run.data["seconds"] >= 1
    assert run.data["requests"]["failures"] == len(target.asked)


@pytest.mark.costly
def test_the_command_reads_slos_and_a_baseline(desk: Desk) -> None:
    options = ("-f", desk.write(TEAM.format(client="User", task="self.fire('a')")), "--visits=40")
    desk.run(*options, "--report=before").wait(0)
    spec = "version: sightline/v1\nservice: ${name}\nslos: [{name: up, objective: 99, sli: {http: {}}}]"
    (desk.folder / "slo.yaml").write_text(spec)
    run = desk.run(*options, "--baseline=before", "--slo=slo.yaml", "--var=name=desk")
    run.wait(0)
    texts = {check["threshold"] for check in run.data["thresholds"]}
    assert texts >= {"fail_ratio <= 1% (SLO desk-up)", "p50 <= 3 ms (baseline 1 ms)"}
    desk.run(*options, "--baseline=before", "--users=3").wait(2)
