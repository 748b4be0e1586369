"""The report of a load test as JSON, from which the other forms are made, and as text."""

from collections import Counter
from dataclasses import asdict
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any

from sightline_core.json_output import dumps, envelope
from sightline_core.outputs import log
from sightline_core.outputs.tables import format_table
from sightline_core.quantities import count_of
from sightline_synthetics.load.measurements import Timings
from sightline_synthetics.load.thresholds import RequestsResult, format_ms
from sightline_synthetics.load.verdict import Run, Verdict, check_overall
from sightline_synthetics.redirects import ARROW
from sightline_telemetry import load_runs

if TYPE_CHECKING:
    from sightline_synthetics.load.visit_ledger import Totals

_SHOWN_ENDPOINTS = 30
_SHOWN_LINES = 50
_SHOWN_ERRORS = 5
_VISITS = ("asked", "started", "missed", "unfinished", "late", "late_by_generator", "max_delay_s")


def render(run: Run, verdict: Verdict) -> str:
    """Return what a run prints: text, or the JSON envelope."""
    return dumps(envelope(as_json(run, verdict))) if run.settings.report_json else as_text(run, verdict) + "\n"


def as_json(run: Run, verdict: Verdict) -> dict[str, Any]:
    """Return the report as a JSON object."""
    settings, tally, visits = run.settings, run.tally, run.tally.visits
    return {
        "run_id": settings.run_id,
        "target": run.target,
        "started_at": datetime.fromtimestamp(run.started_at, UTC).isoformat(timespec="seconds"),
        "seconds": round(run.seconds, 3),
        "users": run.users,
        "seed": settings.seed,
        "traffic": settings.traffic or "customer",
        "ledger": None if run.bought is None else settings.ledger,
        "requests": _sum_up(tally.sum_all()),
        "rate": {"peak": settings.rate, "shape": settings.shape, "reached": verdict.rate_reached},
        "visits": {name: round(getattr(visits, name), 4) for name in _VISITS},
        "endpoints": [
            {"method": method, "name": name, **_sum_up(timings)}
            for (method, name), timings in sorted(tally.endpoints.items())
        ],
        "warm_up_s": settings.warm_up,
        "count_setup": settings.count_setup,
        "left_out": [
            {"phase": phase, "method": method, "name": name, **_sum_up(timings)}
            for phase, part in sorted(tally.left_out.items())
            for (method, name), timings in sorted(part.endpoints.items())
        ],
        "thresholds": [
            {
                "threshold": check.limit.text,
                "endpoint": check.endpoint,
                "measured": check.measured,
                "held": not check.reason,
            }
            for check in verdict.checks
        ],
        "errors": [
            dict(zip(("endpoint", "error", "count", "trace_id"), row, strict=True)) for row in tally.failures.rank()
        ],
        "redirects": [
            {"endpoint": endpoint, "destination": destination, "count": count}
            for endpoint, destination, count, _ in tally.redirects.rank()
        ],
        "exceptions": [
            {"place": place, "error": error, "count": count} for place, error, count, _ in tally.exceptions.rank()
        ],
        "workers": [
            {"name": worker.name, "visits": worker.visits, "cpu": round(worker.cpu, 2), "lost": bool(worker.lost)}
            for worker in run.workers
        ],
        "bought": None if run.bought is None else run.bought.as_json(),
        "held": not verdict.reasons,
        "reasons": list(verdict.reasons),
        "notes": list(verdict.notes),
        "aborted": bool(run.aborted),
        "exit_code": int(verdict.code),
    }


def list_intervals(run: Run) -> list[dict[str, Any]]:
    """Return the course of a run; rates are per second, and `asked_rate` is None without a rate.

    Only `p95_ms` is of the times that thresholds judge; the other figures include set-up and warm-up.
    """
    schedule, rows = run.settings.schedule, []
    intervals = run.tally.timeline.list_intervals(run.seconds)
    step = run.tally.timeline.step_s
    for start, counted in intervals:
        due = [schedule.count_visits(min(at, run.seconds)) for at in (start, start + step)] if schedule else None
        judged = Timings(max_ms=counted.judged_max_ms, counts=Counter(counted.judged))
        rows.append(
            {
                "second": start,
                "asked_rate": round((due[1] - due[0]) / step, 3) if due else None,
                "visit_rate": round(counted.visits / step, 3),
                "late_visits": counted.late,
                "requests": counted.requests,
                "failures": counted.failures,
                "mean_ms": round(counted.sum_ms / counted.requests, 2) if counted.requests else None,
                "max_ms": round(counted.max_ms, 2) if counted.requests else None,
                "p95_ms": round(judged.percentile(95), 3) if judged.counts else None,
            }
        )
    return rows


