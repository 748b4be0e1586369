"""Plans of visits depend only on the seed."""

from collections import Counter

import pytest

from sightline_synthetics.load.request_headers import traceparent
from sightline_synthetics.load.visits import Card, Intent, Mix, visit


def test_a_visit_is_the_same_in_every_run_and_in_any_order() -> None:
    """Visit n of a seed does not depend on the visits before it."""
    forwards = [visit(7, number, Mix()) for number in range(50)]
    backwards = [visit(7, number, Mix()) for number in reversed(range(50))]
    assert forwards == backwards[::-1]


def test_another_seed_gives_other_visits() -> None:
    """The plans differ."""
    assert [visit(1, n, Mix()) for n in range(20)] != [visit(2, n, Mix()) for n in range(20)]


@pytest.mark.slow
def test_visits_have_the_shares_of_the_mix() -> None:
    """Over many visits, each kind and the declined cards have about their share."""
    plans = [visit(3, number, Mix()) for number in range(5000)]
    intents = Counter(plan.intent for plan in plans)
    assert intents[Intent.BROWSE] / 5000 == pytest.approx(0.30, abs=0.03)
    assert intents[Intent.LEAVE] / 5000 == pytest.approx(0.06, abs=0.02)
    assert intents[Intent.EMPTY] / 5000 == pytest.approx(0.04, abs=0.02)
    declined = sum(plan.card is not Card.GOOD for plan in plans) / 5000
    assert declined == pytest.approx(0.05, abs=0.015)
    assert {plan.card for plan in plans} == set(Card)


def test_all_visits_but_browsing_have_a_cart() -> None:
    """Their carts have at least one product."""
    for number in range(300):
        plan = visit(5, number, Mix())
        assert bool(plan.lines) == (plan.intent is not Intent.BROWSE)
        assert all(0 <= line.pick < 1 and line.quantity >= 1 for line in plan.lines)
        assert plan.views


@pytest.mark.parametrize("shares", [{"browse": 0.9, "leave": 0.2}, {"declined": -0.1}, {"empty": 1.5}])
def test_invalid_shares_are_refused(shares: dict[str, float]) -> None:
    """Each share must be in [0, 1], and their sum at most 1."""
    with pytest.raises(ValueError, match="invalid shares"):
        Mix(**shares)


def test_every_request_has_its_own_trace() -> None:
    """It is sampled, and both halves of its ID are random."""
    made = {traceparent() for _ in range(100)}
    assert len(made) == 100
    for each in made:
        version, trace, span, flags = each.split("-")
        assert (version, len(trace), len(span), flags) == ("00", 32, 16, "01")
        assert int(trace[:16], 16)
        assert int(trace[16:], 16)
        assert int(span, 16)
