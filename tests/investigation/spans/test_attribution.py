"""Where the growth of the first part arises. The facts are given; `test_shares.py` reads them from spans."""

import pytest

from sightline_investigation.model import Change
from sightline_investigation.spans import attribution
from sightline_investigation.spans.findings import Finding
from sightline_investigation.spans.load import Load
from sightline_investigation.spans.places import Place
from tests.investigation.spans.builders import gather, grew, name_owner, part, uses
from tests.support.tables import table

WINDOW_S = 100
HEALTHY = [uses(f"edge{number}>{service}", 0) for number in range(4) for service in ("web", "bank")]
COLUMNS = "items, fields, owner"


class Spans:
    """Answers how much time parts have added: in the traces that waited, and in all traces of a service."""

    def __init__(self, waited, held):
        self.waited, self.held = waited, held

    def rows(self, _sql, services, traces=None, **_):
        added = sorted((self.waited if traces else self.held).items(), key=lambda pair: -pair[1])
        return [(*part(name), ms, ms) for name, ms in added if part(name).service in services]


@pytest.fixture
def attribute(monkeypatch):
    def run(items, *, waited=(), held=(), named="", shared=None, weak_too=False, unreached=None, more=(), **fields):
        """`named` is the address in the errors, and `shared` and `unreached` are what is found about places."""
        facts = gather(*items, *HEALTHY, **fields)
        monkeypatch.setattr(attribution, "mentions_address", lambda _sample, _part, address: address == named)
        monkeypatch.setattr(
            attribution,
            "find_shared_place",
            lambda parts, clear: shared and (shared, parts if weak_too else clear),
        )
        monkeypatch.setattr(attribution, "find_unreached_place", lambda _sample, lost: unreached and (unreached, lost))
        calls = {("web", "bank"), ("bank", "ledger"), ("db", "ledger"), ("jobs", "db")}
        return attribution.attribute(
            Spans(dict(waited), dict(held)), facts, [*facts.parts.values(), *more], calls, WINDOW_S
        )

    return run


@pytest.fixture
def find_owner(attribute):
    return lambda items, fields: name_owner(next(iter(attribute(items, **fields).origins.values())))


@table(
    COLUMNS,
    {
        "own time": (["time web"], {}, "web"),
        "failing calls": (["failure web>bank"], {}, "bank"),
        "more calls": (["repeats web>bank"], {}, "web"),
        "the slow calls of one version": (["time web>bank"], {"proven": ["version 2"]}, "web"),
        "the calls of a new version": (["time web>bank"], {"released": ["web"]}, "web?"),
        "both ends are new": (["time web>bank"], {"released": ["web", "bank"]}, "bank"),
        "its own time": (["time web"], {"released": ["web"]}, "web"),
        "its caller is new": (["failure ledger"], {"released": ["web"]}, "web?"),
        "its callee is new": (["failure web"], {"released": ["bank"]}, "bank?"),
        "a service further down is": (["failure web"], {"released": ["ledger"]}, "web"),
        "another client of a database is": (["time web>db"], {"released": ["jobs"]}, "db?"),
    },
)  # fmt: skip
def test_a_part_stays_with_its_owner_or_goes_to_its_caller(find_owner, items, fields, owner):
    assert find_owner(items, fields) == owner


def waits(name, ms=750, count=3):
    """Of four failures in requests of a second, `count` have waited, together `ms` for that part."""
    return {"failures": {"waiting": list(range(count)), "request_ms": 1000}, "waited": {name: ms}}


FAILS = "failure web>bank"


@table(
    COLUMNS,
    {
        "most waited a quarter of their time": ([FAILS, "time bank>db"], waits("time bank>db"), "db"),
        "they waited less": ([FAILS, "time bank>db"], waits("time bank>db", 749), "bank"),
        "only half waited": ([FAILS, "time bank>db"], waits("time bank>db", count=2), "bank"),
        "for a part that did not grow": ([FAILS], waits("time bank>db"), "bank"),
        "for a service that is not below": ([FAILS, "time mail"], waits("time mail"), "bank"),
        "for the longest": (
            [FAILS, "time bank>db", "time ledger"], waits("") | {"waited": {"time bank>db": 800, "time ledger": 900}},
            "ledger",
        ),
        "waiting comes before a doubt about the caller": (
            [FAILS, "time bank>db"], waits("time bank>db") | {"released": ["web"]}, "db?"
        ),
        "for its own time, which a pool explains": (
            ["failure web", "time web", "time web>db"], waits("time web") | {"held": {"time web>db": 50_000}}, "db"
        ),
        "for its own time, which a job explains": (
            ["failure web", "time web"], waits("time web") | {"loads": {"web": Load("jobs", "jobs", "", 0, 1)}}, "jobs"
        ),
    },
)  # fmt: skip
def test_a_time_out_goes_to_where_the_time_went(find_owner, items, fields, owner):
    assert find_owner(items, fields) == owner


