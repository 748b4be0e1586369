"""The question that alerts raise, and which of them have one cause."""

from types import SimpleNamespace

from sightline_investigation.alert_groups import ask_about, explain_alerts
from tests.investigation.watch.builders import alert, at, likely, report
from tests.support.tables import table


@table(
    "first, second, field, expected",
    {
        "their services": ({}, {}, "services", ("a", "b")),
        "all, with a journey": ({}, {"service": ""}, "services", ()),
        "not that of a disk": ({}, {"service": "", "has_requests": False}, "services", ("a",)),
        "their kind": ({}, {}, "symptom", "errors"),
        "two kinds": ({}, {"kind": "latency"}, "symptom", ""),
        "their route": ({"route": "/x"}, {"route": "/x"}, "route", "/x"),
        "two routes": ({"route": "/x"}, {"route": "/y"}, "route", ""),
        "the highest percentile": ({"percentile": 0.9}, {"percentile": 0.99}, "percentile", 0.99),
        "the only one": ({}, {"percentile": 0.9}, "percentile", 0.9),
        "the lowest limit": ({"slow_ms": 200}, {"slow_ms": 500}, "slow_ms", 200),
        "the only limit": ({}, {"slow_ms": 500}, "slow_ms", 500),
    },
)
def test_the_question_of_two_alerts(first, second, field, expected):
    assert getattr(ask_about([alert("a", **first).alert, alert("b", **second).alert], "prod"), field) == expected


def test_a_question_has_the_first_19_alerts_and_the_last():
    events = ask_about([alert("a", since).alert for since in reversed(range(30))], "prod").events
    assert [event.at for event in events] == [at(since) for since in (*range(19), 29)]


@table(
    "causes, onset, expected",
    {
        "one cause": ({"a": "x", "b": "x", "ab": "x"}, None, [((0, 1), "x")]),
        "two causes": ({"a": "x", "b": "y"}, None, [((0,), "x"), ((1,), "y")]),
        "together they would have another": ({"a": "x", "b": "x", "ab": "y"}, None, [((0, 1), "x")]),
        "one has none": ({"b": "y"}, None, [((1,), "y"), ((0,), None)]),
        "a minute before the onset": ({"a": "x", "b": "x", "ab": "x"}, at(-540), [((0, 1), "x")]),
        "earlier": ({"a": "x", "b": "x", "ab": "x"}, at(-539), [((0, 1), None)]),
    },
)
def test_alerts_are_grouped_by_their_best_cause(causes, onset, expected):
    def find(question):
        return causes.get("".join(question.services))

    analysis = SimpleNamespace(find_first_cause=find, write_report=lambda question: report(likely(find(question))))
    groups = explain_alerts([alert("a").alert, alert("b").alert], "prod", onset, analysis)
    assert [(row.positions, next((cause.service for cause in row.report.causes), None)) for row in groups] == expected
