"""The monitors of checks that notify together, as one site.

Each check keeps its own monitors, which show its state and notify nobody. A check that fails alone notifies through a
composite, after it has waited for others to join it.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import groupby
from typing import TYPE_CHECKING, Any

from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitors import PAGE_PRIORITY, RENOTIFY_MINUTES, SITE_PART, build_monitor
from sightline_slo.windows import notation
from sightline_synthetics.alerting import monitors
from sightline_synthetics.alerting.policy import Policy, escape_url
from sightline_synthetics.run_metrics import find_max_silence
from sightline_telemetry import signals

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Check

MIN_CHECKS = 2
"""From this many failing checks, it is the site that fails."""
_WAIT_S = 180
"""Longer than the time between the first two checks that fail when a site hangs."""
_WAIT = f"last_{notation.format_datadog_window(_WAIT_S)}"
_LATE_POINTS_S = 30
_DELAY_S = _WAIT_S + _LATE_POINTS_S
"""How much later the page for one check comes than it would without the site."""
_MEMORY_S = monitors.GAUGE_WINDOW_S + 2 * _DELAY_S
"""How long an outage holds back that page: until the delayed monitor of the last check to recover is OK again."""
_STEADY_S = 900
_MAX_RUNBOOKS = 5
_BLIND_PRIORITY = 2


def build_site_monitors(checks: Sequence[Check], policy: Policy) -> Iterator[Document]:
    """Yield the monitors of the site that `policy.combine_as` names, and those of its checks."""
    site = f"site.{policy.combine_as}"
    locations = sorted({location for check in checks for location in policy.list_locations(check)})
    bodies: dict[str, dict[str, Any]] = {}
    for location in locations:
        here = [check for check in checks if location in policy.list_locations(check)]
        bodies |= _watch_runner(here, policy, location)
    if anywhere := [check for check in checks if not policy.list_locations(check)]:
        bodies |= _watch_runner(anywhere, policy, "")
        locations = []
    bodies |= _watch_failures(checks, policy, locations)
    bodies |= _watch_retries(checks, policy, locations)
    for key, body in bodies.items():
        yield Document(Kind.MONITOR, f"{site}.{key}", body, checks[0].span)
    # The composites get a silent copy of the page, which stays alerting for longer.
    copy = {**bodies["failing"], "name": f"Several checks of {policy.combine_as} have just failed in {policy.env}"}
    copy["query"] = copy["query"].replace(_WAIT, f"last_{notation.format_datadog_window(_MEMORY_S)}", 1)
    copy["options"] = {name: value for name, value in copy["options"].items() if name != "renotify_interval"}
    yield _silence(Document(Kind.MONITOR, f"{site}.several", copy, checks[0].span), policy, [f"{site}.failing"])
    for check in checks:
        failing, *others = monitors.build_monitors(check, policy)
        # The same query, only later. One that asked for a lasting failure would miss a check that fails on and off.
        body = {
            **failing.body,
            "name": f"{check.name} was failing a few minutes ago in {policy.env}",
            "options": {**failing.body["options"], "evaluation_delay": _DELAY_S},
        }
        delayed = replace(failing, key=f"journey.{check.name}.delayed", body=body)
        alone = _watch_alone(check, policy, delayed, f"{site}.several")
        yield _silence(delayed, policy, [f"{site}.failing"])
        yield alone
        # This one keeps its query, because gates and `status` read it.
        yield _silence(failing, policy, [f"{site}.failing", alone.key])
        for part in others:
            kind = part.key.split(".")[2]
            yield _silence(part, policy, [f"{site}.{key}" for key in bodies if key.split(".")[0] == kind])


def _watch_alone(check: Check, policy: Policy, delayed: Document, site_key: str) -> Document:
    recovery = f"{check.name} passes again, or more checks fail and the page for {policy.combine_as} has taken over."
    body = build_monitor(
        f"{check.name} is failing alone in {policy.env}",
        f"${{monitor:{delayed.key}}} && !${{monitor:{site_key}}}",
        monitors.describe_failure(check, policy, " a few minutes ago, and no other check has joined it", recovery),
        tags=sorted({*delayed.body["tags"], f"site:{policy.combine_as}"}),
        priority=PAGE_PRIORITY,
        options={"notify_audit": False},
    )
    return Document(Kind.MONITOR, f"journey.{check.name}.alone", body, check.span)


def _silence(part: Document, policy: Policy, successors: Sequence[str]) -> Document:
    """Return a monitor without its handles. Its links make a push create the successors before it removes those."""
    links = ", ".join(f"[{key}](/monitors/${{monitor:{key}}})" for key in successors)
    body = {name: value for name, value in part.body.items() if name != "priority"}
    body["message"] = f"This monitor only shows a state. For the pages, see {links}."
    body["tags"] = sorted({*part.body["tags"], f"{SITE_PART}{policy.combine_as}"} - {"severity:page"})
    return replace(part, body=body)


def _watch_failures(checks: Sequence[Check], policy: Policy, locations: Sequence[str]) -> dict[str, dict[str, Any]]:
    """Return the page for the site, and one for an outage that begins while old failures keep that alerting."""
    site = policy.combine_as
    # A location with a single check can never confirm that several fail.
    confirming = [name for name in locations if sum(check.runs_at(name) for check in checks) >= MIN_CHECKS]
    needed = policy.count_needed(confirming)
    now = f"sum:{signals.JOURNEY_FAILING.name}{{{policy.write_scope(checks, locations)}}} by {{location}}"
    before = f"timeshift({now}, -{_STEADY_S})"
    earlier = f"timeshift({now}, -{2 * _STEADY_S})"
    several = f"clamp_min({now} - {MIN_CHECKS - 1}, 0)"
    # The three factors: more fail than before; several failed then; and that was no outage that was still spreading.
    more = f"clamp_min({now} - {before}, 0) * clamp_min({before} - {MIN_CHECKS - 1}, 0)"
    more += f" * clamp_min({earlier} - {before} + 1, 0)"
    runbooks = sorted({escape_url(check.runbook) for check in checks if check.runbook})
    advice = [
        monitors.point_to_cause(policy),
        f"The failed runs, with step, error and trace: {monitors.link_runs(checks, policy, 'cause:failed')}",
        *(f"runbook: {runbook}" for runbook in runbooks[:_MAX_RUNBOOKS]),
    ]
    handles = _join_handles(checks, policy)
    impact = f"Users probably cannot use {site}, or parts of it: several of its {len(checks)} checks are failing."
    recovery = f"At most one check of {site} is still failing."
    failing = _build(
        f"{site} is failing in {policy.env}",
        f"max({_WAIT}):count_nonzero({several}) >= {needed}",
        _write_message([impact, *advice], recovery, handles),
        checks,
        policy,
        alert="failing",
        renotify_interval=RENOTIFY_MINUTES,
    )
    impact = f"Users probably suffer from a new fault: more checks of {site} fail, besides those that failed already."
    worse = _build(
        f"{site} is failing in more checks in {policy.env}",
        f"min(last_1m):count_nonzero({more}) >= {needed}",
        # It ends when the new number has become the old one, which is no recovery to tell anybody of.
        _write_message([impact, *advice, handles], "The number of failing checks is no longer rising.", ""),
        checks,
        policy,
        alert="failing",
        evaluation_delay=_LATE_POINTS_S,
    )
    return {"failing": failing, "worse": worse}


def _watch_runner(checks: Sequence[Check], policy: Policy, location: str) -> dict[str, dict[str, Any]]:
    """Return the monitors for a location without any answer, and for one where only some checks have none."""
    scope = policy.write_scope(checks, [location] if location else [])
    place = f" from {location}" if location else ""
    window = monitors.format_silence(min(checks, key=find_max_silence))
    handles = _join_handles(checks, policy)
    advice = "Look at the output of `sightline journeys serve`, and run `sightline journeys spool` on its host."
    none = (
        f"No check of {policy.combine_as} has had an answer{place} for {window}. The runner is down or stuck, its "
        "browser is broken, or it cannot reach the intake. This says nothing about the target."
    )
    silent = _build(
        f"Monitoring is blind: {policy.combine_as} has no answers{place} in {policy.env}",
        f"sum(last_{window}):{monitors.sum_signs_of_life(scope, signals.JOURNEY_RUNS)} < 1",
        _write_message([none, advice], f"Answers arrive again{place}.", handles),
        checks,
        policy,
        alert="blind",
    )
    # A check's gauge ends when it stops running. If no check sees, this has no data and leaves the page to `silent`.
    # Checks must also have been missing a while ago, because the gauges of a stuck runner end one by one.
    gauges = f"max:{signals.JOURNEY_BLIND.name}{{{scope}}} by {{journey}}"
    missing = [
        f"({len(checks)} - cutoff_min(count_not_null({series}) - count_nonzero({series}), 1))"
        for series in (gauges, f"timeshift({gauges}, -{_WAIT_S})")
    ]
    some = (
        f"Some checks of {policy.combine_as} cannot be loaded, or have no answer{place}, so their faults would not be "
        f"seen. To find them, search the monitors for `tag:part:site.{policy.combine_as} status:alert`."
    )
    blind = _build(
        f"Monitoring is blind: some checks of {policy.combine_as} have no answer{place} in {policy.env}",
        f"min(last_1m):{' * '.join(missing)} >= 1",
        _write_message([some, advice], f"All checks have answers again{place}.", handles),
        checks,
        policy,
        alert="blind",
        evaluation_delay=_LATE_POINTS_S,
        # While it alerts for one broken check, nothing else would tell of the next.
        renotify_interval=RENOTIFY_MINUTES,
    )
    return {f"silent.{location}".rstrip("."): silent, f"blind.{location}".rstrip("."): blind}


def _watch_retries(checks: Sequence[Check], policy: Policy, locations: Sequence[str]) -> dict[str, dict[str, Any]]:
    """Return a monitor of flaky runs for each interval that checks have."""
    retried = sorted(filter(monitors.is_retried, checks), key=monitors.find_flaky_limit)
    bodies = {}
    for (window_s, needed), group in groupby(retried, monitors.find_flaky_limit):
        alike = list(group)
        window = notation.format_datadog_window(window_s)
        series = f"sum:{signals.JOURNEY_FLAKY.name}{{{policy.write_scope(alike, locations)}}} by {{journey,location}}"
        text = (
            f"Some users of {policy.combine_as} may get errors, as with one bad server of several: within {window}, "
            f"{needed} or more runs of a check passed only in their second try. The runs: "
            + monitors.link_runs(alike, policy, "cause:flaky")
        )
        bodies[f"flaky.{window}.{needed}"] = _build(
            f"{policy.combine_as} often needs a second try within {window} in {policy.env}",
            f"sum(last_{window}):{series}.as_count() >= {needed}",
            _write_message([text], "The checks pass in their first try again.", _join_handles(alike, policy)),
            alike,
            policy,
            alert="flaky",
            notify_by=["*"],
            new_group_delay=0,
            on_missing_data="default",
        )
    return bodies


def _join_handles(checks: Sequence[Check], policy: Policy) -> str:
    return " ".join(dict.fromkeys(handle for check in checks for handle in policy.list_handles(check)))


def _write_message(alert: Sequence[str], recovery: str, handles: str) -> str:
    lines = ["{{#is_alert}}", *alert, "{{/is_alert}}", f"{{{{#is_recovery}}}}{recovery}{{{{/is_recovery}}}}", handles]
    return "\n".join(filter(None, lines))


def _build(
    name: str, query: str, message: str, checks: Sequence[Check], policy: Policy, *, alert: str, **options: object
) -> dict[str, Any]:
    """Return a page with the tags that all its checks share, so that their downtimes and notification rules apply."""
    tags = {"service:journeys", f"env:{policy.env}", f"site:{policy.combine_as}", f"alert:{alert}", "severity:page"}
    tags |= set.intersection(*map(monitors.list_own_tags, checks))
    priority = PAGE_PRIORITY if alert == "failing" else _BLIND_PRIORITY
    options = {"require_full_window": False, "notify_audit": False, **options}
    return build_monitor(name, query, message, tags=sorted(tags), priority=priority, options=options)