@table("callee, signal", {"a service's errors": ("bank", "errors"), "a database's time": ("db", "latency")})
def test_what_says_more_about_a_callee_that_times_out(attribute, callee, signal):
    failure, time = f"failure web>{callee}", f"time web>{callee}"
    assert attribute([failure, time], **waits(time)).origins[part(failure)].finding.change.signal == signal


def holds(name, ms=50_000):
    return {"held": {name: ms}}


POOL, WORKERS = "time web>db", "time web>bank"


@table(
    COLUMNS,
    {
        "half a connection is held": (["time web", POOL], holds(POOL), "db"),
        "less is held": (["time web", POOL], holds(POOL, 49_999), "web"),
        "calls take three times as long": (["time web", grew(POOL, 100, 300)], holds(POOL), "db"),
        "not quite": (["time web", grew(POOL, 100, 299)], holds(POOL), "web"),
        "new calls": (["time web", grew(POOL, None, 1)], holds(POOL), "db"),
        "the waiting itself is longer": (["time web", POOL], {"held": {"time web": 900_000, POOL: 50_000}}, "db"),
        "the service lacks CPU": (["time web", POOL], holds(POOL) | {"starved": ["web"]}, "web"),
        "the pool of another service": (["time web", "time bank>db"], holds("time bank>db"), "web"),
        "more calls hold no pool": (["time web", "repeats web>db", uses("web>cache")], holds("repeats web>db"), "web"),
        "the workers of a callee": ([WORKERS, grew("time ledger", 100, 110)], holds("time ledger"), "ledger"),
        "and on to their pool": (
            [WORKERS, "time bank", "time bank>db"], {"held": {"time bank": 9e5, "time bank>db": 5e4}}, "db"
        ),
        "nothing is known about a database's workers": ([POOL, "time ledger"], holds("time ledger"), "db"),
        "two that wait for each other": (
            [WORKERS, "time bank>web"], {"held": {WORKERS: 5e4, "time bank>web": 9e4}}, "web?"
        ),
    },
)  # fmt: skip
def test_waiting_goes_to_what_holds_the_pool(find_owner, items, fields, owner):
    assert find_owner(items, fields) == owner


OWN = "failure web"


@table(
    COLUMNS,
    {
        "a breaker lets half through": ([OWN, FAILS, uses("web>bank", 50)], {}, "bank"),
        "more are let through": ([OWN, FAILS, uses("web>bank", 51)], {}, "web"),
        "its time, too": (["time web", OWN, FAILS, uses("web>bank", 0)], {}, "bank"),
        "but not without failures": (["time web", FAILS, uses("web>bank", 0)], {}, "web"),
        "nor those of other calls": (["failure web>mail", OWN, FAILS, uses("web>bank", 0)], {}, "mail"),
        "the callee's change is not clear": ([OWN, grew(FAILS, score=0.9), uses("web>bank", 0)], {}, "web"),
        "calls that are repeated": ([OWN, "repeats web>db", uses("web>db", 0), uses("web>cache")], {}, "web"),
        "the breaker of another service": ([OWN, "failure jobs>bank", uses("jobs>bank", 0)], {}, "web"),
        "its errors name a store": ([OWN, uses("web>db")], {"named": "db"}, "db"),
        "after a release": ([OWN, uses("web>db")], {"named": "db", "released": ["web"]}, "web"),
        "a store that it never used": ([OWN, uses("jobs>db")], {"named": "db"}, "web"),
        "they name a provider": ([OWN, uses("web>api.example")], {"named": "api.example"}, "web"),
        "they name a service": ([OWN, uses("web>bank")], {"named": "bank"}, "web"),
        "two clients stop using a store": ([OWN, "failure jobs", uses("web>db", 0), uses("jobs>db", 0)], {}, "db?"),
        "only this one does": ([OWN, "failure jobs", uses("web>db", 0), uses("jobs>db")], {}, "web"),
        "the other fails elsewhere": ([OWN, "failure jobs>bank", uses("web>db", 0), uses("jobs>db", 0)], {}, "web"),
        "only two others do": (
            [OWN, "failure a", "failure b", uses("web>db"), uses("a>db", 0), uses("b>db", 0)], {}, "web"
        ),
    },
)  # fmt: skip
def test_failures_without_a_call_go_to_the_callee_that_is_no_longer_used(find_owner, items, fields, owner):
    assert find_owner(items, fields) == owner


def loads(**sources):
    return {"loads": {callee: Load(*names, 0.1, 2) for callee, names in sources.items()}}


@table(
    COLUMNS,
    {
        "a client repeats its calls": ([POOL, "repeats jobs>db"], loads(db=("jobs", "", "")), "jobs"),
        "a job calls a service": ([WORKERS], loads(bank=("jobs", "jobs", "")), "jobs"),
        "a job fills a database itself": ([POOL], loads(db=("jobs", "jobs", "")), "db"),
        "or through a service": ([POOL], loads(db=("bank", "jobs", "")), "jobs"),
        "the usual users": ([WORKERS], loads(bank=("web", "", "")), "bank"),
        "a tenant": ([POOL], loads(db=("", "", "acme")), "acme"),
        "another callee is flooded": ([POOL], loads(bank=("jobs", "jobs", "")), "db"),
        "load comes before the caller": ([POOL], loads(db=("", "", "acme")) | {"proven": ["version 2"]}, "acme"),
    },
)
def test_a_slow_callee_goes_to_who_has_multiplied_its_load(find_owner, items, fields, owner):
    assert find_owner(items, fields) == owner


