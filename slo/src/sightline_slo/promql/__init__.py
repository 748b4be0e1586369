"""Finds errors in PromQL queries, with `promql-parser`, a Rust implementation of Prometheus' grammar."""

import re
from functools import lru_cache

# The values of `=` and `!=` matchers, which cannot make a query invalid.
_LITERAL = re.compile(r'(?<![~=!<>])(=|!=)(\s*)"[^"\\\n{}]+"')
_STRING = re.compile(r"\"(?:[^\"\\]|\\.)*\"|'(?:[^'\\]|\\.)*'|`[^`]*`|#[^\n]*")
_CALL = re.compile(r"\b([a-z_][a-z0-9_]*)\s*\(")
_DIGITS = re.compile(r"(?<![\w.])([0-9]+)((?:_[0-9]+)+)(?!\w)")
_REPEATED = re.compile(r"\{([0-9]+)(?:,([0-9]*))?\}")
_SPECIAL_IN_PATTERN = re.compile(r"[\\.+*?()|\[\]{}^$]")
_MAX_REPEATS = 1000

# https://prometheus.io/docs/prometheus/latest/feature_flags/: the parser accepts them, Prometheus only with a flag.
EXPERIMENTAL = frozenset(
    {
        "double_exponential_smoothing",
        "end",
        "fill",
        "fill_left",
        "fill_right",
        "first_over_time",
        "histogram_quantiles",
        "info",
        "limit_ratio",
        "limitk",
        "mad_over_time",
        "max_of",
        "min_of",
        "range",
        "sort_by_label",
        "sort_by_label_desc",
        "start",
        "step",
        "ts_of_first_over_time",
        "ts_of_last_over_time",
        "ts_of_max_over_time",
        "ts_of_min_over_time",
    }
)


def normalize_matchers(query: str) -> str:
    """Replace the values of `=` and `!=` matchers, so that queries that only differ in them are parsed once."""
    return _LITERAL.sub(r'\1\2"x"', query)


def escape_pattern(text: str) -> str:
    """Return a regular expression that matches a text. Unlike `re.escape`, it leaves names with `-` readable."""
    return _SPECIAL_IN_PATTERN.sub(r"\\\g<0>", text)


def find_error(query: str) -> str | None:
    """Return the syntax error of a query, or None."""
    return find_normalized_error(normalize_matchers(query))


@lru_cache(maxsize=8192)
def find_normalized_error(query: str) -> str | None:
    """Return the syntax error of a query that `normalize_matchers` returned, or None."""
    # Loading the parser takes 20 ms.
    import promql_parser

    try:
        # Prometheus accepts numbers such as 1_000, but the parser does not.
        promql_parser.parse(_DIGITS.sub(lambda match: match[0].replace("_", ""), query))
    except ValueError as error:
        return str(error)
    return _find_experimental(query) or _find_large_repeat(query)


def _find_experimental(query: str) -> str | None:
    # `@ start()` is a modifier, not a function.
    bare = re.sub(r"@\s*(start|end)\s*\(", "", _STRING.sub("", query))
    for match in _CALL.finditer(bare):
        if match[1] in EXPERIMENTAL:
            return f"`{match[1]}` is experimental and requires the option --enable-feature of Prometheus"
    return None


def _find_large_repeat(query: str) -> str | None:
    """Return an error for a repeat count above 1000, which Go's regular expressions do not support but Rust's do."""
    for literal in _STRING.finditer(query):
        for match in _REPEATED.finditer(literal[0]):
            if any(count and int(count) > _MAX_REPEATS for count in match.groups()):
                return f"invalid repeat count in a regular expression: {match[0]}"
    return None
