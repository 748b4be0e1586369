"""The pure rules of an endpoint's analysis."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_investigation.spans.endpoints.division import Interval, divide_time, find_critical_path
from sightline_investigation.spans.endpoints.model import Version
from sightline_investigation.spans.endpoints.statements import find_table, reads_table
from sightline_investigation.spans.endpoints.versions import choose_baseline, choose_current
from tests.support.tables import table


def below_request(*children):
    return [Interval(1, None, 0, 100), *(Interval(number, *child) for number, child in enumerate(children, 2))]


@table(
    ("children", "times", "path"),
    {
        "one after another": ([(1, 10, 30), (1, 30, 90)], [20, 20, 60], {1, 2, 3}),
        "side by side": ([(1, 0, 40), (1, 0, 80)], [20, 20, 60], {1, 3}),
        "nested": ([(1, 0, 80), (2, 10, 30)], [20, 60, 20], {1, 2, 3}),
        "longer than its request": ([(1, 90, 500)], [90, 10], {1}),
        "longer than its parent": ([(1, 0, 20), (2, 10, 60)], [60, 10, 30], {1, 2}),
        "before its request": ([(1, -50, -10)], [100, 0], {1, 2}),
        "a pool of two": ([(1, 0, 50), (1, 0, 40), (1, 50, 100), (1, 40, 80)], [0, 25, 20, 35, 20], {1, 2, 4}),
    },
)
def test_the_time_of_each_span_and_the_path(children, times, path):
    spans = below_request(*children)
    divided = divide_time(spans, 0, 100)
    assert [divided.get(span.id, 0) for span in spans] == pytest.approx(times)
    assert find_critical_path(spans) == path


@given(st.lists(st.tuples(st.integers(0, 20), st.integers(-20, 120), st.integers(0, 90)), max_size=20))
def test_the_parts_of_any_request_add_up(drawn):
    children = [(1 + parent % (at + 1), start, start + length) for at, (parent, start, length) in enumerate(drawn)]
    times = divide_time(below_request(*children), 0, 100)
    assert sum(times.values()) == pytest.approx(100)
    assert min(times.values()) > -1e-9


@table(
    ("statement", "name", "is_read"),
    {
        "plain": ("select id from lines where o = ?", "lines", True),
        "the Agent's spaces": ("SELECT a . id FROM public . order_lines WHERE a . id = ?", "public.order_lines", True),
        "quoted": ('SELECT "t"."a" FROM "shop"."t"', "shop.t", True),
        "a subquery first": (
            "SELECT ( SELECT max ( n ) FROM lines ), EXTRACT ( year FROM at ) FROM orders",
            "orders",
            True,
        ),
        "from a subquery": ("SELECT count ( * ) FROM ( SELECT id FROM orders ) anon", "orders", True),
        "exists": ("SELECT EXISTS ( SELECT ? FROM `tags` )", "tags", True),
        "a union": ("( SELECT id FROM a ) UNION ( SELECT id FROM b )", "a", True),
        "locked": ("SELECT id FROM jobs FOR UPDATE", "jobs", True),
        "a write in WITH": ("WITH gone AS ( DELETE FROM jobs RETURNING id ) SELECT id FROM gone", "gone", False),
        "a write after WITH": ("WITH a AS ( SELECT ? ) UPDATE jobs SET n = ?", "jobs", False),
        "a copy": ("INSERT INTO old SELECT id FROM jobs", "old", False),
        "no table": ("SELECT nextval ( ? )", None, False),
        "unreadable": ("Non-parsable SQL query", None, False),
    },
)
def test_the_table_of_a_statement(statement, name, is_read):
    assert (find_table(statement), reads_table(statement)) == (name, is_read)


@table(
    ("served", "chosen"),
    {
        "alone": ({"1": (100, 0, 999)}, ("1", None)),
        "released": ({"0": (9, 0, 99), "1": (100, 100, 499), "2": (100, 500, 999)}, ("2", "1")),
        "a canary": ({"1": (1000, 0, 999), "2": (20, 500, 950)}, ("2", "1")),
        "rolled back": ({"1": (700, 0, 999), "2": (200, 400, 600)}, ("1", "2")),
        "just begun": ({"1": (100, 0, 990), "2": (2, 995, 999)}, ("1", "2")),
    },
)
def test_the_versions_that_are_compared(served, chosen):
    versions = [Version(name, count, 0, 0, 0, 0, first, last) for name, (count, first, last) in served.items()]
    current = choose_current(versions)
    baseline = choose_baseline(versions, current)
    assert (current.name, baseline and baseline.name) == chosen
