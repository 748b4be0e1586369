"""Step 5: payments fail, a monitor pages, a message names the cause, and the alert recovers."""

from __future__ import annotations

import contextlib
import time

from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of
from sightline_demo import root_cause, traffic, watcher
from sightline_demo.alerts import BurnRateMonitor, list_alerting_monitors, list_burn_rate_monitors, list_pages
from sightline_demo.context import RunContext
from sightline_demo.json_client import Api
from sightline_demo.step_result import Check, StepResult
from sightline_demo.steps import s3_shop, s4_journey

TITLE = "payments fail; an alert fires and leads to the cause; it recovers"
QUICK_TITLE = "payments fail; an alert fires and leads to the cause; requests succeed again"
PAGE_WITHIN_S = 180.0
RESOLVE_AFTER_S = 1860.0
"""The longer of the page's short windows, 30 minutes, and one for late data and the next evaluation."""
RECOVER_WITHIN_S = RESOLVE_AFTER_S + 240
CHAIN_WITHIN_S = 30.0
LIMIT_S = PAGE_WITHIN_S + CHAIN_WITHIN_S + root_cause.TIMEOUT_S + RECOVER_WITHIN_S + 2 * watcher.MESSAGE_WITHIN_S


def get_title(context: RunContext) -> str:
    """Return the title of the step, which names only what this run checks."""
    return QUICK_TITLE if context.options.quick else TITLE


def run(context: RunContext) -> StepResult:
    """Make payments fail, wait for the page and the message with its cause, end the fault, and see the recovery."""
    context.deadline = context.clock() + LIMIT_S
    watcher.start(context)
    context.note("An SLO pages once: above a burn rate of 14.4 over 1 h and over 5 min, or of 6 over 6 h and 30 min,")
    context.note("as Datadog's recommendation says. With so little history, a total outage gets there in seconds.")
    _set_payments(context, failing=True)
    began = context.clock()
    context.note("payments fail from now on")
    try:
        paged = _wait_for_page(context, began)
        paged_after = context.clock() - began
        chain = _follow(context, paged) if paged else None
        of_journeys = s4_journey.check_outage(context) if paged else []
        of_message = [watcher.check_cause(context, paged.monitor_id)] if paged else []
        answered = root_cause.investigate(context, paged.monitor_id) if paged else None
    except BaseException:
        # The payments service may be the cause; an error here must not hide the original one.
        with contextlib.suppress(SightlineError):
            _set_payments(context, failing=False)
        raise
    _set_payments(context, failing=False)
    if paged is None or answered is None:
        missing = Check("the alert fires within 3 min", held=False, found=_describe_highest(context))
        return StepResult(5, get_title(context), (missing,))
    # On a slow machine, latency pages come and go without the fault.
    pages = [page for page in list_pages(context) if not root_cause.measures_latency(context, page["monitor_id"])]
    if context.options.quick:
        recovery, recovery_facts = _check_requests_succeed(context)
    else:
        recovery, recovery_facts = _check_alert_recovers(context, paged)
    named, investigation = answered
    slo_ids = {page["slo_id"] for page in pages}
    paged_for = f"{count_of(len(pages), 'page')} for {count_of(len(slo_ids), 'SLO')}"
    checks = [
        Check("the alert fires within 3 min", paged_after <= PAGE_WITHIN_S, f"after {paged_after:.0f} s"),
        Check(
            "the alert leads to a failing trace",
            chain is not None,
            chain.trace_id if chain else "no failing trace found",
        ),
        *of_journeys,
        Check("each burning SLO pages once", 0 < len(pages) == len(slo_ids), paged_for),
        *of_message,
    ]
    if chain is not None:
        checks.append(
            Check(
                "every service of the trace has logs in it",
                not chain.services_without_logs,
                f"none of {', '.join(chain.services_without_logs)}"
                if chain.services_without_logs
                else f"{len(chain.lines)} lines",
            )
        )
    return StepResult(
        5,
        get_title(context),
        (*checks, named, *recovery),
        facts={
            "paged_after_s": round(paged_after, 1),
            **recovery_facts,
            "chain": chain.as_json() if chain else None,
            "investigation": investigation,
            "pages": pages,
            "messages": watcher.list_messages(context),
            "links": _links(context, chain),
        },
    )


def _check_alert_recovers(context: RunContext, paged: BurnRateMonitor) -> tuple[list[Check], dict[str, object]]:
    context.note("payments work again; the page recovers in 10 to 30 min, when the errors are few in its windows")
    fixed = context.clock()
    recovered = _wait_for_recovery(context, paged, fixed)
    seconds = context.clock() - fixed
    _print_remaining_alerts(context)
    detail = f"after {seconds:.0f} s" if recovered else f"still alerting: {paged.monitor}"
    facts: dict[str, object] = {"recovered_after_s": round(seconds, 1) if recovered else None}
    of_message = [watcher.check_recovery(context, paged.monitor_id)] if recovered else []
    return [Check("the alert recovers", recovered, detail), *of_message], facts


