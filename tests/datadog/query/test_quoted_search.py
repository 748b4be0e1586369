"""The string of a monitor's query adds one level of escapes to its search."""

import pytest

from sightline_datadog.query import canonical, read_monitor_query
from sightline_datadog.query.printer import search_text


@pytest.mark.parametrize(
    ("written", "search"),
    [
        (r'"service:\"web\" \"a b\""', 'service:"web" "a b"'),
        (r'"\"say \\\"no\\\"\""', r'"say \"no\""'),
        (r'"@path:\\/a\\ b"', r"@path:\/a\ b"),
        (r'"@path:\/a"', r"@path:\/a"),
        (r"""'"it\'s here"'""", """"it's here\""""),
    ],
)
def test_one_level_is_removed_and_printed_again(written, search):
    text = f'logs({written}).last("5m") > 1'
    alert, _ = read_monitor_query("log alert", text)
    assert search_text(alert.where) == search
    assert canonical(alert) == text


def test_a_problem_keeps_its_place_after_escapes():
    text = r'logs("\"a b\" c) d").last("5m") > 1'
    _, (problem,) = read_monitor_query("log alert", text)
    assert text[problem.start :].startswith(") d")
