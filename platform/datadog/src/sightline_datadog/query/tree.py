"""The syntax tree of a query.

`at` is the position of a node: start and end in characters. `written`, `words`, `sign`, `brackets` and other fields
defined with `_spelling` keep the original spelling, so that a query is printed as it was written; they are optional.
Comparisons ignore both.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from typing import Any as Any_
from typing import Literal

At = tuple[int, int]
Operator = Literal["+", "-", "*", "/"]
Comparator = Literal[">", ">=", "<", "<=", "==", "!="]


def _spelling(default: Any_ = "") -> Any_:
    return field(default=default, compare=False, repr=False)


@dataclass(frozen=True, slots=True)
class Term:
    """`tag:value`, a bare tag, `*`, or a template variable; `*` inside matches any run of characters."""

    text: str
    negated: bool = False
    at: At = field(default=(0, 0), compare=False)
    sign: str = _spelling("!")
    brackets: int = _spelling(0)

    @property
    def key(self) -> str:
        """The tag's key: the text before the first colon, or all of it."""
        return self.text.split(":", 1)[0]

    @property
    def value(self) -> str | None:
        """The tag's value, None for a bare tag."""
        parts = self.text.split(":", 1)
        return parts[1] if len(parts) == 2 else None


@dataclass(frozen=True, slots=True)
class Membership:
    """`key IN (a, b)` or `key NOT IN (a, b)`."""

    key: str
    values: tuple[str, ...]
    negated: bool = False
    at: At = field(default=(0, 0), compare=False)
    sign: str = _spelling()
    word: str = _spelling()
    words: tuple[str, ...] = _spelling(())
    brackets: int = _spelling(0)


@dataclass(frozen=True, slots=True)
class All:
    """All parts match: `a, b` or `a AND b`."""

    parts: tuple[Filter, ...]
    words: tuple[str, ...] = _spelling(())
    brackets: int = _spelling(0)


@dataclass(frozen=True, slots=True)
class Any:
    """At least one part matches: `a OR b`."""

    parts: tuple[Filter, ...]
    words: tuple[str, ...] = _spelling(())
    brackets: int = _spelling(0)


@dataclass(frozen=True, slots=True)
class Not:
    """The part does not match: `NOT (…)`."""

    part: Filter
    sign: str = _spelling("NOT")
    brackets: int = _spelling(0)


Filter = Term | Membership | All | Any | Not


@dataclass(frozen=True, slots=True)
class Condition:
    """`v: v<=0.3`: only these values of a distribution are counted."""

    comparator: Comparator
    threshold: float
    written: str = _spelling()


@dataclass(frozen=True, slots=True)
class Call:
    """`.name(arguments)` after a query; the arguments keep their quotes."""

    name: str
    arguments: tuple[str, ...] = ()
    at: At = field(default=(0, 0), compare=False)


@dataclass(frozen=True, slots=True)
class MetricQuery:
    """`aggregator:metric{where} by {groups}.calls()`; the aggregator may carry a condition on values."""

    aggregator: str
    metric: str
    where: All
    by: tuple[str, ...] = ()
    calls: tuple[Call, ...] = ()
    condition: Condition | None = None
    at: At = field(default=(0, 0), compare=False)
    bare: bool = _spelling(False)  # noqa: FBT003 - a field's default
    brackets: int = _spelling(0)

    def has(self, call: str) -> bool:
        """Whether the query is followed by `.call()`."""
        return any(own.name == call for own in self.calls)


@dataclass(frozen=True, slots=True)
class Number:
    """A literal."""

    value: float
    at: At = field(default=(0, 0), compare=False)
    written: str = _spelling()
    brackets: int = _spelling(0)


@dataclass(frozen=True, slots=True)
class Text:
    """A quoted argument of a function, or a bare word with an empty `quote`."""

    value: str
    quote: str = "'"
    at: At = field(default=(0, 0), compare=False)


@dataclass(frozen=True, slots=True)
class Arithmetic:
    """`left operator right`."""

    operator: Operator
    left: Expression
    right: Expression
    at: At = field(default=(0, 0), compare=False)
    brackets: int = _spelling(0)


@dataclass(frozen=True, slots=True)
class Function:
    """`name(arguments)` applied to queries, and the calls after it."""

    name: str
    arguments: tuple[Expression, ...]
    calls: tuple[Call, ...] = ()
    at: At = field(default=(0, 0), compare=False)
    brackets: int = _spelling(0)


@dataclass(frozen=True, slots=True)
class Keyword:
    """`name=value` among the arguments of a function, such as `direction='above'`."""

    name: str
    value: Number | Text
    at: At = field(default=(0, 0), compare=False)