def _check_requests_succeed(context: RunContext) -> tuple[list[Check], dict[str, object]]:
    """Wait for a new order, which needs a payment, and predict when the alert resolves."""
    context.note("the fault is removed; waiting for the next order")
    fixed = context.clock()
    resolves_at = time.strftime("%H:%M", time.localtime(context.wall() + RESOLVE_AFTER_S))
    orders_before = traffic.totals(context)["orders"]

    def has_new_order() -> bool:
        context.supervisor.require_alive()
        return bool(traffic.totals(context)["orders"] > orders_before)

    timeout = max(s3_shop.TIMEOUT_S, s3_shop.ENOUGH_VISITS / context.options.rate)
    ordered = context.interrupt.wait_until(has_new_order, timeout=timeout, every=0.5)
    detail = f"{'an' if ordered else 'no'} order after {context.clock() - fixed:.0f} s"
    forecast = (
        f"if the shop keeps running, the alert will resolve by about {resolves_at},"
        " and the watcher will say so (--no-quick waits for that)"
    )
    facts: dict[str, object] = {"recovered_after_s": None, "recovery_forecast": forecast if ordered else None}
    return [Check("requests succeed again", ordered, detail)], facts


def _wait_for_page(context: RunContext, began: float) -> BurnRateMonitor | None:
    """Print the burn rates until errors page, and then the page; name the slower monitors that alert meanwhile."""
    alerting: list[BurnRateMonitor] = []
    paging = {monitor.monitor_id for monitor in list_burn_rate_monitors(context) if monitor.is_fast}
    announced = set(paging)
    # On a slow machine, latency monitors alert without the fault, and do not recover after it.
    of_errors = {monitor_id for monitor_id in paging if not root_cause.measures_latency(context, monitor_id)}

    def poll() -> bool:
        context.supervisor.require_alive()
        now = list_burn_rate_monitors(context)
        fast = [item for item in now if item.is_fast and item.monitor_id in of_errors]
        if fast:
            context.note(f"+{context.clock() - began:>4.0f} s  {fast[0].describe()}")
        for item in now:
            if item.state == "ALERT" and item.monitor_id not in announced:
                announced.add(item.monitor_id)
                context.note(f"         slower alert: {item.monitor}")
        alerting.extend(item for item in fast if item.state == "ALERT")
        return bool(alerting)

    # Wait longer than the limit, to tell a late alert from a missing one.
    context.interrupt.wait_until(poll, timeout=PAGE_WITHIN_S + 60, every=2.0)
    if not alerting:
        return None
    context.note(f"ALERT after {context.clock() - began:.0f} s; the page:")
    for page in list_pages(context):
        if page["monitor_id"] == alerting[0].monitor_id:
            context.quote(page["title"], page["text"])
    return alerting[0]


def _print_burn_rate(context: RunContext, paged: BurnRateMonitor, since: float) -> None:
    for burn in list_burn_rate_monitors(context):
        if burn.monitor_id == paged.monitor_id:
            context.note(f"+{context.clock() - since:>4.0f} s  {burn.describe()}")


def _follow(context: RunContext, paged: BurnRateMonitor) -> root_cause.Chain | None:
    """Print the chain from the alert to its logs; traces may arrive later than the metrics."""
    chains: list[root_cause.Chain] = []

    def poll() -> bool:
        followed = root_cause.follow(context, paged.monitor_id)
        if followed is not None:
            chains.append(followed)
        return followed is not None and not followed.services_without_logs

    context.interrupt.wait_until(poll, timeout=CHAIN_WITHIN_S, every=1.0)
    if not chains:
        return None
    for line in chains[-1].render():
        context.note(line)
    return chains[-1]


def _wait_for_recovery(context: RunContext, paged: BurnRateMonitor, fixed: float) -> bool:
    """Print the burn rate until the monitor has recovered; return False on timeout."""
    last = context.clock() - 60.0

    def poll() -> bool:
        nonlocal last
        context.supervisor.require_alive()
        still = any(str(item["id"]) == paged.monitor_id for item in list_alerting_monitors(context))
        if context.clock() - last >= 60 or not still:
            last = context.clock()
            _print_burn_rate(context, paged, fixed)
        return not still

    return context.interrupt.wait_until(poll, timeout=RECOVER_WITHIN_S, every=3.0)


def _print_remaining_alerts(context: RunContext) -> None:
    """Name the slower monitors, which recover later because of their longer windows."""
    left = list_alerting_monitors(context)
    if left:
        context.note(f"{len(left)} slower alerts recover later, because their windows are longer:")
    for item in left:
        context.note(f"  {item['name']}")


def _describe_highest(context: RunContext) -> str:
    now = [item for item in list_burn_rate_monitors(context) if item.is_fast]
    return f"highest: {now[0].describe()}" if now else "no burn-rate monitor in the backend"


def _links(context: RunContext, chain: root_cause.Chain | None) -> dict[str, str]:
    if chain is None:
        return {}
    return {
        "monitor": context.link(f"/monitors/{chain.monitor_id}"),
        "SLO": context.link(f"/slos/{chain.slo_id}"),
        "trace": context.link(f"/traces/{chain.trace_id}"),
    }


def _set_payments(context: RunContext, *, failing: bool) -> None:
    """Make all payments fail, or stop doing so.

    Raises:
        SightlineError: the payments service does not respond, or refuses the request.
    """
    payments = Api(context.ports.url("payments"), {"authorization": f"Bearer {context.admin_token}"})
    if failing:
        payments.send("PUT", "/admin/faults/failing_payment", {"ratio": 1.0})
    else:
        payments.send("DELETE", "/admin/faults/failing_payment")
