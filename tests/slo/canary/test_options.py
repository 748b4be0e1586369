"""What the commands refuse, what `render` writes, and the server's answers."""

from functools import partial
from http import HTTPStatus

import pytest
import yaml

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_slo.canary.analysis import analyse
from sightline_slo.canary.model import Question
from sightline_slo.canary.server import Judge
from tests.slo.canary.builders import NOW, indicator, look, new, stable
from tests.support.tables import table

ASK = ["--service", "billing", "--version", "1.1"]
RENDER = ["render", "--namespace", "billing", "--image", "sightline:1"]


@table(
    ("arguments", "said"),
    {
        "nothing": ([], "give --service NAME and --version NEW"),
        "an unset variable": (["--service", "billing", "--version", ""], "give --service NAME and --version NEW"),
        "no tolerance": ([*ASK, "--tolerance", "0"], "--tolerance"),
        "a time without a zone": ([*ASK, "--since", "2026-05-04T03:02:01"], "the time zone is missing"),
        "the future": ([*ASK, "--since", "2100-01-01T00:00:00Z"], "must be in the past"),
        "too long": ([*ASK, "--since", "20h", "--wait", "4h"], "at most 23 hours"),
        "half an hour by default": ([*ASK, "--since", "22h31m", "--wait"], "at most 23 hours"),
        "a label that is a query": ([*ASK, "--version-label", "a} or b{"], "the name of a label or tag"),
        "an unknown signal": ([*ASK, "--ignore", "2xx"], "restarts"),
        "two formats": ([*ASK, "--json", "--format", "markdown"], "either --json or --format"),
        "an option that would be lost": (["--tolerance", "1", *RENDER], "put the options after `render`"),
        "a namespace that is a URL": ([*RENDER, "--namespace", "a/b"], "lower-case letters"),
        "longer than the server looks back": ([*RENDER, "--wait", "3h"], "less than 3 hours"),
        "Prometheus without specs": ([*RENDER, "--prometheus", "http://prometheus:9090"], "no specs for Prometheus"),
        "a password in the manifests": ([*RENDER, "--prometheus", "https://a:secret@host"], "cannot hold a login"),
    },
)
def test_refusals(arguments, said, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    assert run(["canary", *arguments]) == 2
    out, err = capsys.readouterr()
    assert (said in err, "a:secret" in out + err) == (True, False), err


def test_the_manifests_pass_the_checks_of_kubernetes(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    assert run(["canary", *RENDER, "--env", "$(DD_API_KEY)", "--tolerance", "2"]) == 0
    text = capsys.readouterr().out
    (deployment,) = (body for body in yaml.safe_load_all(text) if body["kind"] == "Deployment")
    arguments = deployment["spec"]["template"]["spec"]["containers"][0]["args"]
    assert arguments[1:] == ["--tolerance=2", "--warm-up=60s", "--env=$$(DD_API_KEY)"]
    (tmp_path / "canary.yaml").write_text(text)
    assert run(["kube", "check", "canary.yaml"]) == 0, capsys.readouterr()


@pytest.mark.parametrize(
    ("path", "status"),
    [
        ("/verdict?service=billing&version=1.1+7", HTTPStatus.OK),
        ("/verdict?service=billing&version=1.1+7&slos=", HTTPStatus.OK),
        ("/verdict?service=billing&version=1.1+7&slos=a,b", HTTPStatus.OK),
        ("/verdict?service=down&version=1.1+7", HTTPStatus.BAD_GATEWAY),
        ("/verdict?service=billing&version=", HTTPStatus.BAD_REQUEST),
        ("/verdict?service=billing&version=1&version=1.1+7", HTTPStatus.BAD_REQUEST),
        ("/verdict?service=billing&version=1.1+7&step=2&ignore=4xx,restarts&pass-on-timeout=true", HTTPStatus.OK),
        ("/verdict?service=billing&version=1.1+7&ignore=2xx", HTTPStatus.BAD_REQUEST),
        ("/verdict?service=billing&version=1.1+7&pass-on-timeout=yes", HTTPStatus.BAD_REQUEST),
        ("/", HTTPStatus.NOT_FOUND),
    ],
)
def test_only_a_verdict_has_a_status_of_success(path, status):
    def judge(question, _now, **_options):
        assert (question.version, question.slos) == ("1.1+7", ("a", "b") if "slos=a" in path else ())
        assert question.ignored == (("4xx", "restarts") if "ignore" in path else ())
        if question.service == "down":
            raise SightlineError("no answer")
        return look(indicator(stable(), new()))

    found = Judge(judge, Question("", "", 0), 1800, print).answer(path, NOW)
    assert getattr(found, "status", found) is status


def start_server(*traffic, wait_s=1800):
    """Return a function that asks so many minutes ago, with the URL of a released template."""
    slos = [indicator(*traffic)]
    judge = Judge(partial(analyse, slos), Question("", "", 0, needs_stable=True), wait_s, print)

    def ask(ago, more=""):
        answer = judge.answer(f"/verdict?service=billing&version=1.1&slos={more}", NOW - 60 * ago)
        return answer.body["data"]["verdict"]

    return ask


def run_step(ask, first, more=""):
    """Return the first verdict of a step that begins so many minutes ago, and when it was given."""
    answers = ((ask(ago, more), ago) for ago in range(first, -1, -1))
    return next((answer for answer in answers if answer[0] != "too_little_data"), None)


def test_each_step_is_judged_by_its_own_traffic():
    ask = start_server(stable(9000, 0), new(1000, first=30), new(0, 300, first=15))
    assert run_step(ask, 29) == ("no_worse", 24)
    assert run_step(ask, 15) == ("worse", 11)


def test_a_step_that_follows_at_once_begins_again():
    ask = start_server(stable(9000, 0), new(1000, first=30))
    assert [run_step(ask, 29), run_step(ask, 24)] == [("no_worse", 24), ("no_worse", 21)]


def test_a_step_that_was_skipped_by_hand_leaves_nothing_to_the_next():
    ask = start_server(stable(9000, 0), new(1000, first=30))
    assert [ask(ago, "&step=1") for ago in (29, 28, 27)] == ["too_little_data"] * 3
    assert run_step(ask, 26, "&step=3") == ("no_worse", 23)
    assert ask(20) == "too_little_data"
    assert run_step(ask, 15) == ("no_worse", 12)


def test_after_a_restart_older_data_stops_a_release_but_does_not_pass_it():
    assert start_server(stable(9000, 0), new(1000, first=30))(0) == "too_little_data"
    assert start_server(stable(9000, 0), new(1000, 300, first=30))(0) == "worse"


@table(("more", "found"), {"by default": ("", None), "if asked": ("&pass-on-timeout=true", ("no_harm_found", 1))})
def test_the_last_measurement_of_a_step_may_pass_on_timeout(more, found):
    assert run_step(start_server(stable(90, 0), new(10, first=31)), 30, more) == found


@table(("wait", "warns"), {"too short for a step": ("6m", True), "long enough": ("7m", False)})
def test_render_warns_of_a_wait_in_which_nothing_can_pass(wait, warns, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    assert run(["canary", *RENDER, "--wait", wait]) == 0
    assert ("before any version can pass" in capsys.readouterr().err) is warns


def test_render_gives_the_server_and_the_template_their_options(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    options = ["--pass-on-timeout", "--ignore", "4xx", "--version-label", "release", "--wait", "10m"]
    assert run(["canary", *RENDER, *options]) == 0
    objects = {body["kind"]: body["spec"] for body in yaml.safe_load_all(capsys.readouterr().out)}
    arguments = objects["Deployment"]["template"]["spec"]["containers"][0]["args"]
    assert arguments[3:] == ["--ignore=4xx", "--version-label=release", "--wait=600s"]
    assert {"name": "pass-on-timeout", "value": "true"} in objects["AnalysisTemplate"]["args"]
