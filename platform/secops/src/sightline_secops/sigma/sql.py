"""Converts a rule's condition to SQL, for a table with a row for each value of a record.

pySigma's SQLite backend expects a column for each field. That cannot hold lists, and an absent field would make
`not filter` unknown instead of true. It also compares with regard to case, and does not quote regular expressions. So
the backend joins the tests, and each test is replaced here.
"""

from collections.abc import Callable
from typing import Any

from sigma.backends.sqlite import sqliteBackend
from sigma.conditions import ConditionOR
from sigma.conversion.state import ConversionState
from sigma.types import (
    SigmaBool,
    SigmaCasedString,
    SigmaCIDRExpression,
    SigmaCompareExpression,
    SigmaExists,
    SigmaExpansion,
    SigmaFieldReference,
    SigmaNull,
    SigmaNumber,
    SigmaRegularExpression,
    SigmaString,
    SigmaTimestampPart,
    SpecialChars,
)

SCHEMA = """
CREATE TABLE records (id INTEGER PRIMARY KEY);
CREATE TABLE fields (field INTEGER, folded TEXT, text TEXT, record INTEGER);
CREATE INDEX by_value ON fields (field, folded, record);
"""
"""`folded` is `text` in lower case; both are NULL for JSON's null. `is_match`, `is_within` and `number` are needed."""

_WILDCARDS = {SpecialChars.WILDCARD_MULTI: "*", SpecialChars.WILDCARD_SINGLE: "?"}
_LITERAL = str.maketrans({"*": "[*]", "?": "[?]", "[": "[[]"})
_MAX_PATTERN_LENGTH = 10_000
_MAX_OR_OPERANDS = 50


def to_sql(condition: Any, number_field: Callable[[str | None], int]) -> str:
    """Return a query for the IDs of the matching records.

    Args:
        condition: pySigma's tree.
        number_field: returns the number of a field in the table; None stands for the whole record, for keywords.

    Raises:
        NotImplementedError: the rule uses something that is not supported.
    """
    backend = _Backend()
    backend.number_field = number_field
    return f"SELECT id FROM records WHERE {backend.convert_condition(condition, ConversionState())}"  # noqa: S608 - all texts are quoted


def clean(text: str) -> str:
    """Return a text that SQLite takes and reads to its end."""
    return text.replace("\0", "\ufffd").encode(errors="replace").decode()


class _Backend(sqliteBackend):  # type: ignore[misc]
    number_field: Callable[[str | None], int]

    def convert_condition_or(self, cond: Any, state: Any) -> Any:
        # SQLite limits the depth of an expression, and a list of indicators can have thousands of values.
        if len(cond.args) > _MAX_OR_OPERANDS:
            half = len(cond.args) // 2
            cond = ConditionOR([ConditionOR(cond.args[:half]), ConditionOR(cond.args[half:])])
        return super().convert_condition_or(cond, state)

    def convert_condition_field_eq_val(self, cond: Any, _state: Any) -> str:
        field, value = self.number_field(cond.field), cond.value
        if isinstance(value, SigmaNull):
            return f"NOT {_select(field, 'folded IS NOT NULL')}"
        if isinstance(value, SigmaExists):
            return _select(field, "1") if value.exists else f"NOT {_select(field, '1')}"
        if isinstance(value, SigmaFieldReference):
            others = f"SELECT record, folded FROM fields WHERE field = {self.number_field(value.field)}"  # noqa: S608 - a number
            return _select(field, f"(record, folded) IN ({others})")
        return _select(field, _test(value))

    def convert_condition_val(self, cond: Any, _state: Any) -> str:
        return _select(self.number_field(None), _test(cond.value, anywhere=True))


def _select(field: int, test: str) -> str:
    return f"id IN (SELECT record FROM fields WHERE field = {field} AND ({test}))"  # noqa: S608 - all texts are quoted


def _test(value: Any, *, anywhere: bool = False) -> str:
    if isinstance(value, SigmaExpansion):
        return " OR ".join(_test(item, anywhere=anywhere) for item in value.values)
    if isinstance(value, SigmaTimestampPart):
        raise NotImplementedError("modifiers for parts of a time, such as `hour`, are not supported")
    if isinstance(value, SigmaNumber | SigmaBool):
        value = SigmaString(str(value))
    if isinstance(value, SigmaString):
        return _test_text(value, anywhere=anywhere)
    if isinstance(value, SigmaRegularExpression):
        flags = sum(value.sigma_to_python_flags[flag] for flag in value.flags)
        return f"is_match(text, {_quote(value.regexp)}, {flags})"
    if isinstance(value, SigmaCIDRExpression):
        return f"is_within(text, {_quote(str(value.network))})"
    if isinstance(value, SigmaCompareExpression) and not isinstance(value.number, SigmaTimestampPart):
        return f"number(text) {sqliteBackend.compare_operators[value.op]} {float(value.number.number)!r}"
    raise NotImplementedError("this kind of value or combination of modifiers is not supported")


def _test_text(value: Any, *, anywhere: bool) -> str:
    if value.contains_placeholder():
        raise NotImplementedError("a placeholder of `expand` has no values; write them into the rule")
    if anywhere or value.contains_special():
        text = "".join(part.translate(_LITERAL) if isinstance(part, str) else _WILDCARDS[part] for part in value.s)
        operator, text = "GLOB", f"*{text}*" if anywhere else text
        if len(text) > _MAX_PATTERN_LENGTH:
            raise NotImplementedError(f"a value with wildcards has more than {_MAX_PATTERN_LENGTH} characters")
    else:
        operator, text = "=", "".join(value.s)
    if isinstance(value, SigmaCasedString):
        return f"text {operator} {_quote(text)}"
    return f"folded {operator} {_quote(text.lower())}"


def _quote(text: str) -> str:
    return "'" + clean(text).replace("'", "''") + "'"
