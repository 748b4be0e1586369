"""Runs the steps of the demo in order until one fails."""

import os
from collections.abc import Callable
from dataclasses import replace

from sightline_demo import traffic, watcher
from sightline_demo.context import RunContext
from sightline_demo.step_result import StepResult
from sightline_demo.steps import s1_start, s2_push, s3_shop, s4_journey, s5_fault, s6_summary

HEARTBEAT_S = 30.0


def run_steps(context: RunContext) -> list[StepResult]:
    """Run the steps in order, stop after a failed one, and always run the summary.

    Raises:
        SightlineError: a process has died or does not respond.
        DemoInterruptedError: the demo was interrupted.
    """
    steps: list[tuple[int, str, Callable[[RunContext], StepResult]]] = [
        (1, s1_start.TITLE, s1_start.run),
        (2, s2_push.TITLE, s2_push.run),
        (3, s3_shop.TITLE, s3_shop.run),
        (4, s4_journey.TITLE, s4_journey.run),
    ]
    if context.options.fault:
        steps.append((5, s5_fault.get_title(context), s5_fault.run))
    results: list[StepResult] = []
    for number, title, run in steps:
        context.step(f"{number}. {title}")
        results.append(_timed(context, run))
        _report(context, results[-1])
        if not results[-1].held:
            break
    else:
        if not context.options.fault:
            watcher.start(context)  # for the faults of visitors
        _continue_traffic(context)
    context.step(f"6. {s6_summary.TITLE}")
    rows = s6_summary.measure_memory(context, os.getpid())
    if context.load is not None:
        context.facts["bought"] = traffic.totals(context)
    results.append(_timed(context, lambda given: s6_summary.run(given, tuple(results), rows)))
    return results


def keep_running(context: RunContext) -> None:
    """Keep all processes running until the demo is interrupted.

    Raises:
        DemoInterruptedError: the demo was interrupted.
        SightlineError: a process has died.
    """
    while True:
        context.interrupt.pause(1.0)
        context.supervisor.require_alive()


def _timed(context: RunContext, run: Callable[[RunContext], StepResult]) -> StepResult:
    started = context.clock()
    result = run(context)
    return replace(result, seconds=context.clock() - started)


def _report(context: RunContext, result: StepResult) -> None:
    if result.skipped:
        context.log(f"    skipped: {result.skipped}")
    for check in result.checks:
        sign = "passed" if check.held else "FAILED"
        context.log(f"    {sign}: {check.claim}" + (f" ({check.found})" if check.found else ""))


def _continue_traffic(context: RunContext) -> None:
    """Continue the traffic for the requested duration."""
    end = context.load_started + context.options.at_least_s
    reported = context.clock()
    if reported < end:
        context.tell(f"for another {end - reported:.0f} s, you can break the shop at {context.link('/demo')}")
    while context.clock() < end:
        context.supervisor.require_alive()
        if context.clock() - reported >= HEARTBEAT_S:
            reported = context.clock()
            context.note(f"traffic for another {end - context.clock():.0f} s")
        context.interrupt.pause(min(1.0, max(end - context.clock(), 0.01)))
