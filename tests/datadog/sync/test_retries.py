"""An object is created once although answers get lost, and which answers end a push."""

import pytest

from sightline_core.errors import SightlineError
from sightline_core.http_client.responses import NoAnswerError
from sightline_datadog.documents import Kind
from sightline_datadog.ownership import Mark
from sightline_datadog.sync.creation import Writer
from sightline_datadog.sync.endpoints import Call
from sightline_datadog.sync.responses import RefusedKeysError, extract, require_available
from sightline_datadog.transport_protocol import Answer
from tests.datadog.sync.builders import Api, alert, pushed
from tests.support.tables import table

LOST, UNSENT = NoAnswerError("lost", maybe_done=True), NoAnswerError("unsent", maybe_done=False)
MADE, DUPLICATE = {"id": 7}, (400, {"errors": ["Duplicate of an existing monitor"]})
OURS = pushed(alert("a"), "5").body
OTHERS = [pushed(alert("a"), "3", project="other").body, pushed(alert("ab", name="a"), "4").body]


def attempt(work):
    try:
        return work()
    except SightlineError as error:
        return error.why or error.message


@table(
    ("answers", "listed", "result"),
    {
        "created": ([MADE], [], ("7", "")),
        "refused": ([400], [OURS], ("", "no")),
        "made despite an error": ([500], [*OTHERS, OURS], ("5", "")),
        "made despite a proxy's error": ([520], [OURS], ("5", "")),
        "made despite a time-out": ([408], [OURS], ("5", "")),
        "made without an answer": ([LOST], [OURS], ("5", "")),
        "made at the fourth attempt": ([502, LOST, 503, MADE], OTHERS, ("7", "")),
        "four errors": ([502] * 4, [], "status 502: no"),
        "four lost answers": ([LOST] * 4, [], "lost"),
        "never sent": ([UNSENT], [OURS], "unsent"),
        "our duplicate": ([DUPLICATE], [OURS], ("5", "")),
        "it exists": ([(400, {"errors": ["It already exists"]})], [OURS], ("5", "")),
        "our conflict": ([409], [OURS], ("5", "")),
        "the duplicate of another": ([DUPLICATE], OTHERS, ("", "Duplicate of an existing monitor")),
        "a rate limit": ([429], [], "status 429: no"),
    },
)
def test_creating(answers, listed, result):
    api = Api({"POST /api/v1/monitor": iter(answers), "GET /api/v1/monitor": listed})
    writer = Writer(api, lambda _seconds: None)
    assert attempt(lambda: writer.create(Mark("shop", Kind.MONITOR, "a"), OURS)) == result
    assert api.log.count("POST /api/v1/monitor") == len(answers)


@table(
    ("kind", "path", "wrong", "right"),
    {
        "a gate by its name": (Kind.GATE, "/api/v2/deployment_gates", {"service": "ab"}, {"service": "a"}),
        "a downtime that has not ended": (
            Kind.DOWNTIME,
            "/api/v2/downtime",
            {"message": "sightline:shop:downtime:a", "status": "canceled"},
            {"message": "sightline:shop:downtime:a"},
        ),
    },
)
def test_after_a_pause_the_right_object_is_found(kind, path, wrong, right):
    listed = {"data": [{"id": "1", "attributes": wrong}, {"id": "2", "attributes": right}]}
    pauses = []
    writer = Writer(Api({f"POST {path}": 502, f"GET {path}": listed}), pauses.append)
    assert writer.create(Mark("shop", kind, "a"), right) == ("2", "")
    assert len(pauses) == 1


@table(
    ("method", "answers", "result"),
    {
        "PATCH is repeated": ("PATCH", [502, LOST, 500, 200], 200),
        "four times": ("PATCH", [502] * 4, "status 502: no"),
        "also without answers": ("PATCH", [LOST] * 4, "lost"),
        "not after a refusal": ("PATCH", [400], 400),
        "the transport repeats PUT": ("PUT", [502], "status 502: no"),
        "and DELETE": ("DELETE", [LOST], "lost"),
    },
)
def test_updating(method, answers, result):
    api, pauses = Api({f"{method} /a": iter(answers)}), []
    assert attempt(lambda: Writer(api, pauses.append).send(Call(method, "/a"), "update").status) == result
    assert len(api.log) == len(pauses) + 1 == len(answers)


@pytest.mark.parametrize("status", [200, 299, 400, 404, 409, 499])
def test_a_refusal_of_one_object_does_not_end_a_push(status):
    assert require_available(Answer(status, None, {}), "push").status == status


@pytest.mark.parametrize(
    ("status", "fix"),
    [(300, "redirect to /b"), (401, "DD_API_KEY"), (403, "DD_APP_KEY"), (408, ""), (429, "wait"), (500, "push again")],
)
def test_what_would_fail_again_ends_a_push(status, fix):
    with pytest.raises(SightlineError) as raised:
        require_available(Answer(status, None, {"location": "/b"}), "push")
    assert (raised.value.why, fix in raised.value.help) == (f"status {status}", True)
    assert isinstance(raised.value, RefusedKeysError) == (status in {401, 403})


@pytest.mark.parametrize(("status", "body"), [(404, {"data": []}), (200, {}), (200, "<html>")])
def test_an_answer_of_another_server_names_the_address(status, body):
    with pytest.raises(SightlineError) as raised:
        extract(Answer(status, body, {}), lambda found: found["data"], "list")
    assert "check DD_HOST" in raised.value.help
