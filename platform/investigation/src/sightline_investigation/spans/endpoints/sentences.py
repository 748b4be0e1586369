"""Says in words where an endpoint's time goes. Names are between backticks."""

from collections import Counter
from collections.abc import Iterator, Sequence

from sightline_core.quantities import join_names
from sightline_investigation.output.phrases import format_value
from sightline_investigation.spans.endpoints.model import Contrast, Part, PartTime, Repeat, Version

_MIN_FACTOR = 1.5
"""A smaller rise is usual between two groups of requests."""
_MIN_RISE_MS = 1
_MIN_CALLS = 1.5
"""From this mean on, the calls of a part are worth a mention."""
_MAX_NAME_LENGTH = 60
_KINDS = {"query": "queries", "cache": "commands of caches", "call": "calls", "template": "templates"}


def name_part(part: Part) -> str:
    """Return words that follow "the time is", such as "one query on `orders`"."""
    name = _quote(part.name or "")
    match part.kind:
        case "query" if part.table:
            return f"one {'query' if part.is_read else 'statement'} on {_quote(part.table)}"
        case "query" | "cache":
            return f"{name} on {part.callee_title}"
        case "call" | "message":
            return f"the {part.kind} {name}" + (f" to {part.callee_title}" if part.callee else "")
        case "connection":
            return f"connecting to {part.callee_title}"
        case "template":
            return f"rendering the template {name}"
        case "own":
            return "the service's own code" + (f" in {name}" if part.name else "")


def describe_largest(first: PartTime) -> str:
    """Return a clause on the part that takes the most time."""
    clause = f"{_format_share(first.share)} of the time is {name_part(first.part)}"
    if first.calls is None:
        return f"{clause}, or waiting that no span shows"
    if first.calls >= _MIN_CALLS:
        return f"{clause}, {_format_calls(first.calls)}{_describe_origins(first.repeat)}"
    return f"{clause}, {format_value(first.mean_ms, 'ms')} a request"


def summarize(
    parts: Sequence[PartTime],
    versions: tuple[Version | None, Version],
    release: Contrast | None,
    slowest: Contrast | None,
) -> Iterator[str]:
    """Yield a sentence on the largest part, and one on each other thing that stands out.

    `versions` are those that `release` compares.
    """
    baseline, version = versions
    first = parts[0]
    history = None
    if release and baseline and baseline.first_seen < version.first_seen:
        history = _describe_history(first.part, release, baseline, version)
    yield "; ".join(filter(None, [describe_largest(first), history])) + "."
    yield from _describe_small_parts(parts)
    repeated = next(((row, row.repeat) for row in parts if row.repeat), None)
    if repeated and repeated[0] is not first:
        row, repeat = repeated
        times = f"up to {repeat.times} times a request{_describe_origins(repeat)}"
        yield f"{_format_share(row.share)} is {name_part(row.part)}, {times}."
    if release and baseline and _has_risen(release.before_ms, release.after_ms):
        yield f"With {_name_version(version)}, requests {_describe_rise(release, f'with {_name_version(baseline)}')}."
    if slowest and _has_risen(slowest.before_ms, slowest.after_ms):
        yield f"The slowest requests {_describe_rise(slowest, 'for usual ones')}."


def _describe_history(part: Part, release: Contrast, baseline: Version, version: Version) -> str | None:
    row = next(row for row in release.parts if row.part == part)
    # A statement that has only gained a column is a new part too, but takes the time of the old one.
    replaces_another = row.after_ms - row.before_ms > 2 * (release.after_ms - release.before_ms)
    if replaces_another or not _has_risen(row.before_ms, row.after_ms):
        return None
    if row.before_calls == 0:
        return f"it came with {_name_version(version)}"
    if row.before_calls and (row.after_calls or 0) >= _MIN_FACTOR * row.before_calls:
        return f"with {_name_version(baseline)} it was {_format_calls(row.before_calls)}"
    return f"with {_name_version(baseline)} it was {format_value(row.before_ms, 'ms')}"


def _describe_small_parts(parts: Sequence[PartTime]) -> Iterator[str]:
    """Yield a sentence if the many parts of one kind take much more time together than the largest part."""
    shares: dict[str, float] = dict.fromkeys(_KINDS, 0)
    for row in parts:
        if row.part.kind in shares:
            shares[row.part.kind] += row.share
    kind = max(shares, key=shares.__getitem__)
    if shares[kind] > _MIN_FACTOR * parts[0].share:
        count = Counter[str](row.part.kind for row in parts)[kind]
        yield f"{count} different {_KINDS[kind]} take {_format_share(shares[kind])} together."


def _describe_rise(compared: Contrast, others: str) -> str:
    largest = compared.parts[0]
    share = min((largest.after_ms - largest.before_ms) / (compared.after_ms - compared.before_ms), 1)
    times = f"take {format_value(compared.after_ms, 'ms')}, against {format_value(compared.before_ms, 'ms')} {others}"
    return f"{times}; {_format_share(share)} of the difference is {name_part(largest.part)}"


def _has_risen(before_ms: float, after_ms: float) -> bool:
    return after_ms >= max(_MIN_FACTOR * before_ms, before_ms + _MIN_RISE_MS)


def _describe_origins(repeat: Repeat | None) -> str:
    if repeat is None or not repeat.origins:
        return ""
    return f", in {join_names([_quote(origin) for origin in repeat.origins])}"


def _name_version(version: Version) -> str:
    return f"version {version.name}" if version.name else "no version"


def _format_calls(calls: float) -> str:
    number = f"{calls:.0f}" if calls >= 10 else f"{calls:.2g}"
    return "once a request" if number == "1" else f"{number} times a request"


def _format_share(share: float) -> str:
    return f"{100 * share:.0f} %"


def _quote(name: str) -> str:
    text = name.replace("`", "")
    if len(text) > _MAX_NAME_LENGTH:
        text = f"{text[:_MAX_NAME_LENGTH]}…"
    return f"`{text}`"
