"""What follows from the status of an SLO, and how a table shows it."""

from dataclasses import replace

import pytest

from sightline_slo.status.model import Alert, SloStatus, State, find_env, worst_first
from sightline_slo.status.table import cells, counted, span, table

SLO = SloStatus("a", "pay", "", 30 * 86400, 99.9, State.OK, 99.95, 50.0)


@pytest.mark.parametrize(
    ("left", "rate", "days"),
    [(50, 1, 15), (50, 10, 1.5), (50, 0, None), (50, -1, None), (50, None, None), (0, 1, None), (None, 1, None)],
)
def test_when_the_budget_is_gone(left, rate, days):
    assert replace(SLO, budget_remaining=left, burn_rate=rate).gone_in_s == (days and days * 86400)


@pytest.mark.parametrize(
    ("found", "declared", "is_same"),
    [
        ({}, {}, True),
        ({"key": "ab"}, {}, False),
        ({"project": "shop", "env": "dev"}, {"project": "shop", "env": "prod"}, True),
        ({"project": "shop", "key": "b"}, {"project": "shop"}, False),
        ({"project": "shop-dev"}, {"project": "shop"}, False),
        ({}, {"project": "shop"}, False),
        ({"env": "prod"}, {"environment": "live"}, True),
        ({"env": "prod", "environment": "a"}, {"env": "prod", "environment": "b"}, False),
        ({"env": "prod"}, {"env": "dev"}, False),
    ],
    ids=str,
)
def test_which_slo_is_the_declared_one(found, declared, is_same):
    assert replace(SLO, **found).is_declared_as(replace(SLO, **declared)) == is_same


@pytest.mark.parametrize(
    ("fields", "doubts"),
    [
        ({}, ["old"]),
        ({"error": "timed out", "found": False}, ["not computed: timed out"]),
        ({"found": False, "note": "not pushed"}, ["not pushed"]),
        ({"budget_remaining": None}, ["no events in its period", "old"]),
        ({"budget_remaining": None, "kind": "monitor"}, ["no data in its period", "old"]),
        ({"budget_remaining": None, "total_query": "sum:a{*}"}, ["the total has no data in its period", "old"]),
    ],
)
def test_the_doubts(fields, doubts):
    assert replace(SLO, warnings=("old",), **fields).list_doubts() == doubts


@pytest.mark.parametrize(
    ("tags", "queries", "env"),
    [
        (("environment:a", "env:Prod"), "sum:a{env:dev}", "prod"),
        ((), "sum:a{env:prod} sum:b{a:b, env:prod}", "prod"),
        ((), 'rate(a{env="prod"}[5m])', "prod"),
        ((), "sum:a{env:prod} sum:b{env:dev}", ""),
        ((), "sum:a{!env:dev,app_env:a,env:prod*}", ""),
    ],
)
def test_the_env_is_the_tag_or_the_only_filter(tags, queries, env):
    assert find_env(tags, queries) == env


def test_the_worst_comes_first():
    rows = [("z", State.BREACHED, -9), ("a", State.BREACHED, -1), ("a", State.NO_DATA, None), ("a", State.WARNING, 90)]
    rows += [("z", State.OK, None), ("b", State.OK, 0), ("a", State.OK, 50), ("b", State.OK, 50)]
    ordered = [replace(SLO, key=key, state=state, budget_remaining=left) for key, state, left in rows]
    assert worst_first(ordered[::-1]) == ordered
    alerting = [replace(status, firing=(Alert("fast", "page"),)) for status in ordered[:5]]
    assert counted(alerting) == "2 breached, 1 no data, 1 warning, 1 ok, of which 1 alerting"
    assert (counted([SLO]), counted([])) == ("1 ok", "no SLOs")


def test_the_cells_of_a_row():
    burning = replace(SLO, burn_rate=10, firing=(Alert("a", "ticket"), Alert("b", "page"), Alert("c", "page")))
    assert cells(burning) == ("ok", "a", "99.9 % over 30d", "99.950 %", "50.0 %", "10.00x", "1.5d", "page, ticket")
    assert cells(replace(SLO, sli=None, budget_remaining=None))[3:] == ("-",) * 5
    assert list(map(span, (59, 60, 3600, 19800, 86400))) == ["59s", "1m", "1h", "5.5h", "1d"]


@pytest.mark.parametrize(
    ("places", "column"),
    [
        ([{"project": "a"}, {"project": "a"}], ["objective", "99.9", "99.9"]),
        ([{"project": "a"}, {"project": "b", "env": "dev"}], ["project", "a", "b"]),
        ([{"project": "a", "environment": "prod"}], ["environment", "prod"]),
        ([{"env": "dev"}, {"project": "a"}, {}], ["environment", "dev", "a", "-"]),
    ],
)
def test_a_table_has_a_column_for_places_that_tell_something(places, column):
    assert [line.split()[2] for line in table([replace(SLO, **place) for place in places]).splitlines()] == column
