"""Which monitors of a plan Datadog is asked about, or compared with its tag policies, and what follows."""

from types import SimpleNamespace

from sightline_core.http_client.responses import NoAnswerError
from sightline_core.plan.diff import FieldChange
from sightline_datadog.documents import Kind
from sightline_datadog.sync.tag_policies import check_tag_policies
from sightline_datadog.sync.validation import validate_monitors
from tests.datadog.sync.builders import Api, assert_findings, change, declared, plan_of
from tests.support.tables import table

NEW, OLD = "POST /api/v1/monitor/validate", "POST /api/v1/monitor/1/validate"
WAITS = ["info DDP011: Datadog cannot validate 1 monitor whose dependencies are not pushed yet"]
USER = change("create monitor a", None, {"query": "${slo:old}"})
PERCENTILE = change("create monitor a", None, {"query": "p99:http.time{*}"})


def validate(changes, answer=200):
    api = Api({}, default=answer)
    made = plan_of(*changes, ids=(((Kind.SLO, "old"), "s"),))
    session = SimpleNamespace(transport=api, tell=lambda _text: None)
    return validate_monitors(made, [declared("monitor a"), declared("monitor b")], session).problems, api.log


def edit_slo(*paths):
    return change("update slo old", "s", fields=tuple(FieldChange(path, 1, 2) for path in paths))


@table(
    ("changes", "requests", "findings"),
    {
        "a new monitor": ([USER], [NEW], []),
        "a changed one": ([change("update monitor a", "1", {})], [OLD], []),
        "no others": (
            [change("keep monitor a", "1"), change("delete monitor b", "2"), change("create slo c", None, {})],
            [],
            [],
        ),
        "of a new SLO": ([change("create monitor a", None, {"query": "${slo:new}"})], [], WAITS),
        "that only links a new SLO": ([change("create monitor a", None, {"message": "${slo:new}"})], [NEW], []),
        "of a new objective": ([edit_slo("name", "thresholds[0].target"), USER], [], WAITS),
        "of an SLO with new texts": ([edit_slo("name", "description", "tags"), USER], [NEW], []),
        "of a new metric configuration": ([change("create metric http.time"), PERCENTILE], [], WAITS),
        "of another metric": ([change("create metric http"), change("create metric time"), PERCENTILE], [NEW], []),
        "an SLO of the same key": ([change("create slo http.time"), PERCENTILE], [NEW], []),
        "of an unchanged metric": ([change("keep metric http.time"), PERCENTILE], [NEW], []),
    },
)
def test_which_monitors_are_validated(changes, requests, findings):
    problems, log = validate(changes)
    assert log == requests
    assert_findings(problems, findings)


@table(
    ("answer", "requests", "findings"),
    {
        "refused": (400, 2, ["error DDP010: Datadog refuses monitor a: no", "monitor b: no"]),
        "forbidden": (403, 2, ["warning DDP011: 2 monitors not validated by Datadog, such as a: no"]),
        "a rate limit": (429, 1, ["warning DDP011: 2 monitors"]),
        "no answer": (
            NoAnswerError("lost", maybe_done=True),
            1,
            ["2 monitors not validated by Datadog, such as a: lost"],
        ),
    },
)
def test_only_a_refusal_is_an_error(monkeypatch, *, answer, requests, findings):
    monkeypatch.setattr("sightline_datadog.sync.validation.WORKERS", 1)
    problems, log = validate([USER, change("create monitor b", None, {})], answer)
    assert len(log) == requests
    assert_findings(problems, findings)


def policies(*values, required=True):
    tag = {"tag_key": "team", "tag_key_required": required, "valid_tag_values": values}
    entries = [{"policy_type": "downtime", "policy": {"max_duration_ms": 1}}, {"policy_type": "tag", "policy": tag}]
    return {"data": [{"attributes": entry} for entry in entries]}


@table(
    ("text", "tags", "answer", "findings"),
    {
        "a missing tag": (
            "create monitor a",
            [],
            policies(),
            ["error DDP010: Datadog would refuse monitor a: a tag policy requires"],
        ),
        "an optional tag": ("create monitor a", [], policies("a", required=False), []),
        "another value": ("update monitor a", ["team:c"], policies("a", "b"), ["in `tags`; the valid values are a, b"]),
        "any value": ("update monitor a", ["team:c"], policies("a", "*"), []),
        "capitals": ("update monitor a", ["Team:aB"], policies("Ab"), []),
        "a test": ("create synthetics a", [], policies(), ["warning DDP010: Datadog may refuse synthetics a"]),
        "an unchanged monitor": ("keep monitor a", [], 403, []),
        "an SLO": ("create slo a", [], policies(), []),
        "an SLO's monitor": (
            "create monitor pay-fast",
            ["slo:pay"],
            policies(),
            ["`labels: {team: ...}` in the SLO's spec; "],
        ),
        "only tagged like one": ("create monitor payroll", ["slo:pay"], policies(), ["set `team:...` in `tags`; "]),
        "a journey's": ("create monitor j-fast", ["slo:j", "service:journeys"], policies(), ["in a spec of your own"]),
        "unreadable": ("create monitor a", [], 403, ["warning DDP011: the tag policies were not checked: status 403"]),
    },
)
def test_tag_policies(text, tags, answer, findings):
    made = plan_of(change(text, None, {"tags": tags}))
    assert_findings(check_tag_policies(made, Api({"GET /api/v2/monitor/policy": answer}), {}), findings)
