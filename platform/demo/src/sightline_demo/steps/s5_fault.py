"""Step 5: payments fail, a monitor pages, a message names the cause, and the alert recovers."""

import contextlib
import time
from functools import cache, partial
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of
from sightline_demo import root_cause, traffic, watcher
from sightline_demo.alerts import list_alerting_monitors, list_burn_rate_monitors, list_pages
from sightline_demo.context import LOCAL, RunContext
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
    context.tell("the flag failing_payment is switched on: payments fail from now on")
    try:
        paged = _wait_for_page(context, began)
        paged_after = context.clock() - began
        chain = _follow(context, paged) if paged else None
        of_journeys = s4_journey.check_outage(context) if paged else []
        of_message = [watcher.check_cause(context, paged)] if paged else []
        answered = root_cause.investigate(context, paged) if paged else None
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


def _check_alert_recovers(context: RunContext, paged: str) -> tuple[list[Check], dict[str, object]]:
    context.tell("payments work again; the page recovers in 10 to 30 min, when the errors are few in its windows")
    fixed = context.clock()
    recovered = _wait_for_recovery(context, paged, fixed)
    seconds = context.clock() - fixed
    _print_remaining_alerts(context)
    detail = f"after {seconds:.0f} s" if recovered else f"still alerting: monitor {paged}"
    facts: dict[str, object] = {"recovered_after_s": round(seconds, 1) if recovered else None}
    of_message = [watcher.check_recovery(context, paged)] if recovered else []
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


def _wait_for_page(context: RunContext, began: float) -> str | None:
    """Print the first page for errors, and return the ID of its monitor."""
    # On a slow machine, latency monitors alert without the fault, and do not recover after it.
    measures_latency = cache(partial(root_cause.measures_latency, context))
    pages: list[dict[str, Any]] = []

    def poll() -> bool:
        context.supervisor.require_alive()
        context.note(f"waiting for the page since {context.clock() - began:.0f} s")
        pages.extend(page for page in list_pages(context) if not measures_latency(page["monitor_id"]))
        return bool(pages)

    # Wait longer than the limit, to tell a late alert from a missing one.
    if not context.interrupt.wait_until(poll, timeout=PAGE_WITHIN_S + 60, every=1.0):
        return None
    # Of the pages of one evaluation, the visitor should read that of payments.
    page = min(pages, key=lambda page: "payments" not in page["title"])
    context.tell(f"the page, after {context.clock() - began:.0f} s:")
    context.quote(page["title"], page["text"], shown=1)
    return str(page["monitor_id"])


def _print_burn_rate(context: RunContext, paged: str, since: float) -> None:
    for burn in list_burn_rate_monitors(context):
        if burn.monitor_id == paged:
            context.note(f"+{context.clock() - since:>4.0f} s  {burn.describe()}")


def _follow(context: RunContext, paged: str) -> root_cause.Chain | None:
    """Print the chain from the alert to its logs; traces may arrive later than the metrics."""
    chains: list[root_cause.Chain] = []

    def poll() -> bool:
        followed = root_cause.follow(context, paged)
        if followed is not None:
            chains.append(followed)
        return followed is not None and not followed.services_without_logs

    context.interrupt.wait_until(poll, timeout=CHAIN_WITHIN_S, every=1.0)
    if not chains:
        return None
    for line in chains[-1].render():
        context.note(line)
    return chains[-1]


def _wait_for_recovery(context: RunContext, paged: str, fixed: float) -> bool:
    """Print the burn rate until the monitor has recovered; return False on timeout."""
    last = context.clock() - 60.0

    def poll() -> bool:
        nonlocal last
        context.supervisor.require_alive()
        still = any(str(item["id"]) == paged for item in list_alerting_monitors(context))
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
    """Make all payments fail, or stop doing so, by the switch that visitors use.

    Raises:
        SightlineError: the backend or the payments service does not respond, or refuses the request.
    """
    context.backend.send("POST", f"{LOCAL}/demo/faults/failing_payment", {"on": failing})
