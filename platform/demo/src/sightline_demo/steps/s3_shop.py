"""Step 3: customers shop, and no monitor alerts."""

from typing import Any

from sightline_demo import root_cause, traffic
from sightline_demo.alerts import list_alerting_monitors
from sightline_demo.context import RunContext
from sightline_demo.step_result import Check, StepResult

TITLE = "customers shop: browse, cart, checkout; some leave, some cards are declined"
TIMEOUT_S = 120.0
EVALUATIONS = 2
ENOUGH_VISITS = 500
"""3% of the visits have a declined card. So many have none with fewer than one seed in a million."""
PROGRESS_EVERY_S = 30.0


def run(context: RunContext) -> StepResult:
    """Start the traffic; after a declined card, two evaluations and the warm-up, check that no monitor alerts.

    A latency alert with slow traces is correct, and depends on the machine: it is reported and does not fail the step.
    """
    traffic.start(context)
    context.note(f"seed {context.options.seed}, {context.options.rate:g} visits per second")
    traffic.add_rare_visits(context)
    traffic_s = ENOUGH_VISITS / context.options.rate + TIMEOUT_S
    settle_s = context.options.warm_up_s + TIMEOUT_S
    context.deadline = context.clock() + traffic_s + settle_s
    _wait_for_traffic(context, traffic_s)
    before = _evaluations(context)

    def has_settled() -> bool:
        context.supervisor.require_alive()
        is_warm = context.clock() - context.load_started >= context.options.warm_up_s
        return is_warm and _evaluations(context) >= before + EVALUATIONS

    context.interrupt.wait_until(has_settled, timeout=settle_s, every=0.5)

    bought = traffic.totals(context)
    declined = sum(bought["declined"].values())
    failed = sum(bought["system_failures"].values())
    alerting = list_alerting_monitors(context)
    context.note(
        f"{bought['visits']} visits, {bought['orders']} orders, {declined} cards declined (not an error),"
        f" {failed} system failures, alerting monitors: {len(alerting)}"
    )
    slow = [monitor["name"] for monitor in alerting if root_cause.has_slow_traces(context, str(monitor["id"]))]
    unexpected = [monitor["name"] for monitor in alerting if monitor["name"] not in slow]
    if slow:
        context.tell("requests on this machine are slower than the SLOs allow (a lower --rate may help):")
    for name in slow:
        context.tell(f"  {name}")
    claim = "only latency monitors alert before the fault" if slow else "no monitor alerts before the fault"
    return StepResult(
        3,
        TITLE,
        (
            Check("customers buy", bought["orders"] > 0, f"{bought['orders']} orders"),
            Check("some cards are declined", declined > 0, f"{declined} declined"),
            Check("some carts are abandoned or emptied", bought["left"] + bought["emptied"] > 0),
            Check(claim, not unexpected, ", ".join(unexpected)),
            Check(
                "monitors are evaluated",
                _evaluations(context) >= before + EVALUATIONS,
                f"{_evaluations(context)} runs",
            ),
        ),
        facts={"bought_before_fault": bought, "latency_alerts": slow},
    )


def _wait_for_traffic(context: RunContext, timeout: float) -> None:
    """Wait until each kind of visit has happened or should have."""
    next_progress = context.clock()

    def is_enough() -> bool:
        nonlocal next_progress
        context.supervisor.require_alive()
        bought = traffic.totals(context)
        seen = {
            "order": bought["orders"],
            "declined card": bought["declined"],
            "abandoned cart": bought["left"] + bought["emptied"],
        }
        missing = [name for name, count in seen.items() if not count]
        if missing and context.clock() >= next_progress:
            next_progress = context.clock() + PROGRESS_EVERY_S
            context.note(f"waiting for the first {' and '.join(missing)}; visits so far: {bought['visits']}")
        return not missing or bought["visits"] >= ENOUGH_VISITS

    context.interrupt.wait_until(is_enough, timeout=timeout, every=max(2.0, 1 / context.options.rate))


def _evaluations(context: RunContext) -> int:
    counters: dict[str, Any] = context.query_backend("/counters")
    return int(counters["evaluator"]["runs"])
