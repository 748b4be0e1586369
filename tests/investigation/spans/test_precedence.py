"""Which change follows from which."""

from dataclasses import replace

import pytest

from sightline_investigation.model import Change
from sightline_investigation.spans.findings import Finding
from sightline_investigation.spans.precedence import normalize_route, read_evidence, weigh
from tests.support.tables import table

CALLS = {("web", "bank"), ("bank", "ledger")}


class Spans:
    """The bad spans of a finding are its parameter `bad`. `requests` are the services of their traces."""

    def __init__(self, *requests):
        self.requests = requests

    def rows(self, _sql, bad=None, **_):
        return self.requests if bad is None else bad


def found(service, signal="errors", score=4, *, traces=range(10), at=None, title="", **fields):
    """Return a finding whose `traces` went wrong at a time, if that is known."""
    change = replace(Change(service, signal, signal, 0, 1, "ratio", score), **fields)
    return Finding(change, "bad" * bool(traces), {"bad": [(trace, trace, at) for trace in traces]}, title=title)


def follows(effect, cause):
    (weighed,) = (row for row in weigh(Spans(), [effect, cause], CALLS) if row.finding is effect)
    return weighed.change.suffers_from == (cause.change.service,)


LATE = found("web", at=2)


@table(
    "effect, cause, expected",
    {
        "earlier in 60 % of its traces": (LATE, found("mail", traces=range(6), at=1), True),
        "in fewer": (LATE, found("mail", traces=range(5), at=1), False),
        "at the same time": (LATE, found("mail", at=2), False),
        "at no known time": (LATE, found("mail"), False),
        "the effect has no time": (found("web"), found("mail", at=1), False),
        "the effect has no traces": (found("web", traces=()), found("mail", at=1), False),
        "in the same service": (LATE, found("web", "logs", at=1), False),
        "nothing explains a silent callee": (found("bank", "no_answer", at=2), found("web", at=1), False),
        "few of its traces have the effect": (LATE, found("mail", "logs", traces=range(99), at=1), True),
    },
)
def test_what_went_wrong_first_in_a_trace_explains_the_rest(effect, cause, expected):
    assert follows(effect, cause) is expected


MIXED, SKIPS = found("bank", "calls", before=0.5), found("web", "calls", 2, traces=range(10, 20))


@table(
    "effect, cause, expected",
    {
        "skipped calls": (MIXED, SKIPS, True),
        "errors": (found("bank", "logs", before=0.06), found("web", traces=range(20)), True),
        "in fewer other traces": (MIXED, found("web", traces=range(19)), False),
        "less than half as strong": (found("bank", "calls", 4.1, before=0.5), SKIPS, False),
        "no cause by itself": (found("bank", "calls", 1, before=0.5), found("web", score=0.9, traces=range(20)), False),
        "its time": (MIXED, found("web", "latency", traces=range(20)), False),
        "it is no caller": (MIXED, found("mail", traces=range(20)), False),
        "the callee fails": (found("bank", before=0.5), SKIPS, False),
        "hardly a request had the step": (found("bank", "calls", before=0.05), SKIPS, False),
        "most had it": (found("bank", "calls", before=0.94), SKIPS, True),
        "nearly all had it": (found("bank", "calls", before=0.95), SKIPS, False),
        "a number for each request": (found("bank", "calls", before=3, unit="per_request"), SKIPS, True),
        "a change with an explanation": (found("bank", "calls", before=0.5, title="Misses"), SKIPS, False),
    },
)
def test_a_caller_may_only_have_changed_the_mix_of_requests(effect, cause, expected):
    assert follows(effect, cause) is expected


@table("score, expected", {"a weaker one": (1, 4), "a stronger one": (6, 6)})
def test_a_cause_has_at_least_the_score_of_what_it_precedes(score, expected):
    findings = [found("web", at=2, suffers_from=("zone",)), found("bank", score=score, at=1)]
    weighed = {row.change.service: (row.change.score, row.change.suffers_from) for row in weigh(Spans(), findings, ())}
    assert weighed == {"web": (4, ("bank", "zone")), "bank": (expected, ())}


@table(
    "findings, scores",
    {
        "from a score of 0.5": ([found("a", score=0.49), found("b", score=0.5), found("c")], [4, 0.5]),
        "three of a signal": ([*(found("a", score=n) for n in (2, 3, 4, 5)), found("a", "logs", 1)], [5, 4, 3, 1]),
        "40, and those without spans": (
            [*(found(str(n), traces=[n]) for n in range(41)), found("a", "cpu", 1, traces=())], [4] * 40 + [1]
        ),
    },
)  # fmt: skip
def test_only_the_strongest_findings_are_weighed(findings, scores):
    assert [row.change.score for row in weigh(Spans(), findings, ())] == scores


def test_evidence_has_the_first_time_of_each_trace_and_the_services_in_half_of_them():
    finding = replace(LATE, parameters={"bad": [(1, 7, 10), (2, 7, 20), (3, 8, 30), (4, 9, 40), (5, 6, None)]})
    evidence = read_evidence(Spans(("web", ["GET /a/{id}"], 2), ("mail", ["send"], 1)), finding)
    assert (evidence.spans, evidence.traces) == ([1, 2, 3, 4, 5], {7: 10, 8: 30, 9: 40, 6: None})
    assert (evidence.services, evidence.routes) == ({"web"}, {("web", "/a/:"), ("mail", "send")})


@pytest.mark.parametrize("text", ["GET /Orders/<int:id>/pay", "/orders/{id}/pay", "POST /orders/:order_id/pay"])
def test_the_parameters_of_routes_are_written_alike(text):
    assert normalize_route(text) == "/orders/:/pay"
