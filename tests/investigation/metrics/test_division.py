"""Where the additional failures or time of `web` arise."""

import pytest

from sightline_investigation.metrics.parts import measure_rise
from tests.investigation.metrics.builders import SPLIT, calls, divider, release, serves, summarize
from tests.support.tables import table

FAILS, SLOW, STUCK = {"failing": 20}, {"ms": (20, 220)}, {"ms": (20, 1020)}
BANK, JOBS = serves("bank"), serves("jobs")
UNMEASURED = "web>bank"
COLUMNS = "web, others, expected"


def divide(web, others):
    """Divide the failures if `web` has some, else its time."""
    return divider(serves("web", **web), *others).divide("web", "errors" if "failing" in web else "latency")


def bank(**levels):
    """Return a callee, and calls to it that show the same."""
    return calls("web", "bank", **levels), serves("bank", **levels)


MIXED = [
    BANK,
    serves("bank", hits=50, ms=(10, 210), resource="a"),
    serves("bank", hits=50, ms=(400, 200), resource="b"),
]


@table(
    COLUMNS,
    {
        "no rise": ({"failing": 0}, bank(**FAILS), ""),
        "a healthy callee": (FAILS, bank(), "web errors"),
        "a failing callee": (FAILS, bank(**FAILS), "bank errors"),
        "a slow callee": (SLOW, bank(**SLOW), "bank latency"),
        "known only from the map": (FAILS, [UNMEASURED, serves("bank", **FAILS)], "bank errors"),
        "two steps down": (FAILS, [*bank(**FAILS), calls("bank", "db", **FAILS)], "db errors"),
        "two callees": (
            {"failing": 40}, [*bank(failing=30), calls("web", "db", failing=10)], "bank errors 75%, db errors 25%"
        ),
        "the rest stays": (FAILS, bank(failing=5), "bank errors 25%, web errors 75%"),
        "no call has more than all": (
            FAILS, [*bank(failing=80), calls("web", "db", **FAILS)], "bank errors 50%, db errors 50%"
        ),
        "a faster call makes up for nothing": (SLOW, bank(ms=(220, 20)), "web latency"),
        "two ways to one cause": (
            FAILS, [UNMEASURED, "web>cart", "cart>bank", serves("cart", failing=10), serves("bank", failing=10)],
            "bank errors",
        ),
        "services that call each other": (FAILS, [UNMEASURED, "bank>web", serves("bank", **FAILS)], "web errors"),
        "a rise by chance is nobody's": (SLOW, bank(ms=(1000, 1050)), "web latency 75%"),
        "a slow resource that the mean hides": ({"ms": (20, 120)}, [UNMEASURED, *MIXED], "bank latency"),
        "which measured calls do not use": ({"ms": (20, 120)}, [calls("web", "bank"), *MIXED], "web latency"),
        "an address may be the callee that got worse": (
            FAILS,
            [UNMEASURED, serves("bank", **FAILS), calls("web", "api.example", **FAILS), calls("web", "db", **FAILS)],
            "db errors 50%, bank errors 50%",
        ),
        "but not one that is well": (
            FAILS, [UNMEASURED, BANK, calls("web", "api.example", **FAILS)], "api.example errors"
        ),
        "nor one with its own address": (
            FAILS, [*bank(**FAILS), calls("web", "api.example", **FAILS)], "bank errors 50%, api.example errors 50%"
        ),
    },
)  # fmt: skip
def test_each_call_passes_on_what_it_has(web, others, expected):
    assert summarize(divide(web, others)) == expected


GIVES_UP = calls("web", "bank", **FAILS)


@table(
    COLUMNS,
    {
        "the callee is slow": (FAILS, [GIVES_UP, serves("bank", **STUCK)], "bank latency"),
        "because of its database": (
            FAILS, [GIVES_UP, serves("bank", **STUCK), calls("bank", "db", **STUCK)], "db latency"
        ),
        "100 ms for each failure": (FAILS, [GIVES_UP, serves("bank", ms=(20, 40))], "bank latency"),
        "less than that": (FAILS, [GIVES_UP, serves("bank", ms=(20, 39))], "bank no_answer?"),
        "a rise that does not matter": (FAILS, [GIVES_UP, serves("bank", ms=(1000, 1400))], "bank no_answer?"),
        "beside errors of the callee": (
            FAILS, [GIVES_UP, serves("bank", failing=5, ms=(20, 35))], "bank errors 25%, bank latency 75%"
        ),
        "no call is marked as failed": (FAILS | STUCK, bank(**STUCK), "bank latency"),
        "its own time is its own failures": (FAILS | SLOW, bank(ms=(20, 120)), "bank latency 50%, web errors 50%"),
        "it is hardly slower": (FAILS | {"ms": (20, 39)}, bank(ms=(20, 39)), "web errors"),
    },
)  # fmt: skip
def test_a_time_out_is_followed_to_where_the_time_goes(web, others, expected):
    assert summarize(divide(web, others)) == expected


