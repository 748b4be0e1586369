"""Parses metric queries, and formulas and functions of them."""

import re
from dataclasses import replace
from functools import lru_cache
from typing import cast

from sightline_core.suggestions import suggestion
from sightline_datadog.query import tree
from sightline_datadog.query.filters import parse_filter
from sightline_datadog.query.problems import UNKNOWN_AGGREGATOR, Problem, QuerySyntaxError
from sightline_datadog.query.scanner import Scanner

AGGREGATORS = ("avg", "sum", "min", "max", "count", "last", "median", "stddev", "count_nonzero", "histogram")
_PERCENTILE = re.compile(r"p[0-9]{1,2}(?:\.[0-9]+)?$|p100$")
_WORD = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")
_AGGREGATOR = re.compile(r"[A-Za-z_][A-Za-z0-9_.]*(?=\s*(?::|\(\s*v\s*:))")
# Datadog's rules forbid dashes and slashes in metric names, but existing metrics have them.
_METRIC = re.compile(r"[A-Za-z_$][A-Za-z0-9_.$/-]*")
_BY = re.compile(r"by\s*\{")
_GROUP = re.compile(r"[^,{}\s]+")
_ARGUMENT = re.compile(r"(?:'(?:[^'\\]|\\.)*'|\"(?:[^\"\\]|\\.)*\"|[^,()'\"])+", re.DOTALL)


@lru_cache(maxsize=8192)
def parse_metric_query(text: str) -> tuple[tree.Expression | None, tuple[Problem, ...]]:
    """Parse a metric query, a formula of them, or a dashboard's legacy list of them.

    Returns:
        The tree and no problem, or None and the first syntax error. Results are cached.
    """
    return _parse_all(Scanner(text))


@lru_cache(maxsize=8192)
def parse_formula(text: str) -> tuple[tree.Expression | None, tuple[Problem, ...]]:
    """Parse a formula of named queries, such as `default_zero(query1) / query2 * 100`; see `parse_metric_query`."""
    return _parse_all(Scanner(text, variables=True))


def _parse_all(scanner: Scanner) -> tuple[tree.Expression | None, tuple[Problem, ...]]:
    try:
        parts = [parse_expression(scanner)]
        while scanner.take(","):
            parts.append(parse_expression(scanner))
        if not scanner.at_end():
            scanner.fail("unexpected text after the query")
    except QuerySyntaxError as error:
        return None, (error.problem,)
    return (parts[0] if len(parts) == 1 else tree.Listing(tuple(parts), (0, len(scanner.text)))), ()


def parse_expression(scanner: Scanner) -> tree.Expression:
    """Parse an arithmetic expression, up to the first character that cannot be part of it."""
    scanner.enter_level()
    start = scanner.skip()
    left = _parse_product(scanner)
    while (operator := _take_operator(scanner, "+-")) is not None:
        right = _parse_product(scanner)
        left = tree.Arithmetic(operator, left, right, (start, scanner.position))
    scanner.depth -= 1
    return left


def _take_operator(scanner: Scanner, among: str) -> tree.Operator | None:
    scanner.skip()
    here = scanner.text[scanner.position : scanner.position + 1]
    if here and here in among:
        scanner.count_operator()
        scanner.position += 1
        return cast("tree.Operator", here)
    return None


def _parse_product(scanner: Scanner) -> tree.Expression:
    start = scanner.skip()
    left = _parse_factor(scanner)
    while (operator := _take_operator(scanner, "*/")) is not None:
        right = _parse_factor(scanner)
        left = tree.Arithmetic(operator, left, right, (start, scanner.position))
    return left


def _parse_factor(scanner: Scanner) -> tree.Expression:
    start = scanner.skip()
    if scanner.take("("):
        inner = parse_expression(scanner)
        scanner.expect(")", "to close the bracket")
        calls = parse_calls(scanner)
        # A call after a bracket applies to the whole expression, so the bracket must be printed again.
        return tree.Function("", (inner,), calls, (start, scanner.position)) if calls else _add_brackets(inner)
    number = _parse_number(scanner)
    if number is not None:
        return number
    if scanner.take("-"):
        scanner.enter_level()
        inner = _parse_factor(scanner)
        scanner.depth -= 1
        return tree.Arithmetic("*", tree.Number(-1.0, written="-"), inner, (start, scanner.position))
    aggregator = scanner.match(_AGGREGATOR)
    if aggregator:
        return _parse_metric_query(scanner, aggregator.group(), aggregator.start())
    return _parse_function_or_bare_metric(scanner, start)


def _add_brackets(node: tree.Expression) -> tree.Expression:
    # These occur only as arguments of a function or as a whole query, never in brackets.
    if isinstance(node, tree.Text | tree.Keyword | tree.Listing):
        return node
    return replace(node, brackets=node.brackets + 1)


