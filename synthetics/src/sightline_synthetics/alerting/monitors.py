"""The monitors of a check.

A window of time cannot say "the last three runs", so the runners count and send the outcome as gauges. Only silence is
measured in time, because a dead runner cannot report it.
"""

import math
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from sightline_core.outputs import shell
from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitors import build_monitor
from sightline_datadog.names import normalize_tag
from sightline_datadog.search_requests import escape_value
from sightline_slo.windows import notation
from sightline_synthetics.alerting.policy import HANDLE, Policy, escape_text, escape_url
from sightline_synthetics.run_metrics import BLIND_AFTER, FAILURES, OUT_OF, find_max_silence
from sightline_telemetry import signals

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Check

# `max` alerts with the first point. The window only delays the recovery, and bridges points that arrive late.
GAUGE_WINDOW_S = 120
_GAUGE_WINDOW = f"max(last_{notation.format_datadog_window(GAUGE_WINDOW_S)})"
_MIN_SILENCE_S = 120
_FLAKY_RUNS, _FLAKY_OUT_OF = 5, 30
_MAX_WINDOW_S = 7 * 86_400
_LINK_MARGIN_S = 900  # longer than a page can be delayed


def build_monitors(check: Check, policy: Policy) -> Iterator[Document]:
    """Yield the monitors of a check: for the target, runs without an answer, each location's silence, flaky runs."""
    locations = policy.list_locations(check)
    bodies = {"failing": _watch_target(check, policy, locations), "blind": _watch_answers(check, policy, locations)}
    for location in locations or [""]:
        bodies[f"silent.{location}".rstrip(".")] = _watch_silence(check, policy, location)
    if is_retried(check):
        bodies["flaky"] = _watch_retries(check, policy, locations)
    for key, body in bodies.items():
        # Names have no dots, so the keys of two checks never collide.
        yield Document(Kind.MONITOR, f"journey.{check.name}.{key}", body, check.span)


def _watch_target(check: Check, policy: Policy, locations: Sequence[str]) -> dict[str, Any]:
    needed = policy.count_needed(locations)
    series = f"sum:{signals.JOURNEY_FAILING.name}{{{policy.write_scope([check], locations)}}}"
    where = f" at {needed} or more of the locations {', '.join(locations)}" if len(locations) > 1 else ""
    name = f"{check.name} is failing in {policy.env}"
    query = f"{_GAUGE_WINDOW}:{series} >= {needed}"
    message = describe_failure(check, policy, where, f"{check.name} is no longer failing{where}.")
    return build_monitor(name, query, message, **_describe(check, policy, "failing"))


def describe_failure(check: Check, policy: Policy, where: str, recovery: str) -> str:
    """Return the message for a check that is failing: what users suffer, and what to do."""
    summary = escape_text(check.summary).rstrip(".")
    impact = (
        f'For users, this probably does not work: "{summary}".' if summary else "Users probably meet the same fault."
    )
    return _write_message(
        check,
        policy,
        f"{check.name} failed in {FAILURES} of its last {OUT_OF} runs{where}. {impact} "
        "Faults of the runner and errors in the script are not counted.",
        f"{point_to_cause(policy)}\n"
        f"The failed runs, with step, error and trace: {link_runs([check], policy, 'cause:failed')}",
        recovery,
    )


def point_to_cause(policy: Policy) -> str:
    """Return the line with the command that looks for the cause."""
    return f"To find the cause, run: `{shell.command('sightline', 'investigate', '--env', policy.env)}`"


def _watch_answers(check: Check, policy: Policy, locations: Sequence[str]) -> dict[str, Any]:
    series = f"max:{signals.JOURNEY_BLIND.name}{{{policy.write_scope([check], locations)}}} by {{location}}"
    name = f"Monitoring is blind: {check.name} has no answer in {policy.env}"
    query = f"{_GAUGE_WINDOW}:{series} >= 1"
    message = _write_message(
        check,
        policy,
        f"The last {BLIND_AFTER} runs of {check.name} at {{{{location.name}}}} ended with `runner_fault` or "
        "`script_error`. This says nothing about the target, but an outage would not be seen from there.",
        f"The runs, with their errors: {link_runs([check], policy, 'status:warn')}",
        f"{check.name} has answers again at {{{{location.name}}}}.",
    )
    return build_monitor(name, query, message, **_describe(check, policy, "blind", new_group_delay=0))


def is_retried(check: Check) -> bool:
    """Whether a check can have a second try, and so flaky runs."""
    return check.kind != "heartbeat" and getattr(check, "retry", True)


def find_flaky_limit(check: Check) -> tuple[int, int]:
    """Return a window in seconds, and the number of flaky runs in it that alerts."""
    # A count, since a ratio would alert on the first run after a pause. With one bad server of two, 1 in 4 is flaky.
    window_s = min(math.ceil(_FLAKY_OUT_OF * check.every_s / 60) * 60, _MAX_WINDOW_S)
    return window_s, max(2, round(window_s / check.every_s * _FLAKY_RUNS / _FLAKY_OUT_OF))