def query(**levels):
    return calls("web", "db", **levels)


@table(
    COLUMNS,
    {
        "half a connection is held": (STUCK, [query(ms=(20, 170))], "db latency 15%, db latency? 85%"),
        "less is held": (STUCK, [query(ms=(20, 169))], "db latency 15%, web latency 85%"),
        "a queue of ten times that": ({"ms": (20, 2220)}, [query(**SLOW)], "db latency 9%, db latency? 91%"),
        "a longer queue": ({"ms": (20, 2230)}, [query(**SLOW)], "db latency 9%, web latency 91%"),
        "three times as slow": (STUCK, [query(ms=(100, 300))], "db latency 20%, db latency? 80%"),
        "less slow": (STUCK, [query(ms=(100, 299))], "db latency 20%, web latency 80%"),
        "too few calls to tell": (STUCK, [query(hits=0.6, ms=(20_000, 61_000))], "db latency 25%, web latency 75%"),
        "the call that holds most": (
            STUCK, [*bank(**SLOW), query(ms=(20, 320))], "bank latency 20%, db latency 30%, db latency? 50%"
        ),
    },
)  # fmt: skip
def test_waiting_for_a_pool_belongs_to_what_holds_it(web, others, expected):
    assert summarize(divide(web, others)) == expected


CACHE = calls("jobs", "cache")


def flood(callee="db", **levels):
    return JOBS, calls("jobs", callee, **{"hits": (10, 100)} | levels)


def from_hosts(bad, good):
    """Return the calls of two hosts, with their percentages of failures."""
    return [calls("web", "bank", hits=50, failing=share, host=name) for name, share in (("a", good), ("b", bad))]


@table(
    COLUMNS,
    {
        "a quarter of the calls on top": (SLOW, [query(**SLOW), *flood(hits=(5, 40))], "jobs calls?"),
        "fewer": (SLOW, [query(**SLOW), *flood(hits=(5, 39))], "db latency"),
        "only doubled": (SLOW, [query(**SLOW), *flood(hits=(200, 400))], "db latency"),
        "only retries": (SLOW, [query(**SLOW), *flood(failing=90)], "db latency"),
        "of a client that does not measure them": (
            SLOW, [*bank(**SLOW), "jobs>bank", serves("jobs", hits=(100, 10))], "bank latency"
        ),
        "of another callee": (SLOW, [query(**SLOW), *flood("cache")], "db latency"),
        "a new client of a database": (SLOW, [query(**SLOW), *flood(hits=(0, 100), ms=900)], "db latency"),
        "a new client of a service": (
            SLOW, [*bank(ms=(100, 300)), *flood("bank", hits=(0, 10), ms=1001)], "jobs calls?"
        ),
        "with a quarter of its time": (
            SLOW, [*bank(ms=(100, 300)), *flood("bank", hits=(0, 10), ms=1000)], "bank latency"
        ),
        "a new client has no cache to blame": (
            SLOW, [*bank(**SLOW), *flood("bank", hits=(0, 10), ms=9000), CACHE], "jobs calls?"
        ),
        "failures of a slow callee": (FAILS, [query(**FAILS, **SLOW), *flood()], "jobs calls?"),
        "failures of a fast one": (FAILS, [query(**FAILS), *flood()], "db errors"),
        "a small delay": ({"ms": (20, 60)}, [query(ms=(100, 140)), *flood()], "jobs calls?"),
        "the flood itself fails": (SLOW, [query(**SLOW), *flood(hits=(10, 200), failing=50)], "jobs calls?"),
        "a cache spared half of them": (SLOW, [query(**SLOW), *flood(hits=(50, 900)), CACHE], "cache calls?"),
        "it spared fewer": (SLOW, [query(**SLOW), *flood(hits=(51, 900)), CACHE], "jobs calls?"),
        "the calls go to the cache": (SLOW, [calls("web", "cache", **SLOW), *flood("cache")], "jobs calls?"),
        "a release may skip the cache": (SLOW, [query(**SLOW), *flood(), CACHE, release("jobs")], "jobs calls?"),
    },
)  # fmt: skip
def test_a_flood_belongs_to_the_client_that_sends_it(web, others, expected):
    assert summarize(divide(web, others)) == expected