def _parse_metric_query(scanner: Scanner, aggregator: str, start: int) -> tree.MetricQuery:
    if aggregator not in AGGREGATORS and not _PERCENTILE.match(aggregator):
        scanner.fail(
            f"unknown aggregator `{aggregator}`",
            start=start,
            end=start + len(aggregator),
            label="not a space aggregator",
            help=suggestion(aggregator, AGGREGATORS, f"use one of {', '.join(AGGREGATORS)}, or p50, p95, p99…"),
            code=UNKNOWN_AGGREGATOR,
        )
    condition = None
    if scanner.take("("):
        scanner.expect("v", "for example `v: v<=0.3`")
        scanner.expect(":", "for example `v: v<=0.3`")
        scanner.expect("v", "for example `v: v<=0.3`")
        comparator = scanner.take_comparator() or scanner.fail("expected a comparison such as `<=`")
        threshold = scanner.take_number() or scanner.fail("expected a number")
        condition = tree.Condition(comparator, *threshold)
        scanner.expect(")", "to close the condition")
    scanner.expect(":", "between aggregator and metric")
    metric = scanner.match(_METRIC) or scanner.fail("expected the name of a metric")
    return _parse_filter_and_groups(scanner, aggregator, metric.group(), condition, start)


def _parse_filter_and_groups(
    scanner: Scanner, aggregator: str, metric: str, condition: tree.Condition | None, start: int, *, bare: bool = False
) -> tree.MetricQuery:
    scanner.expect("{", "add a filter after the metric, or `{*}` for everything")
    where = parse_filter(scanner)
    scanner.expect("}", "to close the filter")
    by: tuple[str, ...] = ()
    if scanner.match(_BY):
        groups = []
        while True:
            tag = scanner.match(_GROUP) or scanner.fail("expected a tag to group by")
            groups.append(tag.group())
            if not scanner.take(","):
                break
        scanner.expect("}", "to close the groups")
        by = tuple(groups)
    calls = parse_calls(scanner)
    return tree.MetricQuery(aggregator, metric, where, by, calls, condition, (start, scanner.position), bare=bare)


def parse_calls(scanner: Scanner) -> tuple[tree.Call, ...]:
    """Parse zero or more `.name(arguments)`."""
    calls = []
    while scanner.peek("."):
        start = scanner.position
        scanner.take(".")
        name = scanner.match(_WORD) or scanner.fail("expected a function such as `as_count`")
        scanner.expect("(", "add brackets to the function")
        arguments: list[str] = []
        while arguments or not scanner.peek(")"):
            piece = scanner.match(_ARGUMENT) or scanner.fail("expected an argument")
            arguments.append(piece.group().strip())
            if not scanner.take(","):
                break
        scanner.expect(")", "to close the arguments")
        calls.append(tree.Call(name.group(), tuple(arguments), (start, scanner.position)))
    return tuple(calls)


def _parse_function_or_bare_metric(scanner: Scanner, start: int) -> tree.Expression:
    word = scanner.match(_METRIC)
    if word is None:
        scanner.fail("expected a query, a number or a function", help="for example `sum:metric{tag:value}`")
    if scanner.peek("{"):
        # Old dashboards leave the aggregator out; Datadog uses avg.
        return _parse_filter_and_groups(scanner, "avg", word.group(), None, start, bare=True)
    if not scanner.take("("):
        if scanner.variables:
            return _parse_variable(scanner, word)
        scanner.fail(
            "missing filter",
            start=start,
            end=word.end(),
            label="not a query or a function",
            help=f"write `avg:{word.group()}{{*}}`",
        )
    arguments: list[tree.Expression] = []
    while arguments or not scanner.peek(")"):
        arguments.append(_parse_argument(scanner))
        if not scanner.take(","):
            break
    scanner.expect(")", "to close the function")
    calls = parse_calls(scanner)
    return tree.Function(word.group(), tuple(arguments), calls, (start, scanner.position))


def _parse_variable(scanner: Scanner, word: re.Match[str]) -> tree.Variable:
    # `a-b` and `a/b` are valid metric names, but in a formula they are arithmetic.
    name = cast("re.Match[str]", _NAME.match(scanner.text, word.start())).group()
    scanner.position = word.start() + len(name)
    return tree.Variable(name, (word.start(), scanner.position))


_NAME = re.compile(r"[A-Za-z_$][A-Za-z0-9_$]*")
_QUOTED = re.compile(r"'([^']*)'|\"([^\"]*)\"")
_KEYWORD = re.compile(r"([A-Za-z_][A-Za-z0-9_]*)\s*=(?!=)")
_BARE = re.compile(r"[A-Za-z_][A-Za-z0-9_]*(?=\s*[,)])")


def _parse_argument(scanner: Scanner) -> tree.Expression:
    start = scanner.skip()
    keyword = scanner.match(_KEYWORD)
    if keyword:
        value = _parse_text(scanner) or _parse_number(scanner)
        if value is None:
            scanner.fail(f"expected a value for `{keyword[1]}`", label="use a quoted string, a word or a number")
        return tree.Keyword(keyword[1], value, (start, scanner.position))
    return _parse_text(scanner) or parse_expression(scanner)


def _parse_text(scanner: Scanner) -> tree.Text | None:
    start = scanner.skip()
    quoted = scanner.match(_QUOTED)
    if quoted:
        return tree.Text(quoted.group()[1:-1], quoted.group()[0], (start, scanner.position))
    bare = None if scanner.variables else scanner.match(_BARE)
    return tree.Text(bare.group(), "", (start, scanner.position)) if bare else None


def _parse_number(scanner: Scanner) -> tree.Number | None:
    start = scanner.skip()
    number = scanner.take_number()
    return None if number is None else tree.Number(number[0], (start, scanner.position), number[1])
