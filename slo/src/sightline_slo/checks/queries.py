"""Checks that compare the queries of an SLI with each other and with the groups of the SLO."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from itertools import product
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_slo.model import Backend, Events, Slo
from sightline_slo.promql.labels import find_selectors
from sightline_slo.promql.tree import fill_window, parse_normalized, parse_query, result_labels

if TYPE_CHECKING:
    from sightline_datadog.query import tree

_BRACES = re.compile(r"\{((?:[^{}\"]|\"(?:[^\"\\]|\\.)*\")*)\}")
_PART = re.compile(r"(?:[^,\"]|\"(?:[^\"\\]|\\.)*\")+")
_SPACE = re.compile(r"(\"(?:[^\"\\]|\\.)*\")|\s+")

_MATCHER = re.compile(r"""\b\w+\s*(?:[=!]~|!?=)\s*(?:"[^"]*"|'[^']*'|`[^`]*`)""")
_SIMPLE_REGEX = re.compile(r"(?:[\w/:|-]|\.\*?)+")


@rule(
    "SLO039",
    "two equal queries",
    "Both queries of the SLI count the same events, so either all events are bad or none is.",
    fix="Select only the bad events with `error_query`, or only the good ones with `good_query`.",
)
def check_queries_differ(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Compare the queries regardless of spaces and of the order of their filters."""
    for sli in slo.sli.values():
        counted = (sli.bad or sli.good) if isinstance(sli, Events) else None
        if counted is None or not isinstance(sli, Events) or _normalize(counted.text) != _normalize(sli.total.text):
            continue
        kind, always = ("error", "everything fails") if sli.bad else ("good", "nothing ever fails, and no alert fires")
        what = f"the {kind} query is the same as the total query"
        yield Finding(what, counted.span, always, f"select only {'bad' if sli.bad else 'good'} events")


def _normalize(query: str) -> str:
    bare = _SPACE.sub(lambda match: match[1] or "", query)
    return _BRACES.sub(lambda match: f"{{{','.join(sorted(_PART.findall(match[1])))}}}", bare)


@rule(
    "SLO046",
    "PromQL without the labels of `by`",
    "The SLO is measured for each value of the labels in `by`, but a query adds these values up. All of them get one "
    "error budget, in which the failures of a small one can be hidden.",
    fix="Aggregate by the labels of `by`: `sum by (service) (…)`.",
    severity=Severity.WARNING,
)
def check_promql_groups(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Report queries whose result has no labels. Others may have those of `by` under other names, such as `job`."""
    sli = slo.promql_sli
    for query in sli.queries if sli and slo.by else ():
        if result_labels(parse_query(query.text)) == frozenset():
            names = " and ".join(f"`{name}`" for name in slo.by)
            yield Finding(
                f"the SLO is measured by {names}, but the query is not",
                query.span,
                help=f"aggregate with `sum by ({', '.join(slo.by)}) (…)`",
            )
            return


@dataclass(frozen=True, slots=True)
class _Condition:
    """A tag or label has one of the values, or none of them. `*` in a value stands for any text."""

    key: str
    values: tuple[str, ...]
    negated: bool

    def __str__(self) -> str:
        return f"`{'!' if self.negated else ''}{self.key}:{'|'.join(self.values)}`"


@rule(
    "SLO047",
    "filters that exclude each other",
    "The bad or good events are selected by a tag or label that the total excludes, such as another environment. They "
    "are not a part of the total, so the ratio says nothing about it.",
    fix="Use the filters of the total in both queries, and add those for bad or good events to one.",
    severity=Severity.WARNING,
)
def check_filters_overlap(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Report counted events that each selector of the total excludes."""
    for backend, sli in slo.sli.items():
        if not isinstance(sli, Events) or (counted := sli.bad or sli.good) is None:
            continue
        is_promql = backend is Backend.PROMETHEUS
        if is_promql and slo.metricsql:
            continue
        # The usual case, for which thousands of queries need not be parsed with their values.
        if is_promql and set(_MATCHER.findall(sli.total.text)) <= set(_MATCHER.findall(counted.text)):
            continue
        parts, totals = map(_read_promql if is_promql else _read_datadog, (counted.text, sli.total.text))
        conflicts = [[_find_conflict(part, total) for total in totals] for part in parts]
        excluded = [row[0] for row in conflicts if row and all(row)]
        # In PromQL, a further selector may be a condition instead of events: `… and on() up{job="other"}`.
        if excluded and not (is_promql and len(excluded) < len(parts)):
            message = f"the filters of the {'error' if sli.bad else 'good'} and the total query exclude each other"
            yield Finding(f"{message}: {excluded[0]}", counted.span, help="count a part of the total's events")


def _find_conflict(part: list[_Condition], total: list[_Condition]) -> str:
    return next((f"{left} and {right}" for left, right in product(part, total) if _excludes(left, right)), "")


def _excludes(left: _Condition, right: _Condition) -> bool:
    from sightline_datadog.evaluate.tag_filters import fits

    if left.key != right.key or (left.negated and right.negated):
        return False
    if left.negated or right.negated:
        denied, wanted = (left, right) if left.negated else (right, left)
        return all(any(fits(pattern, value) for pattern in denied.values) for value in wanted.values)
    for pair in product(left.values, right.values):
        # Two patterns are only compared by their beginnings.
        wild = all("*" in value for value in pair)
        one, other = (f"{value.partition('*')[0]}*" if wild else value for value in pair)
        if fits(one, other) or fits(other, one):
            return False
    return True


def _read_promql(text: str) -> list[list[_Condition]]:
    """Return the conditions of each selector, without regular expressions other than `a|5..|b.*`."""
    selectors = []
    for selector in find_selectors(parse_normalized(fill_window(text))):
        conditions = []
        for matcher in selector.matchers.matchers:
            operator, values = str(matcher.op), [matcher.value]
            if operator.endswith("Re"):
                pattern = matcher.value.removeprefix("(").removesuffix(")")
                values = re.sub(r"[.*]+", "*", pattern).split("|") if _SIMPLE_REGEX.fullmatch(pattern) else []
            # Buckets are cumulative, so that those with different bounds overlap.
            if values and matcher.name not in {"le", "__name__"}:
                conditions.append(_Condition(matcher.name, tuple(values), "Not" in operator))
        selectors.append(conditions)
    return selectors


def _read_datadog(text: str) -> list[list[_Condition]]:
    # Imported here because specs without Datadog queries do not need the parser.
    from sightline_datadog.query import parse_metric_query, tree

    expression, _ = parse_metric_query(text)
    return [_read_filter(part.where) for part in tree.queries(expression)] if expression is not None else []


def _read_filter(node: tree.Filter) -> list[_Condition]:
    """Return conditions that all selected series meet."""
    from sightline_datadog.query import tree

    if isinstance(node, tree.All):
        conditions = [condition for part in node.parts for condition in _read_filter(part)]
        # A series can have several values of a tag. `upper_bound` is the Agent's name for `le`.
        keys = [condition.key for condition in conditions if not condition.negated]
        return [
            condition for condition in conditions if keys.count(condition.key) < 2 and condition.key != "upper_bound"
        ]
    return [condition] if (condition := _read_condition(node)) else []


def _read_condition(node: tree.Filter) -> _Condition | None:
    """Return the one condition that is equivalent to a filter, if there is one."""
    from sightline_datadog.query import tree

    match node:
        case tree.Term(value=str(value)):
            return _read_condition(tree.Membership(node.key, (value,), node.negated))
        case tree.Membership() if "$" not in "".join(node.values):
            return _Condition(node.key.lower(), tuple(value.strip('"').lower() for value in node.values), node.negated)
        case tree.Not() if inner := _read_condition(node.part):
            return replace(inner, negated=not inner.negated)
        case tree.Any():
            parts = [part for part in map(_read_condition, node.parts) if part and not part.negated]
            if len(parts) == len(node.parts) and len({part.key for part in parts}) == 1:
                return replace(parts[0], values=tuple(value for part in parts for value in part.values))
    return None
