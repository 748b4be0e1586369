"""Decides whether a run passed, and says why not and what to do."""

import math
from dataclasses import dataclass, field
from itertools import groupby
from typing import TYPE_CHECKING

from sightline_core.exit_codes import ExitCode
from sightline_core.quantities import count_of
from sightline_synthetics.load.endpoint_limits import check_endpoints
from sightline_synthetics.load.measurements import SETUP, WARM_UP, Tally
from sightline_synthetics.load.slos import Objectives
from sightline_synthetics.load.thresholds import (
    EACH,
    FAIL_RATIO,
    P95,
    Check,
    Limit,
    RequestsResult,
    check_limits,
    find_strictest,
    format_ms,
    is_beyond_chance,
)
from sightline_synthetics.redirects import ARROW

if TYPE_CHECKING:
    from sightline_synthetics.load.baseline import Baseline
    from sightline_synthetics.load.settings import LoadSettings
    from sightline_synthetics.load.visit_ledger import Totals

_BUSY_CPU = 0.85
"""From this share of a CPU, the load generator is the bottleneck."""
_SPARE_USERS = 1.25
"""The headroom in a suggested number of users."""


@dataclass(frozen=True, slots=True)
class Worker:
    """A process that made visits.

    Args:
        name: locust's ID of it, which begins with its host.
        visits: the number that it started.
        cpu: the share of the time in which it used a CPU or waited for one.
        deserted: whether all its users stopped before the end.
        lost: why its measurements are incomplete; empty if they are complete.
    """

    name: str
    visits: int = 0
    cpu: float = 0.0
    deserted: bool = False
    lost: str = ""


@dataclass(frozen=True, slots=True)
class Run:
    """A finished run.

    Args:
        started_at: Unix seconds.
        seconds: how long visits were started.
        interrupted: whether a signal ended it before its planned end.
        faults: what went wrong in the test itself, so that there is no answer.
        objections: why the locustfile itself failed the run.
        bought: the totals of the shop's ledger; None for other users.
        aborted: when and why a threshold ended it; empty if none did.
    """

    settings: LoadSettings
    tally: Tally
    target: str = ""
    users: int = 1
    started_at: float = 0.0
    seconds: float = 0.0
    workers: tuple[Worker, ...] = ()
    interrupted: bool = False
    faults: tuple[str, ...] = ()
    objections: tuple[str, ...] = ()
    bought: Totals | None = None
    aborted: str = ""
    objectives: Objectives = field(default_factory=Objectives)
    baseline: Baseline | None = None


@dataclass(frozen=True, slots=True)
class Verdict:
    """The exit code, all reasons against the run, those that are broken limits, and the results behind them."""

    code: ExitCode
    reasons: tuple[str, ...]
    exceeded: frozenset[str]
    outcome: RequestsResult
    checks: tuple[Check, ...]
    rate_reached: bool
    notes: tuple[str, ...] = ()
    """What was not checked or compared, and what qualifies the figures."""


def evaluate(run: Run) -> Verdict:
    """Evaluate a run. By precedence: an interruption, an error of the test, a failure of the target."""
    tally, visits = run.tally, run.tally.visits
    outcome = RequestsResult.of(tally.sum_all())
    checks, notes, unchecked = _check(run)
    reached = not visits.missed or visits.missed / visits.judged <= run.settings.max_missed_ratio
    exceeded = []
    failures = []
    if outcome.requests:
        exceeded += [check.reason for check in (*check_overall(run), *checks) if check.reason]
    if not reached:
        exceeded.append(_explain_shortfall(run))
    exceeded += _check_setup(run)
    if visits.unfinished:
        failures.append(
            f"{count_of(visits.unfinished, 'visit')} had to be cut off at the end: the target did not answer, or a "
            "task did not return; if visits take that long, raise --stop-timeout"
        )
    raised = [
        f"the locustfile raised {message} at {place} ({count_of(count, 'time')})"
        for place, message, count, _ in tally.exceptions.rank()[:5]
    ]
    faults = [*run.faults, *(f"worker {worker.name} was lost: {worker.lost}" for worker in run.workers if worker.lost)]
    if WARM_UP in tally.left_out and not outcome.requests:
        faults.append("the run ended within its warm-up, so nothing was checked")
    failures += _list_unreached(tally)
    failures += [*raised, *run.objections, *filter(None, [run.aborted])]
    code = ExitCode.OK
    silence = []
    if not outcome.requests:
        code = ExitCode.NOTHING
        silence.append("no request was answered" if visits.unfinished else "no requests sent")
    if run.interrupted:
        code, faults = ExitCode.INTERRUPTED, ["interrupted before the planned end", *faults]
    elif faults or (raised and not outcome.requests):
        code = ExitCode.ERROR
    elif failures or exceeded:
        code = ExitCode.FAILED
    elif unchecked and outcome.requests:
        code = ExitCode.ERROR
    reasons, notes = (
        (*faults, *silence, *exceeded, *failures, *unchecked),
        [*_explain_delays(run), *_explain_left_out(run), *notes],
    )
    return Verdict(code, reasons, frozenset(exceeded), outcome, tuple(checks), reached, tuple(notes))