def list_checks(run: Run, verdict: Verdict) -> list[dict[str, str]]:
    """Return the result of each threshold in words, also of `--max-fail-ratio` and `--max-p95`."""
    return [
        {
            "threshold": check.limit.text,
            "endpoint": check.endpoint or "all requests",
            "measured": "nothing" if check.measured is None else check.limit.format_value(check.measured),
            "set_by": check.limit.set_by,
            "result": "failed" if check.reason else "passed",
        }
        for check in (*check_overall(run), *verdict.checks)
    ]


def describe_load(run: Run) -> str:
    """Return the load that was asked for and made, in a few words."""
    settings, started = run.settings, run.tally.visits.started
    actual = f"{count_of(started, 'visit')} started in {run.seconds:.1f} s by {count_of(run.users, 'user')}"
    if len(run.workers) > 1:
        actual += f" on {len(run.workers)} workers"
    asked = f"; asked for {run.tally.visits.asked} ({settings.shape}, {settings.rate:g} per second)"
    return actual + (asked if settings.rate else "")


def as_text(run: Run, verdict: Verdict) -> str:
    """Return the report as text."""
    outcome, settings = verdict.outcome, run.settings
    times = f"p50 {format_ms(outcome.p50_ms)}, p95 {format_ms(outcome.p95_ms)}, p99 {format_ms(outcome.p99_ms)}"
    passed = [row for row in list_checks(run, verdict) if row["result"] == "passed"]
    redirects = [f"{count} x {endpoint}{ARROW}{ended}" for endpoint, ended, count, _ in run.tally.redirects.rank()]
    lines = [
        *_tabulate_endpoints(run),
        f"run        {settings.run_id} (in traces: {load_runs.KEY})",
        f"load       {describe_load(run)}",
        f"requests   {outcome.requests}, {outcome.fail_ratio:.2%} failed, {times}",
        *([] if run.bought is None else [*_describe_purchases(run.bought), f"ledger     {settings.ledger}"]),
        *(
            f"error      {count} x {endpoint}: {error}" + (f" (trace {trace})" if trace else "")
            for endpoint, error, count, trace in run.tally.failures.rank()[:_SHOWN_ERRORS]
        ),
        *_label("redirect", redirects),
        *([f"reports    {settings.report}"] if settings.report else []),
        *_label("passed", ["{threshold}: {measured} for {endpoint}".format_map(row) for row in passed]),
        *_label("note", list(verdict.notes)),
        *(f"{'failed' if reason in verdict.exceeded else 'problem':<11}{reason}" for reason in verdict.reasons),
        f"result     {name_result(verdict)}",
    ]
    return "\n".join(log.line(log.visible(line)) for line in lines)


def name_result(verdict: Verdict) -> str:
    """Return the verdict in a word or two."""
    return {0: "passed", 1: "failed", 2: "inconclusive", 3: "nothing sent", 130: "interrupted"}[verdict.code]


def _label(label: str, lines: list[str]) -> list[str]:
    more = [f"and {len(lines) - _SHOWN_LINES} more; see --json or --report"] if lines[_SHOWN_LINES:] else []
    return [f"{label:<11}{line}" for line in lines[:_SHOWN_LINES] + more]


def _sum_up(timings: Timings) -> dict[str, Any]:
    outcome = RequestsResult.of(timings)
    values = {**asdict(outcome), "mean_ms": timings.mean_ms, "max_ms": timings.max_ms}
    rounded = {name: round(value, 3) for name, value in values.items()}
    return {**rounded, "fail_ratio": outcome.fail_ratio, "slowest_trace_id": timings.slowest_trace}


def _tabulate_endpoints(run: Run) -> list[str]:
    endpoints = sorted(run.tally.endpoints.items(), key=lambda item: (-item[1].requests, item[0]))
    if not endpoints:
        return []
    rows: list[tuple[object, ...]] = [("requests", "failed", "p50 ms", "p95 ms", "p99 ms", "max ms", "endpoint")]
    for (method, name), timings in endpoints[:_SHOWN_ENDPOINTS]:
        times = [f"{timings.percentile(percent):.1f}" for percent in (50, 95, 99, 100)]
        rows.append((timings.requests, timings.failures, *times, f"{method} {name}"))
    lines = format_table(rows, right=range(6))
    if len(endpoints) > _SHOWN_ENDPOINTS:
        lines.append(f"and {len(endpoints) - _SHOWN_ENDPOINTS} more; group URLs with `name=`")
    return [*lines, ""]


def _describe_purchases(totals: Totals) -> list[str]:
    revenue = ", ".join(f"{amount / 100:.2f} {currency}" for currency, amount in sorted(totals.revenue.items()))
    declined, failed = sum(totals.declined.values()), sum(totals.system_failures.values())
    endings = f"{declined} declined, {failed} failed, {totals.unknown} unknown"
    return [
        f"visits     {totals.visits}: {totals.carts} carts, {totals.emptied} emptied, {totals.left} left behind",
        f"checkouts  {totals.checkouts}: {totals.orders} orders ({revenue or 'nothing'}), {endings}",
    ]