def format_silence(check: Check) -> str:
    """Return the window, such as `5m`, after which a check without results is missed."""
    return notation.format_datadog_window(math.ceil(max(find_max_silence(check), _MIN_SILENCE_S) / 60) * 60)


def sum_signs_of_life(scope: str, *counters: signals.Instrument) -> str:
    """Return the sum of these counters, and of the slots that wait for their turn or for the end of maintenance."""
    counts = [(counter, scope) for counter in (*counters, signals.JOURNEY_QUEUED)]
    counts.append((signals.JOURNEY_SKIPPED, f"{scope} AND state:maintenance"))
    # Without `default_zero`, a runner that has never started would never be missed.
    return " + ".join(f"default_zero(sum:{metric.name}{{{where}}}.as_count())" for metric, where in counts)


def _watch_retries(check: Check, policy: Policy, locations: Sequence[str]) -> dict[str, Any]:
    window_s, needed = find_flaky_limit(check)
    series = f"sum:{signals.JOURNEY_FLAKY.name}{{{policy.write_scope([check], locations)}}} by {{location}}.as_count()"
    name = f"{check.name} often needs a second try in {policy.env}"
    query = f"sum(last_{notation.format_datadog_window(window_s)}):{series} >= {needed}"
    message = _write_message(
        check,
        policy,
        f"{needed} or more of the last {window_s // check.every_s} runs of {check.name} at {{{{location.name}}}} "
        "passed only in their second try. Some users may get errors, as with one bad server of several.",
        f"The runs, with the errors of their first tries: {link_runs([check], policy, 'cause:flaky')}",
        f"{check.name} passes in its first try again at {{{{location.name}}}}.",
    )
    return build_monitor(
        name, query, message, **_describe(check, policy, "flaky", new_group_delay=0, on_missing_data="default")
    )


def _watch_silence(check: Check, policy: Policy, location: str) -> dict[str, Any]:
    scope = policy.write_scope([check], [location] if location else [])
    total = sum_signs_of_life(scope, signals.JOURNEY_RUNS, signals.JOURNEY_UNANSWERED)
    window = format_silence(check)
    place = f" from {location}" if location else ""
    name = f"Monitoring is blind: {check.name} has no results{place} in {policy.env}"
    query = f"sum(last_{window}):{total} < 1"
    message = _write_message(
        check,
        policy,
        f"No result of {check.name} has arrived{place} for {window}. The runner is down or stuck, cannot "
        "load the file, or cannot reach the intake. This says nothing about the target.",
        "Look at the output of `sightline journeys serve`, and run `sightline journeys spool` on its host.",
        f"Results of {check.name} arrive again{place}.",
    )
    return build_monitor(name, query, message, **_describe(check, policy, "blind"))


def link_runs(checks: Sequence[Check], policy: Policy, term: str) -> str:
    """Return links to the runs that match a term: to those around the alert, and to the latest ones.

    They are relative, because the documents are the same for every site. Several checks are not named, since their
    names would outgrow a message.
    """
    tags = [f"env:{policy.env}", *(f"journey:{check.name}" for check in checks if len(checks) == 1)]
    pairs = (normalize_tag(tag).partition(":") for tag in tags)
    search = " ".join(["service:journeys", *(f"{key}:{escape_value(value)}" for key, _, value in pairs), term])
    address = f"/logs?query={quote(search, safe='')}"
    before_ms = round(BLIND_AFTER * max(check.every_s for check in checks) + _LINK_MARGIN_S) * 1000
    start = f'{{{{eval "last_triggered_at_epoch-{before_ms}"}}}}'
    end = f'{{{{eval "last_triggered_at_epoch+{_LINK_MARGIN_S * 1000}"}}}}'
    return f"[around the alert]({address}&from_ts={start}&to_ts={end}&live=false), or [the latest]({address})."


def _write_message(check: Check, policy: Policy, alert: str, where_to_look: str, recovery: str) -> str:
    lines = ["{{#is_alert}}", alert, where_to_look, "{{/is_alert}}"]
    lines.append(f"{{{{#is_recovery}}}}{recovery}{{{{/is_recovery}}}}")
    facts = {
        "checks": escape_text(check.summary),
        "owner": check.owner[1:] if HANDLE.fullmatch(check.owner) else escape_text(check.owner),
        "runbook": escape_url(check.runbook),
    }
    lines += [f"{name}: {value}" for name, value in facts.items() if value]
    return "\n".join(filter(None, (*lines, " ".join(policy.list_handles(check)))))


def list_own_tags(check: Check) -> set[str]:
    """Return the tags that a check's author has chosen, with that of its owner."""
    tags = set(check.tags)
    if check.owner:
        tags.add(normalize_tag(f"owner:{check.owner.removeprefix('@')}"))
    return tags


def _describe(check: Check, policy: Policy, alert: str, **options: object) -> dict[str, Any]:
    tags = {"service:journeys", f"env:{policy.env}", f"journey:{check.name}", f"alert:{alert}", "severity:page"}
    return {
        "tags": sorted(tags | list_own_tags(check)),
        "priority": 1 if alert == "failing" else 2,
        "options": {"require_full_window": False, "include_tags": True, "notify_audit": False, **options},
    }