def check_overall(run: Run) -> list[Check]:
    """Apply `LoadSettings.overall` to all requests. A measure of which nothing was measured has no result."""
    timings = run.tally.sum_all()
    return [check for limit in run.settings.overall if (check := limit.apply("", timings))]


def find_clear_failure(run: Run) -> str:
    """Return a threshold that a run in progress exceeds by more than chance; empty if there is none."""
    settings, tally = run.settings, run.tally
    checks = _check_limits(run) + _check_each_endpoint(run) + run.objectives.check(tally, settings.limits)[0]
    for check in checks + check_overall(run):
        if check.clear:
            return check.reason
    # A target that hangs gives no times and no failures.
    missed, asked = tally.visits.missed, tally.visits.judged
    return f"{missed} of {asked} visits missed" if is_beyond_chance(missed, settings.max_missed_ratio * asked) else ""


def _check(run: Run) -> tuple[list[Check], list[str], list[str]]:
    """Return the results of thresholds, SLOs and baseline, what they left out, and which of them checked nothing."""
    checks, notes = run.objectives.check(run.tally, run.settings.limits)
    unchecked = []
    if run.objectives.usable and not checks:
        unchecked.append("no SLO was checked; name the requests after their routes with `name=`")
    if run.baseline and (run.aborted or run.interrupted):
        notes.append("not compared with the baseline: the run ended early")
    elif run.baseline:
        compared, left_out = run.baseline.check(run.tally, run.seconds, run.settings.tolerance)
        checks, notes = checks + compared, notes + left_out
        if all(check.limit.measure == FAIL_RATIO for check in compared):
            unchecked.append("no time was compared with the baseline; use longer runs of the same tasks")
    return _check_limits(run) + _check_each_endpoint(run) + checks, notes, unchecked


def _find_overall(run: Run, measure: str) -> Limit:
    """Return the strictest limit of all requests together, which `FAIL_RATIO` and `P95` always have."""
    limits = [*run.settings.overall, *run.settings.limits]
    return find_strictest((limit for limit in limits if not limit.endpoint), measure)


def _check_each_endpoint(run: Run) -> list[Check]:
    """Return the endpoints that clearly exceed a limit which all requests together keep."""
    checks = []
    for limit in (_find_overall(run, FAIL_RATIO), _find_overall(run, P95)):
        if (together := limit.apply("", run.tally.sum_all())) and not together.reason:
            checks += check_endpoints(limit, run.tally.endpoints, run.settings.limits)
    return checks


def _check_limits(run: Run) -> list[Check]:
    """Apply the thresholds. One that names an endpoint which only the set-up requests is meant for those requests."""
    setup = run.tally.left_out.get(SETUP)
    names = {limit.endpoint for limit in run.settings.limits} - {"", EACH}
    in_tasks = {name for name, timings in run.tally.sum_by(names).items() if timings.requests}
    in_setup = {name for name, timings in setup.sum_by(names).items() if timings.requests} if setup else set()
    checks = []
    for of_setup, limits in groupby(run.settings.limits, lambda limit: limit.endpoint in in_setup - in_tasks):
        checks += check_limits(list(limits), setup if setup and of_setup else run.tally)
    return checks


