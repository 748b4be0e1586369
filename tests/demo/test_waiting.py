"""The demo outlasts slow answers and thin traffic, but not forever."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from sightline_core.errors import SightlineError
from sightline_demo import json_client, traffic
from sightline_demo.context import RunContext
from sightline_demo.interrupt import DemoInterruptedError
from sightline_demo.steps import s3_shop, s5_fault
from sightline_synthetics.load.visits import Intent, Mix, visit
from tests.demo.stage import Backend, Clock, stage


def test_a_slow_answer_does_not_end_a_step(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A read that times out, and then finds the backend busy, is sent again."""
    monkeypatch.setattr(json_client, "READ_TIMEOUTS_S", (0.05, 15.0))
    backend = Backend(Clock(), pages_after_s=0, recovers_after_s=0, trouble=["slow", "busy"])
    with stage(backend, tmp_path) as (context, _):
        assert s5_fault.run(context).held
    assert backend.trouble == []
    assert "trying again" in context.log_file.read_text()


def test_what_ends_the_retries(tmp_path: Path) -> None:
    """An answer that will not change, the step's limit, and Ctrl-C."""
    backend = Backend(Clock(0))
    with stage(backend, tmp_path) as (context, _):
        context.deadline = 6
        with pytest.raises(SightlineError, match="404"):
            context.query_backend("/absent")
        assert backend.clock() == 0
        backend.trouble = ["busy"] * 10
        with pytest.raises(SightlineError, match="503"):
            context.query_backend("/slos")
        assert backend.clock() == 6
        context.deadline = 100
        context.interrupt.set()
        with pytest.raises(DemoInterruptedError):
            context.query_backend("/slos")


def test_the_first_customers_pay_and_leave_a_cart():
    plans = [visit(traffic.FIRST_SEED, number, Mix(declined=1)) for number in range(traffic.FIRST_VISITS)]
    assert {plan.intent for plan in plans} == {Intent.BUY, Intent.LEAVE}


@pytest.mark.slow
@pytest.mark.parametrize(("warm_up_s", "waited_s"), [(0, 20), (15, 20), (300, 300)])
def test_the_evaluations_and_the_warm_up_overlap(warm_up_s, waited_s, tmp_path, monkeypatch):
    bought = {"visits": 3, "orders": 1, "left": 1, "emptied": 0, "declined": {"expired_card": 1}, "system_failures": {}}
    monkeypatch.setattr(traffic, "start", lambda _context: None)
    monkeypatch.setattr(traffic, "add_rare_visits", lambda _context: None)
    monkeypatch.setattr(traffic, "totals", lambda _context: bought)
    with stage(Backend(Clock(0)), tmp_path) as (context, _):
        context.options = replace(context.options, warm_up_s=warm_up_s)
        assert s3_shop.run(context).held
        assert context.clock() == waited_s


@pytest.mark.parametrize(("first_decline", "failure"), [(200, ""), (10**6, "some cards are declined: 0 declined")])
def test_the_wait_for_traffic_depends_on_the_number_of_visits(
    first_decline: int, failure: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A first decline after a quarter of an hour passes; a shop that never declines a card fails."""

    def count(context: RunContext) -> dict[str, Any]:
        visits = int(context.clock() * context.options.rate)
        declined = {"expired_card": 1} if visits >= first_decline else {}
        return {"visits": visits, "orders": 1, "left": 1, "emptied": 0, "declined": declined, "system_failures": {}}

    monkeypatch.setattr(traffic, "start", lambda _context: None)
    monkeypatch.setattr(traffic, "add_rare_visits", lambda _context: None)
    monkeypatch.setattr(traffic, "totals", count)
    with stage(Backend(Clock(0)), tmp_path) as (context, _):
        context.options = replace(context.options, rate=0.2)
        assert s3_shop.run(context).why_not == failure
        assert count(context)["visits"] < min(first_decline, s3_shop.ENOUGH_VISITS) + 10
    assert "waiting for the first declined card" in context.log_file.read_text()
