"""The figures and phrases that both outputs use. They have no text from telemetry."""

from datetime import UTC, datetime
from typing import TYPE_CHECKING, Literal

from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_investigation.model import Cause, Episode, Impact, Report, Requests, Symptom, TagValue, Unit, Window

VERDICTS = {
    "unchanged": "Nothing to explain: failures and latency did not rise much",
    "unknown": "No answer: the data shows no cause, nor that all is well",
}
HEADLINES = {"likely": "Likely cause", "possible": "Possible cause"}
_MEASURES = {"errors": "failures", "latency": "time"}
_KINDS = {"errors": "failures", "refusals": "statuses 4xx", "latency": "slowness", "silence": "no requests"}
_MIN_RISES = {"refused": 0.1, "abandoned": 0.01}
"""Of all requests. Scanners and expired sessions bring smaller rises of 4xx."""
_SCALES: dict[Unit, tuple[tuple[float, str], ...]] = {
    "ratio": ((0.01, " %"),),
    "ms": ((1000, " s"), (1, " ms")),
    "per_second": ((1, "/s"),),
    "per_request": ((1, " per request"),),
    "cores": ((1, " cores"),),
    "bytes": ((2**30, " GiB"), (2**20, " MiB"), (2**10, " KiB")),
}


def format_value(value: float, unit: Unit) -> str:
    """Return a value with about three digits, and its unit."""
    scale, name = next((pair for pair in _SCALES[unit] if abs(value) >= pair[0]), _SCALES[unit][-1])
    number = value / scale
    return f"{number:,.0f}{name}" if abs(number) >= 100 else f"{number:.{3 if abs(number) >= 1 else 2}g}{name}"


def format_change(before: float | None, after: float, unit: Unit) -> str:
    """Return `10 ms → 300 ms`; without a baseline, only the second."""
    return " → ".join(format_value(value, unit) for value in (before, after) if value is not None)


def format_time(at: int, *, beside: int | None = None) -> str:
    """Return a time in UTC, without its date if that is the date of `beside`."""
    same_day = beside is not None and at // 86_400_000 == beside // 86_400_000
    return datetime.fromtimestamp(at // 1000, UTC).strftime("%H:%M:%S" if same_day else "%Y-%m-%d %H:%M:%S")


def describe_times(report: Report) -> str:
    """Return the window and its baseline."""

    def describe(window: Window, beside: int | None = None) -> str:
        return f"{format_time(window.start, beside=beside)} to {format_time(window.end, beside=window.start)}"

    baseline = f"baseline {describe(report.baseline, report.window.start)}" if report.baseline else "no baseline"
    if report.baseline and (count := sum(part.end < report.baseline.end for part in report.left_out)):
        baseline += f" without {count_of(count, 'unhealthy period')}"
    return f"{describe(report.window)} UTC, {baseline}"


def describe_episode(episode: Episode) -> str:
    """Return its symptoms, such as `failures, slowness`."""
    return ", ".join(text for kind, text in _KINDS.items() if kind in episode.kinds)


def describe_episodes(report: Report) -> list[str]:
    """Return the time and the symptoms of each episode, the newest first; nothing if it has only the window's."""
    if len(report.episodes) <= 1 and not report.left_out:
        return []
    lines = []
    for episode in reversed(report.episodes):
        start, end = (format_time(at, beside=report.window.end) for at in (episode.start, episode.end))
        time = f"{start} to {end}" if episode.has_ended else f"since {start}"
        lines.append(f"{time} UTC: {describe_episode(episode)}")
    return lines


def describe_impact(impact: Impact) -> str:
    """Return the failed share, mean latency and rate of the requests, before and after."""
    before, after = impact.before, impact.after
    rate = format_change(before.per_second if before else None, after.per_second, "per_second")
    if not after.count:
        return f"no requests ({rate})"
    parts = [f"failed {format_change(_share_failed(before), after.errors / after.count, 'ratio')}"]
    if refused := describe_rise(impact, "refused", " → "):
        parts.append(f"4xx {refused}")
    if abandoned := describe_rise(impact, "abandoned", " → "):
        parts.append(f"given up {abandoned}")
    if after.latency_ms is not None:
        parts.append(f"mean {format_change(before.latency_ms if before else None, after.latency_ms, 'ms')}")
    return ", ".join([*parts, rate])


def describe_rise(impact: Impact, outcome: Literal["refused", "abandoned"], separator: str = " to ") -> str:
    """Return `0 % to 55 %` if the share of an outcome has at least doubled, and is worth a mention; else nothing."""
    before, after = impact.before, impact.after
    if before is None or not before.count or not after.count:
        return ""
    usual = getattr(before, outcome) / before.count
    share = getattr(after, outcome) / after.count
    if share < max(2 * usual, usual + _MIN_RISES[outcome]):
        return ""
    return separator.join(format_value(value, "ratio") for value in (usual, share))


def describe_shares(tag: TagValue) -> str:
    """Return how many of the bad and of the other requests have a tag's value."""
    return f"{format_value(tag.bad, 'ratio')} of bad requests, {format_value(tag.others, 'ratio')} of others"


def describe_symptom(symptom: Symptom) -> str:
    """Return the figures of a symptom, and how much of its rise has no cause."""
    about = "about " if symptom.estimated and symptom.unexplained < 1 else ""
    figures = format_change(symptom.before, symptom.after, symptom.unit)
    return f"{figures}, {about}{symptom.unexplained * 100:.0f} % unexplained"


def describe_confidence(cause: Cause, report: Report) -> str:
    """Return how sure a cause is, and how much of the symptom it explains."""
    if cause.began_earlier:
        return f"{cause.confidence}; the cause of an earlier episode, which goes on"
    if cause.share is None or cause.measure is None:
        return f"{cause.confidence}; ranked by the strength of its changes, without a share"
    about = "about " if any(s.estimated for s in report.symptoms if s.measure == cause.measure) else ""
    return f"{cause.confidence}; explains {about}{cause.share * 100:.0f} % of the additional {_MEASURES[cause.measure]}"


def _share_failed(requests: Requests | None) -> float | None:
    return requests.errors / requests.count if requests and requests.count else None