@table(
    "source, title, kind",
    {
        "a tenant": (("", "", "acme"), "The tenant acme overloads db", "tenant"),
        "a job": (("bank", "acme", ""), "acme overloads db", None),
    },
)
def test_what_is_said_about_a_load(attribute, source, title, kind):
    found = attribute([POOL], **loads(db=source))
    (finding,) = found.findings
    assert (finding.title, found.kinds.get("acme")) == (title, kind)
    assert (finding.change.before, finding.change.after, finding.change.score) == (0.1, 2, 5)


MORE, CACHE = grew("repeats web>db", 0.5, 1), uses("web>cache")


@table(
    COLUMNS,
    {
        "a cache spared half of them": ([MORE, CACHE], {}, "cache"),
        "it spared fewer": ([grew("repeats web>db", 0.51, 1), CACHE], {}, "web"),
        "the calls are new": ([grew("repeats web>db", 0, 1), CACHE], {}, "web"),
        "one of two caches": ([MORE, CACHE, uses("web>cache2")], {}, "cache?"),
        "after a release": ([MORE, CACHE], {"released": ["web"]}, "web"),
        "the cache of another route": ([MORE, uses("web>cache", operation="POST /")], {}, "web"),
        "the cache of another service": ([MORE, uses("jobs>cache")], {}, "web"),
        "more calls to the cache": ([grew("repeats web>cache", 0.5, 1), CACHE], {}, "web"),
        "more of its own work": ([grew("repeats web", 0.5, 1), CACHE], {}, "web"),
        "no cache": ([MORE, uses("web>bank")], {}, "web"),
        "a callee fails": ([MORE, FAILS, uses("web>bank")], {}, "bank"),
        "not clearly": ([MORE, grew(FAILS, score=0.9), uses("web>bank")], {}, "web"),
        "the cache comes first": ([MORE, FAILS, uses("web>bank"), CACHE], {}, "cache"),
    },
)
def test_more_calls_go_to_the_cache_or_callee_that_they_make_up_for(find_owner, items, fields, owner):
    assert find_owner(items, fields) == owner


@table("before, after, rates", {"rare calls": (0.125, 0.5, (0.875, 0.5)), "several for each": (1, 4, (0.75, 0))})
def test_the_misses_of_a_cache_are_shown_as_its_hit_rate(attribute, before, after, rates):
    found = attribute([grew("repeats web>db", before, after), CACHE]).findings[0]
    assert found.change.text.startswith("hit rate of web")
    assert (found.title, found.change.before, found.change.after) == ("web misses its cache cache", *rates)


@table("key, word", {"node": ("node", "on"), "zone": ("zone", "in"), "tenant": ("tenant", "of")})
def test_a_place_gets_its_clear_parts_and_their_services_suffer_from_it(attribute, key, word):
    found = attribute([grew("time web", score=1), "failure bank", grew("time mail", score=0.9)], shared=Place(key, "b"))
    assert found.kinds["b"] == key
    assert {(row.change.service, row.title, *row.change.suffers_from) for row in found.findings} == {
        ("b", f"Slow requests {word} the {key} b"), ("b", f"Errors {word} the {key} b"),
        ("web", "", "b"), ("bank", "", "b"), ("mail", ""),
    }  # fmt: skip


def test_a_weak_part_is_listed_for_its_service_and_not_for_its_place(attribute):
    weak = [grew("time web>db", score=0.9), uses("web>db")]
    assert attribute(weak, shared=Place("node", "b"), weak_too=True).findings == []
    assert [row.change.service for row in attribute(weak, proven=["version 2"]).findings] == ["web"]


@table(
    "other, fields, owner",
    {
        "two services do not answer": ("failure web>mail", {}, "b"),
        "only one": ("failure jobs>bank", {}, "bank"),
        "the other is a database": ("failure web>db", {}, "bank"),
        "the other answers": ("failure web>mail", {"unanswered": [FAILS]}, "bank"),
        "only one pod's calls are lost": ("failure web>mail", {"proven": ["pod web-1"]}, "web"),
    },
)
def test_calls_that_several_services_do_not_answer_go_to_the_place_that_lacks_them(find_owner, other, fields, owner):
    assert find_owner([FAILS, other], {"unanswered": [FAILS, other], "unreached": Place("zone", "b")} | fields) == owner


def test_calls_that_are_bad_for_another_reason_say_nothing_about_their_callee(attribute):
    logs = Finding(Change("mail", "logs", "more lines", 1, 2, "per_second", 3))
    found = attribute([FAILS, "time bank>db"], more=[logs], **waits("time bank>db"))
    assert [row.change.service for row in found.findings] == ["db", "mail"]
