"""Derives test series for PromQL queries: labels that a selector matches, and labels that it does not match."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import promql_parser

from sightline_slo.model import Events, Query, Sli
from sightline_slo.promql.labels import read_operator
from sightline_slo.promql.tree import fill_window, parse_normalized
from sightline_slo.telemetry.otel import format_selector

_ATOMS = re.compile(r"\\d|\\w|\\(.)|\[(.)[^\]]*\]|\.|\(|\)|[^.\\\[()]")
_OTHER = ("other", "200", "none", "")
"""Values that selectors of bad events rarely match."""


class NoSeriesError(Exception):
    """No test series can be derived for an SLI; the message says why."""


@dataclass(frozen=True, slots=True)
class Selector:
    """A PromQL selector: a metric and its matchers as (operator, label, value)."""

    metric: str
    matchers: tuple[tuple[str, str, str], ...]

    def matches(self, labels: dict[str, str]) -> bool:
        """Return whether it selects a series with these labels."""
        return all(_matches(operator, labels.get(name, ""), value) for operator, name, value in self.matchers)


@dataclass(frozen=True, slots=True)
class SeriesPair:
    """The two test series of an SLI, in PromQL notation.

    Args:
        part: the series that the query of bad (or good) events selects.
        rest: the series of all events or, if `split`, of all other events.
        split: whether the total is the sum of both series.
        of_good: whether `part` counts good events.
    """

    part: str
    rest: str
    split: bool
    of_good: bool


def derive_series(sli: Sli) -> SeriesPair:
    """Derive test series from the queries of an SLI.

    Raises:
        NoSeriesError: the SLI does not count events, or its queries are too complex.
    """
    if not isinstance(sli, Events):
        raise NoSeriesError("only SLIs with `events` can be exported")
    if "histogram_count(" in sli.total.text:
        raise NoSeriesError("native histograms cannot be exported")
    total = _parse_selector(sli.total)
    query = sli.bad if sli.bad is not None else sli.good
    assert query is not None  # noqa: S101 - `Events` has one of the two
    part = _parse_selector(query)
    same_metric = part.metric == total.metric
    inside = _derive_labels((*total.matchers, *part.matchers) if same_metric else part.matchers)
    if not part.matches(inside) or (same_metric and not total.matches(inside)):
        raise NoSeriesError(f"cannot derive labels that `{query.text}` selects")
    of_good = sli.bad is None
    if not same_metric:
        rest = _format(total.metric, _derive_labels(total.matchers))
        return SeriesPair(_format(part.metric, inside), rest, split=False, of_good=of_good)
    others = (labels for labels in _variations(inside, part) if total.matches(labels) and not part.matches(labels))
    outside = next(others, None)
    if outside is None:
        raise NoSeriesError("cannot derive labels that only the total query selects")
    return SeriesPair(_format(part.metric, inside), _format(total.metric, outside), split=True, of_good=of_good)


def _parse_selector(query: Query) -> Selector:
    selectors: list[promql_parser.VectorSelector] = []

    def visit(node: promql_parser.Expr) -> None:
        if isinstance(node, promql_parser.VectorSelector):
            selectors.append(node)

    parsed = parse_normalized(fill_window(query.text))
    if parsed is None:
        raise NoSeriesError(f"`{query.text.strip()}` is not PromQL")
    promql_parser.walk(parsed, visit)
    if len(selectors) != 1:
        raise NoSeriesError(
            f"`{query.text.strip()}` has {len(selectors)} metrics; only queries with one can be exported"
        )
    matchers = [(read_operator(matcher), matcher.name, matcher.value) for matcher in selectors[0].matchers.matchers]
    # A quoted name, such as one with dots, is among the matchers.
    quoted = next((value for operator, name, value in matchers if (operator, name) == ("=", "__name__")), None)
    metric = selectors[0].name or quoted
    if metric is None:
        raise NoSeriesError(f"`{query.text.strip()}` has no metric name")
    return Selector(metric, tuple(matcher for matcher in matchers if matcher != ("=", "__name__", metric)))


def _derive_labels(matchers: Sequence[tuple[str, str, str]]) -> dict[str, str]:
    """Return labels that match, if possible; the caller has to check."""
    labels: dict[str, str] = {}
    # Equality first: it leaves no choice of a value, unlike the other operators.
    for operator, name, value in sorted(matchers, key=lambda matcher: ("=", "=~", "!=", "!~").index(matcher[0])):
        if operator == "=":
            labels.setdefault(name, value)
        elif operator == "=~":
            labels.setdefault(name, _example(value))
        elif not _matches(operator, labels.get(name, ""), value):
            labels[name] = next((other for other in _OTHER if _matches(operator, other, value)), "")
    return {name: value for name, value in labels.items() if value}


def _variations(labels: dict[str, str], selector: Selector) -> Iterator[dict[str, str]]:
    """Yield the labels with another value for one of the selector's labels."""
    for _, name, value in selector.matchers:
        for other in (*_OTHER, value):
            changed = {**labels, name: other}
            yield {key: text for key, text in changed.items() if text}


def _example(pattern: str) -> str:
    """Return a text that a pattern matches; this works for the simple patterns that are usual in matchers."""
    for alternative in (*pattern.split("|"), pattern):
        atoms = re.sub(r"(?<!\\)[*+?]", "", alternative)
        text = "".join(_atom(match) for match in _ATOMS.finditer(atoms))
        for candidate in (text, text + "0"):
            if re.fullmatch(pattern, candidate):
                return candidate
    raise NoSeriesError(f"cannot derive a value that matches `{pattern}`")


def _atom(match: re.Match[str]) -> str:
    text = match[0]
    if text in {".", r"\d", r"\w"}:
        return "0"
    if text in {"(", ")"}:
        return ""
    return match[1] or match[2] or text


def _matches(operator: str, value: str, operand: str) -> bool:
    match operator:
        case "=":
            return value == operand
        case "!=":
            return value != operand
        case "=~":
            return re.fullmatch(operand, value) is not None
        case _:
            return re.fullmatch(operand, value) is None


def _format(metric: str, labels: dict[str, str]) -> str:
    return format_selector(metric, [(name, "=", value) for name, value in sorted(labels.items())])
