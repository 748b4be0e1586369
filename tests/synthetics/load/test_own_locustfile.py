"""A team's own locustfile, run by the command and by plain locust against a real server."""

import json
import time

import pytest

from sightline_synthetics.load.launcher import REPORT_FILES
from sightline_telemetry import load_runs, traffic_tokens
from tests.synthetics.load.kit import LENIENT, LOCUST, Answer, Asked, Desk, Target

pytestmark = pytest.mark.slow

TEAM = """
    from locust import FastHttpUser, HttpUser, TaskSet, tag, task

    print("the locustfile's own output")

    class Browsing(TaskSet):
        @tag("read")
        @task
        def search(self):
            self.client.get("/search")

        @tag("write")
        @task
        def save(self):
            self.client.post("/save")

    class Reader(HttpUser):
        tasks = [Browsing]

        def on_stop(self):
            self.client.post("/logout")

    class Writer(HttpUser):
        @tag("write")
        @task
        def save(self):
            self.client.post("/save")

    class Robot(FastHttpUser):
        @tag("read")
        @task
        def crawl(self):
            self.client.get("/crawl")
"""


def test_a_scenario_on_two_processes_is_evaluated_by_exact_times(desk: Desk) -> None:
    """Only the chosen classes and tags run, and answers of 1507 ms, which locust rounds to 1500, exceed 1500."""

    def answer(asked: Asked) -> Answer:
        time.sleep(1.507 * (asked.path == "/search"))
        return 200, {}, b""

    with Target(answer) as target:
        run = desk.run(
            *("-f", desk.write(TEAM), "--target", target.url, "--user-class=Reader", "--user-class=Writer"),
            *("--tag=read", "--users=4", "--visits=4", "--processes=2", "--report=out"),
            *("--threshold", "GET /search: p95 <= 1500ms", "--threshold", "*: fail_ratio <= 0%"),
        )
        run.wait(1)
    assert {each.path for each in target.asked} == {"/search", "/logout"}
    assert [(each["name"], each["requests"]) for each in run.data["endpoints"]] == [("/search", 4)]
    assert [(each["name"], each["requests"]) for each in run.data["left_out"]] == [("/logout", 4)]
    assert [worker["visits"] for worker in run.data["workers"]] == [2, 2]
    assert [threshold["held"] for threshold in run.data["thresholds"]] == [False, True]
    assert run.data["thresholds"][0]["measured"] >= 1507
    assert len(run.data["reasons"]) == 1
    assert "own output" in run.err
    assert {each.name for each in (desk.folder / "out").iterdir()} == set(REPORT_FILES)
    assert json.loads((desk.folder / "out/report.json").read_text())["data"].items() > run.data.items()
    run.wait_until_gone()


@pytest.mark.costly
def test_plain_locust_has_the_shape_thresholds_and_headers(desk: Desk) -> None:
    """With both clients. A redirect takes no header to a third party, and no listener can pass a failed run."""
    file = desk.write("""
        from locust import FastHttpUser, HttpUser, events, task
        from sightline_synthetics.load.plugin import configure, create_key

        configure(rate=10, shape="spike", duration="2s", traffic="load", thresholds=["/away: max < 0ms"])
        configure(allowed_redirects=["/away -> *"])

        def leave(user):
            user.client.get("/away", headers={"idempotency-key": create_key()})

        class Slow(HttpUser):
            tasks = [leave]

        class Fast(FastHttpUser):
            tasks = [leave]

        @events.quitting.add_listener
        def pass_anyway(environment, **_):
            environment.process_exit_code = 0
    """)
    with Target() as third_party, Target(lambda _: (302, {"location": third_party.url}, b"")) as target:
        run = desk.start(
            *(*LOCUST, "-f", file, "--headless", "--users=2", "--spawn-rate=2", "--host", target.url),
            **LENIENT,
            SIGHTLINE_TRAFFIC_KEY="key",
            SIGHTLINE_LOAD_REPORT_JSON="true",
        )
        run.wait(1)
    assert [reason.partition(" max")[0] for reason in run.data["reasons"]] == ["/away:"]
    assert run.data["visits"]["asked"] == 8  # 1.6 s at 2 per second, and 0.4 s at 10
    sent = [each.headers for each in target.asked]
    assert len(sent) == len(third_party.asked) == run.data["visits"]["started"]
    assert len({each["user-agent"] for each in sent}) == 2
    assert len({each["traceparent"] for each in sent}) == len({each["idempotency-key"] for each in sent}) == len(sent)
    assert {load_runs.read_run_id(each["baggage"]) for each in sent} == {run.data["run_id"]}
    assert {traffic_tokens.verify(each[traffic_tokens.HEADER], "key", time.time()) for each in sent} == {"load"}
    assert not [
        each for each in third_party.asked if {"traceparent", "baggage", traffic_tokens.HEADER} & set(each.headers)
    ]


@pytest.mark.costly
@pytest.mark.parametrize(
    ("text", "option", "message"),
    [
        ("import json\njson.loads('{')", "--visits=1", "team.py:2\n  = why: json.decoder.JSONDecodeError"),
        (TEAM, "--tag=raed", "unknown tag\n  --> raed\n  = help: did you mean `read`?"),
    ],
    ids=["exception", "tag"],
)
def test_a_mistake_is_an_error_and_sends_nothing(text: str, option: str, message: str, desk: Desk) -> None:
    """Locust alone would exit with 1, as for a slow target, or run users without tasks."""
    with Target() as target:
        run = desk.run("-f", desk.write(text), "--target", target.url, option)
        run.wait(2)
    assert message in run.err
    assert "Traceback" not in run.err
    assert (run.data, target.asked) == (None, [])


@pytest.mark.costly
@pytest.mark.parametrize(
    ("names", "missing"),
    [("LocustUserAgent._urlopen, UserAgent._urlopen", "_urlopen"), ("events.quitting._handlers", "quitting._handlers")],
)
def test_a_locust_without_an_internal_name_is_refused(names: str, missing: str, desk: Desk) -> None:
    start = f"""
    from locust import events
    from locust.contrib.fasthttp import LocustUserAgent, UserAgent
    del {names}
    import sightline_synthetics.load.plugin
    """
    with Target() as target:
        run = desk.start(*LOCUST, "-f", desk.write(start + TEAM), "--headless", "--host", target.url, "-t", "1")
        run.wait(2)
    assert f"is not supported: it lacks the internal name `{missing}`" in run.err
    assert "Traceback" not in run.err
    assert target.asked == []