def dead(name="bank", hits=(100, 0)):
    return f"web>{name}", serves(name, hits=hits)


HALF = {"failing": 50}


@table(
    COLUMNS,
    {
        "calls without an address fail": (HALF, [*dead(), calls("web", failing=25)], "bank no_answer"),
        "too few of them": (HALF, [*dead(), calls("web", failing=24)], "web errors"),
        "no calls are measured": (HALF, dead(hits=(100, 19)), "bank no_answer?"),
        "and it keeps a fifth": (HALF, dead(hits=(100, 21)), "web errors"),
        "its calls are measured, and fewer": (HALF, [*bank(hits=(100, 0)), calls("web", **HALF)], "web errors?"),
        "it has only lost half": (HALF, [*dead(hits=(100, 50)), calls("web", **HALF)], "web errors?"),
        "a failure for ten missed requests": ({"failing": 10}, dead(), "bank no_answer?"),
        "fewer failures": ({"failing": 9}, dead(), "web errors"),
        "two failures for each": (HALF, dead(hits=(25, 0)), "bank no_answer?"),
        "more failures": (HALF, dead(hits=(24, 0)), "web errors"),
        "100 ms for each": ({"ms": (20, 120)}, dead(), "bank no_answer?"),
        "less time": ({"ms": (20, 119)}, dead(), "web latency"),
        "a minute for each": ({"ms": (20, 60_020)}, dead(), "bank no_answer?"),
        "more time": ({"ms": (20, 60_021)}, dead(), "web latency"),
        "the one that misses most": (HALF, [*dead("ads", (50, 0)), *dead()], "bank no_answer?"),
        "not one that retries only dilute": (
            FAILS | {"hits": (100, 400)}, [*dead("ads", (500, 250)), *dead()], "bank no_answer?"
        ),
        "calls to anybody fail": (HALF, [calls("web", failing=25)], "web errors?"),
        "calls with an address are not among them": (HALF, [query(failing=25)], "db errors 50%, web errors 50%"),
        "twice the traffic": (SLOW | {"hits": (100, 200)}, [], "web latency?"),
        "less traffic": (SLOW | {"hits": (100, 199)}, [], "web latency"),
        "twice the traffic by chance": (SLOW | {"hits": (0.5, 1)}, [], "web latency"),
    },
)  # fmt: skip
def test_what_no_call_has_is_a_dead_callees_or_the_services_own(web, others, expected):
    assert summarize(divide(web, others)) == expected


LOST = calls("web", "bank", **HALF)
NEW = release("web")
CANARY = serves("web", hits=(0, 50), version="2")


def refuses(percent):
    return BANK, serves("bank", hits=(0, percent), status="401")


@table(
    COLUMNS,
    {
        "the callee has half of it": (HALF, [LOST, serves("bank", failing=25)], "bank errors"),
        "less than half": (HALF, [LOST, serves("bank", failing=24)], "bank errors 48%, bank no_answer? 52%"),
        "only by chance": (
            STUCK, [calls("web", "bank", ms=(1000, 2000)), serves("bank", ms=(1000, 1050))], "bank network?"
        ),
        "it refuses half": (HALF, [LOST, *refuses(25)], "bank errors"),
        "it refuses fewer": (HALF, [LOST, *refuses(24)], "bank no_answer?"),
        "it refuses calls that are not measured": (HALF, [UNMEASURED, *refuses(50)], "bank errors"),
        "it refuses a new version": (HALF, [LOST, *refuses(50), NEW], "web errors?"),
        "and is new itself": (HALF, [LOST, *refuses(50), NEW, release("bank")], "bank errors"),
        "half do not arrive": (HALF, [LOST, serves("bank", hits=(100, 75))], "bank no_answer"),
        "most arrive": (HALF, [LOST, serves("bank", hits=(100, 76))], "bank no_answer?"),
        "those of a new version arrive": (HALF, [LOST, BANK, NEW], "web errors?"),
        "nearly all from one host": (HALF, [LOST, BANK, *from_hosts(91, 9)], "web errors"),
        "from both hosts": (HALF, [LOST, BANK, *from_hosts(89, 11)], "bank no_answer?"),
    },
)  # fmt: skip
def test_what_a_call_has_and_its_callee_has_not(web, others, expected):
    assert summarize(divide(web, others)) == expected


