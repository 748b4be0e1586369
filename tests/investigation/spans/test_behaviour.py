"""Which change of a request's steps, or of a service's traffic, is a cause."""

from types import SimpleNamespace

from sightline_investigation.spans.behaviour_changes import compare_steps
from sightline_investigation.spans.services import compare_traffic
from tests.investigation.spans.builders import Sample
from tests.support.tables import table


def step(kind, before, after, *, familiar=False, total=1000):
    """Of 1,000 requests in each period, so many have the step: once, or as often as the keys of a dict say."""
    before, after = (count if isinstance(count, dict) else {1: count} for count in (before, after))
    counts = [[times, 0, before.get(times, 0), after.get(times, 0)] for times in before | after]
    return "request", "web", "GET /", kind, "x", total, total, 1, familiar, counts


def compare(*steps, losses=()):
    answers = [[(False,)], [(loss,) for loss in losses], steps]
    return list(compare_steps(SimpleNamespace(rows=lambda _sql: answers.pop(0), run=lambda _sql, **_: None)))


@table(
    "row, is_cause",
    {
        "a new log line": (step("log", 0, 12), True),
        "in fewer requests": (step("log", 0, 11), False),
        "five times as often": (step("status", 100, 500), True),
        "less often": (step("status", 100, 499), False),
        "a fifth of the others is left": (step("status", 500, 901), True),
        "more is left": (step("status", 500, 899), False),
        "more of a rare step": (step("span", 20, 900), True),
        "more of a usual one": (step("span", 21, 900), False),
        "more consumers": (step("consumer", 0, 900), False),
        "a step is lost in 4 %": (step("span", 1000, 959), True),
        "in fewer": (step("span", 1000, 961), False),
        "a harmful step vanishes": (step("status", 1000, 0), False),
        "a rare step vanishes": (step("span", 2000, 0, total=100_000), False),
        "a new error needs half the evidence": (step("error", 0, 6, total=100), True),
        "a familiar one four times as much": (step("error", 0, 45, familiar=True), False),
        "which it has": (step("error", 0, 46, familiar=True), True),
        "a number that hardly occurred": (step("log", {2: 980, 3: 20}, {3: 1000}), True),
        "one that occurred more": (step("log", {2: 979, 3: 21}, {3: 1000}), False),
    },
)
def test_which_change_of_a_step_is_a_cause(row, is_cause):
    assert any(finding.change.score >= 1 for finding in compare(row)) is is_cause


@table(
    "kind, losses, count",
    {
        "as many spans of two callees are lost": ("consumer", [0.34, 0.05], 0),
        "fewer are lost": ("consumer", [0.33, 0.05], 1),
        "only those of one": ("consumer", [0.5], 1),
        "it is no consumer": ("span", [0.5, 0.5], 1),
    },
)
def test_lost_spans_are_no_fault_of_a_consumer(kind, losses, count):
    assert len(compare(step(kind, 1000, 500), losses=losses)) == count


@table(
    "row, said, figures",
    {
        "an error": (step("error", 0, 500), "web logs: web logs errors: x", (0, 0.5, "ratio")),
        "a consumer": (step("consumer", 1000, 250), "x no_answer: x does not process its messages", (1, 0.25, "ratio")),
        "more calls": (step("call", 1000, {9: 1000}), "web calls: web makes more calls: x", (1, 9, "per_request")),
        "fewer calls": (step("call", {9: 1000}, 1000), "web calls: ", (9, 1, "per_request")),
        "many new lines": (step("log", 0, {3: 1000}), "web logs: ", (0, 3, "per_request")),
    },
)
def test_what_is_said_about_a_step(row, said, figures):
    finding = compare(row)[0]
    change = finding.change
    assert f"{change.service} {change.signal}: {finding.title}" == said
    assert (change.before, change.after, change.unit, change.score) == (*figures, 6)


@table(
    "after, more, score",
    {
        "a tenth is left": (100, {}, 5),
        "more is left": (101, {}, None),
        "it ran half of the time": (0, {"slots": 5}, 5),
        "it ran now and then": (0, {"slots": 5, "before_s": 101}, None),
        "it had ended a minute before": (0, {"last": -60_000}, 5),
        "earlier": (0, {"last": -60_001}, None),
        "a window of 20 seconds": (0, {"after_s": 20}, 5),
        "a shorter one": (0, {"after_s": 19}, None),
        "four times the traffic": (4000, {}, 6),
        "no more than the slowdown allows": (3000, {"surge_score": 2}, 2),
        "less than three times": (2999, {}, None),
        "too few bursts before": (9000, {"slots": 4}, None),
    },
)
def test_silence_and_a_surge_after_1000_requests(after, more, score):
    usual = {"slots": 10, "last": 0, "before_s": 100, "after_s": 100, "surge_score": 10} | more
    totals = {("web", during): SimpleNamespace(requests=n) for during, n in ((False, 1000), (True, after)) if n}
    found = compare_traffic(Sample(("web", usual.pop("slots"), usual.pop("last"))), totals, start=0, **usual)
    assert [finding.change.score for finding in found] == ([score] if score else [])