@dataclass(frozen=True, slots=True)
class Variable:
    """The name of a query in a formula, such as `query1`."""

    name: str
    at: At = field(default=(0, 0), compare=False)
    brackets: int = _spelling(0)


@dataclass(frozen=True, slots=True)
class Listing:
    """`a, b`: several queries in one legacy `q` of a dashboard; never part of a larger expression."""

    parts: tuple[Expression, ...]
    at: At = field(default=(0, 0), compare=False)


Expression = MetricQuery | Number | Text | Arithmetic | Function | Keyword | Variable | Listing


@dataclass(frozen=True, slots=True)
class BurnRate:
    """`burn_rate("slo").over("30d").long_window("1h").short_window("5m") > 14.4`; windows in seconds."""

    slo_id: str
    over: str
    long_window_s: int
    short_window_s: int
    comparator: Comparator
    threshold: float
    at: At = field(default=(0, 0), compare=False)
    spelled: tuple[tuple[str, str], ...] = _spelling(())
    quote: str = _spelling('"')
    written: str = _spelling()


@dataclass(frozen=True, slots=True)
class ErrorBudget:
    """`error_budget("slo").over("30d") > 75`: percent of the budget that is used up."""

    slo_id: str
    over: str
    comparator: Comparator
    threshold: float
    at: At = field(default=(0, 0), compare=False)
    spelled: tuple[tuple[str, str], ...] = _spelling(())
    quote: str = _spelling('"')
    written: str = _spelling()


@dataclass(frozen=True, slots=True)
class MetricAlert:
    """`avg(last_5m):expression > 5`; the window in seconds.

    For other kinds of windows, such as `avg(current_1mo)` or `change(min(last_1m),last_5m)`, `other` is the window's
    text, the aggregator is empty and `window_s` is 0.
    """

    aggregator: str
    window_s: int
    expression: Expression
    comparator: Comparator
    threshold: float
    other: str = ""
    at: At = field(default=(0, 0), compare=False)
    window: str = _spelling()
    written: str = _spelling()


MonitorQuery = BurnRate | ErrorBudget | MetricAlert


def walk(expression: Expression) -> Iterator[Expression]:
    """Yield an expression and all that it contains: parents first, then left to right."""
    pending = [expression]
    while pending:
        node = pending.pop()
        yield node
        match node:
            case Arithmetic(left=left, right=right):
                pending += (right, left)
            case Function(arguments=inside) | Listing(parts=inside):
                pending += reversed(inside)


def walk_filter(where: Filter) -> Iterator[Filter]:
    """Yield a filter and all that it contains: parents first, then left to right."""
    yield where
    if isinstance(where, Not):
        yield from walk_filter(where.part)
    if isinstance(where, All | Any):
        for part in where.parts:
            yield from walk_filter(part)


def queries(expression: Expression) -> tuple[MetricQuery, ...]:
    """Return the metric queries of an expression, left to right, without their brackets."""
    if isinstance(expression, MetricQuery):
        return (replace(expression, brackets=0) if expression.brackets else expression,)
    return tuple(queries(node)[0] for node in walk(expression) if isinstance(node, MetricQuery))


def has_arithmetic(expression: Expression) -> bool:
    """Whether an expression computes with a query. The sign in `timeshift(query, -3600)` does not count."""
    return any(isinstance(node, Arithmetic) and queries(node) for node in walk(expression))


def map_operands(expression: Expression, convert: Callable[[Expression], Expression]) -> Expression:
    """Return an expression with each query or name converted, and without brackets that it does not need.

    A function with calls after it, such as `(a + b).rollup(sum)`, is one operand, because a formula cannot have it.
    """
    match expression:
        case Arithmetic(operator=operator, left=left, right=right):
            return Arithmetic(operator, map_operands(left, convert), map_operands(right, convert))
        case Function(name=name, arguments=arguments, calls=()):
            return Function(name, tuple(map_operands(argument, convert) for argument in arguments))
        case MetricQuery() | Variable() | Function():
            return convert(replace(expression, brackets=0))
        case _:
            return expression


def call_arguments(calls: Iterable[Call], name: str) -> list[str]:
    """Return the arguments of all calls with this name, without their quotes."""
    return [argument.strip("\"' ") for call in calls if call.name == name for argument in call.arguments]


def call_tags(calls: Iterable[Call], name: str) -> tuple[str, ...]:
    """Return the tags of calls such as `.by("host,env")` or `.by("host","env")`."""
    return tuple(tag.strip("\"' ") for argument in call_arguments(calls, name) for tag in argument.split(","))