@table(
    "others, expected",
    {
        "no release": ([], "db errors"),
        "a release": ([NEW], "web errors?"),
        "a version that had long served all": ([serves("web", hits=(0, 100, 100), version="2")], "db errors"),
        "one whose rollout ends only now": ([serves("web", hits=(0, 20, 100), version="2")], "web errors?"),
        "other clients fail too": ([NEW, JOBS, calls("jobs", "db", **FAILS)], "db errors"),
        "other clients are well": ([NEW, JOBS, calls("jobs", "db")], "web errors?"),
        "the old version fails too": ([CANARY, serves("web", hits=(100, 50), **HALF, version="1")], "db errors"),
        "it runs, and is well": ([CANARY, serves("web", hits=(100, 50), version="1")], "web errors?"),
    },
)  # fmt: skip
def test_a_release_comes_before_its_dependency(others, expected):
    assert summarize(divide(HALF, [query(**HALF), *others])) == expected


@table(
    COLUMNS,
    {
        "own": (FAILS, [], ("service", "error rate of all requests", 0, 0.2, "ratio")),
        "a resource": (
            SLOW, [serves("web", hits=50, ms=(20, 420), resource="pay")],
            ("service", "mean latency of pay", 20, 420, "ms"),
        ),
        "a dependency": (SLOW, [query(**SLOW)], ("database", "mean latency of calls from web", 20, 220, "ms")),
        "a caller": (FAILS, [query(**FAILS), NEW], ("service", "error rate of calls to db", 0, 0.2, "ratio")),
        "refusals": (HALF, [LOST, *refuses(40)], ("service", "requests with status 4xx", 0, 0.4, "ratio")),
        "more calls": (SLOW, [query(**SLOW), *flood(hits=(100, 900))], ("service", "calls to db", 1, 9, "per_request")),
        "new calls": (
            SLOW, [*bank(**SLOW), *flood("bank", hits=(0, 60), ms=900)],
            ("service", "calls to bank", 0, 2, "per_second"),
        ),
        "misses": (
            SLOW, [query(**SLOW), *flood(hits=(50, 900)), CACHE],
            ("cache", "cache misses of jobs, judged by its calls to db", 0.5, 9, "per_request"),
        ),
    },
)  # fmt: skip
def test_what_a_part_says(web, others, expected):
    (part,) = divide(web, others)
    assert (part.kind, part.change.text, part.change.before, part.change.after, part.change.unit) == expected


@table(
    "whole, resources, clearest, excess",
    {
        "no resources are known": (SLOW, {}, "", 200_000),
        "one is slower": ({"ms": (20, 120)}, {"a": {"hits": 50, **SLOW}, "b": {"hits": 50}}, "a", 100_000),
        "all are, which is clearer together": (
            {"hits": 4, **SLOW}, {"a": {"hits": 2, **SLOW}, "b": {"hits": 2, **SLOW}}, "", 8000
        ),
        "a faster one hides nothing": (
            {}, {"a": {"hits": 50, **SLOW}, "b": {"hits": 50, "ms": (220, 20)}}, "a", 100_000
        ),
        "only the mix has changed": (SLOW, {"a": {"hits": (100, 79.5)}, "b": {"hits": 20, "ms": 1020}}, "a", 0),
        "the resources lack requests": (SLOW, {"a": {"hits": (100, 79.4)}, "b": {"hits": 20, "ms": 1020}}, "", 200_000),
    },
)  # fmt: skip
def test_the_excess_of_a_service_is_that_of_its_resources(whole, resources, clearest, excess):
    parts = [serves("web", resource=name, **levels) for name, levels in resources.items()]
    rise = measure_rise(serves("web", **whole), parts, "latency", SPLIT, 1)
    assert (rise.series.value, rise.excess) == (clearest, pytest.approx(excess))


def refuses(service, share):
    return serves(service, hits=(0, share), status="401")


@table(
    COLUMNS,
    {
        "a callee misses a few calls, as when users hang up": (
            {"failing": 3}, [calls("web", "bank", failing=3), serves("bank", hits=(100, 97))], "bank no_answer?"
        ),
        "it answers with 500, and its spans lack the status": (
            FAILS, [calls("web", "bank", **FAILS), calls("web", "bank", hits=(0, 20), status="500"), BANK],
            "bank errors?",
        ),
        "a 4xx that is passed on explains no failure": (
            FAILS, [calls("web", "bank", failing=50), BANK, refuses("bank", 50), refuses("web", 50),
                    calls("web", "db", **FAILS)],
            "db errors",
        ),
        "a callee hides its failed calls as 4xx": (
            FAILS, [calls("web", "bank", **FAILS), BANK, refuses("bank", 20), calls("bank", "db", **FAILS)], "db errors"
        ),
    },
)  # fmt: skip
def test_what_statuses_add(web, others, expected):
    assert summarize(divide(web, others)) == expected
