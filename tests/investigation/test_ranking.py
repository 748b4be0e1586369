"""Which services are named as causes, and in which order."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_investigation.model import Change
from sightline_investigation.ranking import rank

SERVICES = st.sampled_from(["web", "bank", "ledger", "mail"])


def change(service, score, signal="errors", suffers_from=()):
    return Change(service, signal, f"{signal} at {score}", 0, 1, "ratio", score, suffers_from=suffers_from)


def names(*changes):
    causes, affected = rank(changes, ())
    return [cause.service for cause in causes], list(affected)


@pytest.mark.parametrize(
    ("scores", "expected"),
    [
        pytest.param({"a": 3, "b": 5, "c": 2, "d": 4}, ["b", "d", "a"], id="the best three"),
        pytest.param({"b": 2, "a": 2}, ["a", "b"], id="ties by name"),
        pytest.param({"a": 0.99, "b": 1}, ["b"], id="at least 1"),
        pytest.param({"a": 1.9, "b": 2, "c": 8}, ["c", "b"], id="at least a quarter of the best"),
        pytest.param({}, [], id="no change"),
    ],
)
def test_the_strongest_change_comes_first(scores, expected):
    assert names(*(change(service, score) for service, score in scores.items())) == (expected, [])


def test_another_signal_adds_a_quarter_and_the_same_signal_nothing():
    changes = [change("web", 4.4), change("bank", 2, "cpu"), change("bank", 3), change("bank", 4)]
    (first, second), _ = rank(changes, ())
    assert (first.title, first.score, second.score) == ("Errors in bank", 4.5, 4.4)
    assert [shown.score for shown in first.changes] == [4, 2, 3]


def test_weak_changes_do_not_add_up_to_a_cause():
    assert names(*(change("web", 0.9, signal) for signal in ("errors", "cpu", "logs"))) == ([], [])


def test_a_service_is_only_affected_if_the_one_that_explains_it_has_changed():
    web = change("web", 9, suffers_from=("bank",))
    assert names(web, change("bank", 1)) == (["bank"], ["web"])
    assert names(web, change("bank", 0.9)) == (["web"], [])


def test_services_that_explain_each_other_are_both_causes():
    changes = change("web", 3, suffers_from=("bank",)), change("bank", 2, suffers_from=("web",))
    assert names(*changes) == (["web", "bank"], [])


@pytest.mark.parametrize(("symptom", "path"), [((), ("web", "ledger")), (("bank",), ("bank", "ledger"))])
def test_the_path_is_the_shortest_from_the_symptom_or_else_from_the_edge(symptom, path):
    calls = {("web", "bank"), ("bank", "ledger"), ("ledger", "bank"), ("web", "ledger")}
    (cause,), _ = rank([change("ledger", 2)], calls, symptom)
    assert cause.path == path


@given(st.lists(st.builds(change, SERVICES, st.integers(0, 10), st.sampled_from(["errors", "cpu"])), max_size=6))
def test_the_order_of_the_changes_does_not_matter(changes):
    assert rank(changes, ()) == rank(reversed(changes), ())
