"""Which services are named as causes, and in which order."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_investigation.model import Change, Question, Symptom
from sightline_investigation.ranking import Division, Share, rank

SERVICES = st.sampled_from(["web", "bank", "ledger", "mail"])


def change(service, score, signal="errors", suffers_from=()):
    return Change(service, signal, f"{signal} at {score}", 0, 1, "ratio", score, suffers_from=suffers_from)


def order(changes, calls=(), services=(), shares=()):
    measures = dict.fromkeys(share.measure for share in shares)
    symptoms = tuple(Symptom(measure, measure, 0, 1, "ratio") for measure in measures)
    return rank(changes, calls, Question(services), Division(symptoms, tuple(shares)))


def names(*changes):
    ranking = order(changes)
    return [cause.service for cause in ranking.causes], list(ranking.affected)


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


def test_a_cause_has_its_best_score_and_shows_each_signal_before_a_second_of_one():
    (cause,) = order([change("bank", 2, "cpu"), change("bank", 3), change("bank", 4)]).causes
    assert (cause.title, cause.score) == ("Errors in bank", 4)
    assert [shown.score for shown in cause.changes] == [4, 2, 3]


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
    (cause,) = order([change("ledger", 2)], calls, symptom).causes
    assert cause.path == path


@given(st.lists(st.builds(change, SERVICES, st.integers(0, 10), st.sampled_from(["errors", "cpu"])), max_size=6))
def test_the_order_of_the_changes_does_not_matter(changes):
    assert order(changes) == order(reversed(changes))


def test_a_share_outranks_a_stronger_change_that_explains_nothing():
    fault, noise = change("bank", 1.5), change("web", 9, "logs")
    ranking = order([fault, noise], shares=[Share(fault, "errors", 0.86)])
    assert [(cause.service, cause.share, cause.confidence) for cause in ranking.causes] == [("bank", 0.86, "likely")]
    assert (ranking.symptoms[0].unexplained, ranking.other_changes) == (0.14, (noise,))


def test_a_symptom_that_stays_mostly_unexplained_does_not_hide_a_strong_change():
    minor, strong = change("bank", 1.5, "latency"), change("web", 9, "logs")
    causes = order([minor, strong], shares=[Share(minor, "latency", 0.2)]).causes
    assert [(cause.service, cause.share, cause.confidence) for cause in causes] == [
        ("web", None, "possible"),
        ("bank", 0.2, "possible"),
    ]


def test_a_doubtful_owner_is_only_possible():
    fault = change("bank", 5)
    assert order([fault], shares=[Share(fault, "errors", 1, certain=False)]).causes[0].confidence == "possible"


@given(st.lists(st.tuples(SERVICES, st.sampled_from(["errors", "latency"]), st.floats(0, 24)), max_size=6))
def test_shares_and_the_unexplained_rest_never_exceed_the_symptom(parts):
    shares = [Share(change(service, 2, measure), measure, fraction) for service, measure, fraction in parts]
    ranking = order([share.change for share in shares], shares=shares)
    for symptom in ranking.symptoms:
        named = sum(cause.share for cause in ranking.causes if cause.measure == symptom.measure)
        assert named + symptom.unexplained <= 1.002
    assert [cause.score for cause in ranking.causes] == sorted((cause.score for cause in ranking.causes), reverse=True)
