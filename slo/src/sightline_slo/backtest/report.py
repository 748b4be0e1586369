"""The output of a backtest: a table, JSON, and the differences between two versions of the specs."""

from collections.abc import Iterator, Sequence
from statistics import median
from typing import TYPE_CHECKING, Any

from sightline_core.outputs.log import visible
from sightline_core.outputs.tables import format_table
from sightline_core.outputs.times import abbreviate_elapsed, format_time
from sightline_slo.model import Severity

if TYPE_CHECKING:
    from sightline_slo.backtest.replay import Episode, Replay


def as_data(replay: Replay) -> dict[str, Any]:
    """Return a replay for JSON output; durations are in seconds, other times in Unix time."""
    first = replay.first_page
    return {
        "key": replay.slo.key,
        "backend": str(replay.backend),
        "start": replay.start,
        "end": replay.end,
        "bad": replay.bad,
        "total": replay.total,
        "pages": len(replay.of(Severity.PAGE)),
        "tickets": len(replay.of(Severity.TICKET)),
        "budget_spent": replay.budget_spent,
        "budget_at_first_page": first.budget_spent if first else None,
        "precision": replay.precision,
        "recall": replay.recall,
        "episodes": [
            {
                "severity": str(episode.severity),
                "start": episode.start,
                "end": episode.end,
                "windows": list(episode.windows),
                "budget_spent": episode.budget_spent,
            }
            for episode in replay.episodes
        ],
        "incidents": [
            {
                "name": detection.incident.name,
                "start": detection.incident.start,
                "end": detection.incident.end,
                "detected_s": detection.detected_s,
                "reset_s": detection.reset_s,
                "ticketed_s": detection.ticketed_s,
            }
            for detection in replay.detections
        ],
    }


def table(replays: Sequence[Replay]) -> str:
    """Return a table with one line for each SLO."""
    rows: list[tuple[str, ...]] = [
        ("SLO", "pages", "tickets", "detection", "reset", "budget used at 1st page", "max. used", "precision", "recall")
    ]
    rows += [_row(replay) for replay in replays]
    return "\n".join(format_table(rows, right=range(1, len(rows[0])))) + "\n"


def _row(replay: Replay) -> tuple[str, ...]:
    detected = [detection.detected_s for detection in replay.detections if detection.detected_s is not None]
    resets = [detection.reset_s for detection in replay.detections if detection.reset_s is not None]
    first = replay.first_page
    return (
        f"{visible(replay.slo.key)} ({replay.backend})",
        str(len(replay.of(Severity.PAGE))),
        str(len(replay.of(Severity.TICKET))),
        abbreviate_elapsed(median(detected)) if detected else "-",
        abbreviate_elapsed(median(resets)) if resets else "-",
        _percent(first.budget_spent if first else None),
        _percent(replay.budget_spent),
        _percent(replay.precision),
        _percent(replay.recall),
    )


def _percent(share: float | None) -> str:
    return "-" if share is None else f"{100 * share:.3g} %"


def episodes(replay: Replay) -> Iterator[str]:
    """Yield a line for each page and ticket."""
    for episode in replay.episodes:
        yield f"  {_format_episode(episode)}"


def _format_episode(episode: Episode) -> str:
    start = format_time(episode.start)
    length = "until after the end" if episode.end is None else f"for {abbreviate_elapsed(episode.end - episode.start)}"
    used = f"{_percent(episode.budget_spent)} of the budget used at the start"
    return f"{episode.severity:<6} {start} {length} ({', '.join(episode.windows)}), {used}"


def difference(before: Sequence[Replay], after: Sequence[Replay]) -> list[dict[str, Any]]:
    """Return the SLOs whose results differ between two versions of the specs, on the same history."""
    old = {(replay.slo.key, replay.backend): _summary(replay) for replay in before}
    new = {(replay.slo.key, replay.backend): _summary(replay) for replay in after}
    return [
        {"key": key, "backend": str(backend), "before": old.get((key, backend)), "after": new.get((key, backend))}
        for key, backend in dict.fromkeys((*old, *new))
        if old.get((key, backend)) != new.get((key, backend))
    ]


def _summary(replay: Replay) -> dict[str, Any]:
    data = as_data(replay)
    detected = [detection.detected_s for detection in replay.detections if detection.detected_s is not None]
    firing = sum((episode.end or replay.end) - episode.start for episode in replay.episodes)
    names = ("pages", "tickets", "budget_at_first_page", "precision", "recall")
    return {
        **{name: data[name] for name in names},
        "detection_s": median(detected) if detected else None,
        "firing_s": firing,
    }


def difference_lines(changes: Sequence[dict[str, Any]], against: str) -> Iterator[str]:
    """Yield the output of `difference` as text: `+` for new SLOs, `-` for removed and `~` for changed ones."""
    if not changes:
        yield f"Same pages and tickets as {against}."
    for change in changes:
        before, after = change["before"], change["after"]
        sign = "+" if before is None else "-" if after is None else "~"
        yield f"{sign} {change['key']} ({change['backend']})"
        for name in before or after or {}:
            old, new = (None if summary is None else summary[name] for summary in (before, after))
            if old != new:
                yield f"    {name.replace('_', ' ')}: {_format_value(old)} -> {_format_value(new)}"


def _format_value(value: Any) -> str:
    return "-" if value is None else f"{value:.4g}" if isinstance(value, float) else str(value)