def _check_setup(run: Run) -> list[str]:
    """Return why the set-up fails the run: users that could not log in did not make the load that was meant."""
    if SETUP not in run.tally.left_out:
        return []
    setup = run.tally.left_out[SETUP].sum_all()
    together = run.tally.sum_all()
    together.merge(setup)
    limit = _find_overall(run, FAIL_RATIO)
    check = limit.apply("with those of the tasks", together)
    if not setup.failures or check is None or not check.reason:
        dead = check_endpoints(limit, run.tally.left_out[SETUP].endpoints, run.settings.limits)
        return [f"in {SETUP}, {failure.reason}" for failure in dead]
    return [f"{setup.failures} of {count_of(setup.requests, 'request')} of {SETUP} failed; {check.reason}"]


def _list_unreached(tally: Tally) -> list[str]:
    """Return the endpoints whose requests were all diverted. One that is rare would stay below --max-fail-ratio."""
    names = [" ".join(key) for key, timings in tally.endpoints.items() if 0 < timings.diverted == timings.requests]
    if not names:
        return []
    first = min(names)
    others = f" and {count_of(len(names) - 1, 'other endpoint')}" if names[1:] else ""
    destination = next((ended for name, ended, *_ in tally.redirects.rank() if name == first), "*")
    advice = f"check the login, or if that is expected, add --allow-redirect '{first}{ARROW}{destination}'"
    return [f"never reached {first}{others}: every request was redirected; {advice}"]


def _explain_left_out(run: Run) -> list[str]:
    notes = []
    for phase, tally in sorted(run.tally.left_out.items()):
        timings = tally.sum_all()
        figures = f"{timings.failures} failed, p95 {format_ms(timings.percentile(95))}"
        notes.append(f"left out as {phase}: {count_of(timings.requests, 'request')}, {figures}")
    return notes


def _explain_delays(run: Run) -> list[str]:
    visits, notes = run.tally.visits, []
    if visits.late:
        late = f"{visits.late} of {count_of(visits.started, 'visit')} started late"
        notes.append(f"{late}, by up to {visits.max_delay_s * 1000:.0f} ms; the times include that wait")
    if waited := visits.late - visits.late_by_generator:
        notes.append(f"{waited} of them found no free user: {_find_cause(run)}")
    if stalled := visits.late_by_generator:
        advice = "use --processes or an idle machine, and no blocking calls in tasks"
        notes.append(f"{stalled} of them waited for the load generator, not for the target; {advice}")
    if visits.missed and run.settings.rate:
        notes.append(f"{count_of(visits.missed, 'visit')} never started; the times include an estimate for them")
    return notes


def _explain_shortfall(run: Run) -> str:
    visits = run.tally.visits
    what = f"the rate of {run.settings.rate:g} per second" if run.settings.rate else "the number of visits"
    started = f"{visits.started} of {count_of(visits.asked, 'visit')} started"
    limit = f"{run.settings.max_missed_ratio * 100:.4g}% may be missed ({run.settings.locate('max_missed_ratio')})"
    return f"{what} was not reached: {started}, and only {limit}; {_find_cause(run)}"


def _find_cause(run: Run) -> str:
    visits, rate = run.tally.visits, run.settings.rate
    if any(worker.deserted for worker in run.workers):
        return "a process had no users left; check StopUser, fixed_count and exceptions in on_start"
    if not visits.started:
        return "no user got to its first task; check what on_start waits for"
    cpu = max((worker.cpu for worker in run.workers), default=0.0)
    if cpu >= _BUSY_CPU:
        return (
            f"the load generator needed a CPU for {min(cpu, 1):.0%} of the time; spread it with --processes, or with "
            "--workers if this machine has no idle CPU"
        )
    # Little's law: the users that are busy at once are the rate times the time that each is busy.
    mean = visits.occupied_s / visits.started
    needed = math.ceil(rate * mean * _SPARE_USERS)
    if needed > run.users:
        return (
            f"a visit kept its user for {mean:.2f} s on average (with wait_time), which is too long for "
            f"{count_of(run.users, 'user')}; use --users {needed} or more, or a lower --rate if the target is saturated"
        )
    needed = math.ceil(rate * visits.longest_s)
    if needed > run.users:
        return f"at times all users were busy, for up to {visits.longest_s:.2f} s; use --users {needed}"
    return "users were not running yet, or the load generator stood still; start them faster, or use an idle machine"
