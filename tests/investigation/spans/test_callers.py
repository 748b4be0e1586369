"""When bad calls are the fault of their caller."""

from sightline_investigation.model import ChangeEvent
from sightline_investigation.spans.callers import blame_caller
from tests.investigation.spans.builders import gather, grew, name_owner, uses
from tests.support.tables import table

FAILS, SLOW = "failure web>bank", "time web>bank"
RELEASED = {"released": ["web"]}
CANARY = {"changes": [ChangeEvent("release", 1000, "web", value="2", finished_at=9000, seen=True)]}
OTHERS = uses("jobs>bank", 20)
THREE = uses("web>bank"), uses("web>mail"), uses("edge>web")


def failing(**flags):
    return {"failures": flags}


def blame(items, fields):
    facts = gather(*items, *(() if THREE[0] in items else THREE), **fields)
    return blame_caller(facts, next(iter(facts.parts)))


@table(
    "items, fields, owner",
    {
        "by default they are the callee's": ([FAILS], {}, None),
        "its own work has no caller": (["failure web"], {"proven": ["version 2"]}, None),
        "nor have waiting messages": (["wait web>bank"], {"proven": ["version 2"]}, None),
        "it gives up sooner": ([FAILS], failing(impatient=True), "web?"),
        "while the callee still works": ([FAILS], failing(impatient=True, outlasted=True), "web"),
        "or after a release": ([FAILS], failing(impatient=True) | RELEASED, "web"),
        "only one version": ([SLOW], {"proven": ["version 2"]}, "web"),
        "only one of its pods": ([SLOW], {"proven": ["node a", "pod web-1"]}, "web"),
        "one of the callee's pods": ([SLOW], {"proven": ["pod bank-1"]}, None),
        "a node with the name of its pod": ([SLOW], {"proven": ["node web-1"]}, None),
        "a new address without an answer": (["failure web>old"], failing(new=True, unanswered=True), "web"),
        "a new step at the known address": ([FAILS], failing(new=True, unanswered=True), None),
        "new calls of a release": ([FAILS], failing(new=True) | RELEASED, "web"),
        "new calls that are answered": ([FAILS], failing(new=True), None),
        "old calls without an answer": ([FAILS], failing(unanswered=True), None),
        "it lacks CPU": ([SLOW], {"starved": ["web"]}, "web"),
        "so does the callee": ([SLOW], {"starved": ["web", "bank"]}, None),
        "a database's CPU is not known": (["time web>db"], {"starved": ["web"]}, None),
        "a lack of CPU fails no calls": ([FAILS], {"starved": ["web"]}, None),
        "most of its connections are bad": ([SLOW, grew("time web>mail", 10, 32.5)], {}, "web"),
        "the other rose less than a quarter as much": ([SLOW, grew("time web>mail", 10, 32)], {}, None),
        "the other is bad in another way": ([SLOW, "failure web>mail", "time web", "time jobs>mail"], {}, None),
        "half of its connections": ([SLOW, "time web>mail", *THREE, uses("web>db")], {}, None),
        "those of others do not count": ([SLOW, "time web>mail", *THREE, uses("jobs>db")], {}, "web"),
        "as many of the callee's are bad": ([SLOW, "time web>mail", "time jobs>bank"], {}, None),
        "nearly all fail, and others are served": ([FAILS, OTHERS], failing(ratio=0.9), "web?"),
        "fewer fail": ([FAILS, OTHERS], failing(ratio=0.89), None),
        "too few others are served": ([FAILS, uses("jobs>bank", 19), uses("jobs>db")], failing(ratio=1), None),
        "the callee has a change itself": ([FAILS, OTHERS, "time bank"], failing(ratio=1), None),
        "an unclear one": ([FAILS, OTHERS, grew("time bank", score=0.9)], failing(ratio=1), "web?"),
        "it only repeats its calls": ([FAILS, OTHERS, "repeats bank>db", "time mail"], failing(ratio=1), "web?"),
        "it has a new load": ([FAILS, OTHERS], failing(ratio=1) | {"loads": {"bank": None}}, None),
        "a new version fails, and others are served": ([FAILS, OTHERS], RELEASED, "web"),
        "a new version is slow, and others are served": ([SLOW, OTHERS], RELEASED, "web?"),
        "a new version is refused": ([FAILS], RELEASED, "web?"),
        "a provider has a server error": (["failure web>api.example"], RELEASED | failing(server_error=True), None),
        "it is slow": ([SLOW], RELEASED, "web?"),
        "the callee is new too": ([FAILS], {"released": ["web", "bank"]}, None),
        "only a canary is refused": ([FAILS], CANARY | {"untested": ["version 2"]}, "web?"),
        "others are refused too": ([FAILS, "failure jobs>bank"], RELEASED, None),
        "the version is not new": ([FAILS], {"untested": ["version 2"]}, None),
        "the old version is refused too": ([FAILS], CANARY | {"untested": ["pod web-1"]}, None),
    },
)
def test_whose_fault_bad_calls_are(items, fields, owner):
    assert name_owner(blame(items, fields)) == owner


@table(
    "finding, fields, title, signal",
    {
        "slow": (SLOW, {"proven": ["version 2"]}, "The calls of web to bank are slow", "latency"),
        "failing": (FAILS, RELEASED, "The calls of web to bank fail", "errors"),
        "impatient": (
            grew(FAILS, signal="no_answer"), failing(impatient=True),
            "web gives up on bank sooner than before", "errors",
        ),
    },
)  # fmt: skip
def test_what_is_said_about_the_caller(finding, fields, title, signal):
    found = blame([finding], fields).finding
    assert (found.title, found.change.signal) == (title, signal)
