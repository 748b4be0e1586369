"""Computes expressions in messages: `{{eval "int(value) * 100"}}`.

Operators and functions: https://docs.datadoghq.com/monitors/guide/template-variable-evaluation/
"""

import math
import re
from collections.abc import Callable, Mapping

_TOKEN = re.compile(
    r"\s*(?:(?P<number>[0-9]+(?:\.[0-9]*)?|\.[0-9]+)|(?P<name>[A-Za-z_@][\w.@]*)|(?P<sign>[-+*/^%(),]))"
)
_MAX_EXPRESSION_LENGTH = 500


class NoValueError(ValueError):
    """The expression cannot be computed; the message says why."""


def _sign(value: float) -> float:
    return (value > 0) - (value < 0)


def _humanized(value: float, units: str, base: str) -> str:
    for unit in units:
        if abs(value) < 1024:
            return f"{value:.2f}".rstrip("0").rstrip(".") + f" {unit.strip()}{base}"
        value /= 1024
    return f"{value:.2f} Y{base}"


_FUNCTIONS: dict[str, Callable[..., float]] = {
    "abs": abs, "int": math.floor, "trunc": math.floor, "float": float, "dec": lambda x: x - math.floor(x),
    "round": round, "ceil": math.ceil, "floor": math.floor, "sgn": _sign, "exp": math.exp, "log10": math.log10,
    "sin": math.sin, "sinh": math.sinh, "asin": math.asin, "asinh": math.asinh, "cos": math.cos, "cosh": math.cosh,
    "acos": math.acos, "acosh": math.acosh, "tan": math.tan, "tanh": math.tanh, "atan": math.atan,
    "atan2": math.atan2, "atanh": math.atanh,
}  # fmt: skip
_TEXTS: dict[str, Callable[[float], str]] = {
    "humanize_bytes": lambda x: _humanized(x, " KMGTPEZ", "B"),
    "humanize_bits": lambda x: _humanized(x, " KMGTPEZ", "b"),
    "to_bool": lambda x: "true" if x else "false",
}


def evaluate(text: str, numbers: Mapping[str, float]) -> float | str:
    """Compute an expression.

    Raises:
        NoValueError: it is invalid, uses an unknown number, or has no result.
    """
    if len(text) > _MAX_EXPRESSION_LENGTH:
        raise NoValueError(f"expression in `eval` is longer than {_MAX_EXPRESSION_LENGTH} characters")
    call = re.fullmatch(r"\s*(humanize_bytes|humanize_bits|to_bool)\s*\((.*)\)\s*", text, re.DOTALL)
    inner = call[2] if call else text
    try:
        value = _Reader(inner, numbers).evaluate_all()
        return _TEXTS[call[1]](value) if call else value
    except (ZeroDivisionError, OverflowError, RecursionError) as error:
        raise NoValueError(f"cannot compute `{text}`") from error
    except (ValueError, TypeError) as error:
        raise error if isinstance(error, NoValueError) else NoValueError(f"cannot compute `{text}`") from error


class _Reader:
    """Parses and computes by precedence: sums, products, powers, operands."""

    def __init__(self, text: str, numbers: Mapping[str, float]) -> None:
        self.text, self.numbers, self.at = text, numbers, 0

    def evaluate_all(self) -> float:
        value = self.sum()
        if self.text[self.at :].strip():
            raise NoValueError(f"unexpected `{self.text[self.at :].strip()}` in `{self.text}`")
        return value

    def sum(self) -> float:
        value = self.product()
        while sign := self.take("+-"):
            value = value + self.product() if sign == "+" else value - self.product()
        return value

    def product(self) -> float:
        value = self.power()
        while sign := self.take("*/%"):
            other = self.power()
            value = value * other if sign == "*" else value / other if sign == "/" else math.fmod(value, other)
        return value

    def power(self) -> float:
        if self.take("-"):
            return -self.power()
        value = self.operand()
        return float(value ** self.power()) if self.take("^") else value

    def operand(self) -> float:
        token = _TOKEN.match(self.text, self.at)
        if token is None:
            raise NoValueError(f"unexpected end of `{self.text}`")
        self.at = token.end()
        if token["number"]:
            return float(token["number"])
        if token["sign"] == "(":
            value = self.sum()
            self.expect(")")
            return value
        name = token["name"]
        if name is None:
            raise NoValueError(f"unexpected `{token['sign']}` in `{self.text}`")
        if self.take("("):
            return self.call(name)
        if name not in self.numbers:
            raise NoValueError(f"`{name}` is unknown or not a number")
        return self.numbers[name]

    def call(self, name: str) -> float:
        if name not in _FUNCTIONS:
            raise NoValueError(f"unknown function `{name}`")
        arguments = [self.sum()]
        while self.take(","):
            arguments.append(self.sum())
        self.expect(")")
        return float(_FUNCTIONS[name](*arguments))

    def take(self, signs: str) -> str:
        token = _TOKEN.match(self.text, self.at)
        if token is None or not token["sign"] or token["sign"] not in signs:
            return ""
        self.at = token.end()
        return token["sign"]

    def expect(self, sign: str) -> None:
        if not self.take(sign):
            raise NoValueError(f"missing `{sign}` in `{self.text}`")
