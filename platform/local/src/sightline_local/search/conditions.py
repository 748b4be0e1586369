"""Compiles a search to an SQL condition, which matches what `matches_event` matches for monitors."""

import re
from dataclasses import dataclass

from sightline_datadog.query import tree
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search
from sightline_datadog.query.search_terms import (
    FREE_TEXT,
    FREE_TEXT_KEYS,
    FULL_TEXT,
    Bounds,
    Pattern,
    TermError,
    list_terms,
    read_term,
)
from sightline_local.intake.ids import parse_decimal_id, parse_trace_id
from sightline_local.search.tables import LOGS, Table, quote

MAX_LENGTH = 10_000
MAX_TERMS = 50
MAX_WILDCARDS = 100
_IDS = {"trace_id", "span_id", "parent_id"}


class SearchError(ValueError):
    """A search is invalid or unsupported. `start` and `end` are offsets in its text."""

    def __init__(self, reason: str, start: int, end: int) -> None:
        super().__init__(f"Invalid search at character {start + 1}: {reason}")
        self.start, self.end = start, end


def read_search(text: str) -> tree.Filter:
    """Parse a search and check its terms.

    Raises:
        SearchError: it is invalid, unsupported or too long.
    """
    if len(text) > MAX_LENGTH:
        raise SearchError(f"more than {MAX_LENGTH:,} characters", MAX_LENGTH, len(text))
    try:
        where = parse_search(Scanner(text))
    except QuerySyntaxError as error:
        problem = error.problem
        reason = f"{problem.message} ({problem.help or problem.label})"
        reason = "the quote is not closed" if problem.label == 'found `"`' else reason
        raise SearchError(reason, problem.start, problem.end) from None
    for number, term in enumerate(list_terms(where)):
        if number == MAX_TERMS:
            raise SearchError(f"more than {MAX_TERMS} terms: join values as in `key:(a OR b)`", *term.at)
        if text.startswith("CIDR(", term.at[0]):
            raise SearchError("CIDR() is not supported", *term.at)
        try:
            alternatives = read_term(term)
        except TermError as error:
            raise SearchError(str(error), *term.at) from None
        has_wildcard = any(
            isinstance(alternative, Pattern) and alternative.literal is None for alternative in alternatives
        )
        if has_wildcard and sum(text.count(sign, *term.at) for sign in "*?") > MAX_WILDCARDS:
            raise SearchError(f"more than {MAX_WILDCARDS} wildcards in a term", *term.at)
    return where


def compile_search(table: Table, text: str) -> str:
    """Return the condition for a search of Datadog's API.

    Raises:
        SearchError: see `read_search`.
    """
    return compile_filter(table, read_search(text))


def compile_filter(table: Table, where: tree.Filter) -> str:
    """Return the condition for a parsed search.

    Raises:
        TermError: a term is not supported.
    """
    return _Compiler(table, words_anywhere=table is not LOGS).compile(where)


def compile_console_search(table: Table, text: str) -> str:
    """Return the condition for a search of the console, which finds words in the attributes too.

    Pasted text, such as a URL or `exit -1`, is also found as it is, unless it starts with `-` or has an `@attribute`
    or a reserved key; such terms may follow it. An invalid search is only found as it is.
    """
    pasted = " OR ".join(_contains(column, text.strip()) for column in table.texts)
    try:
        where = read_search(text)
    except SearchError:
        return pasted
    compiler = _Compiler(table, words_anywhere=True)
    keys = [read_term(term)[0].key for term in list_terms(where)]
    known = [key.startswith("@") or key in table.columns for key in keys]
    match where:
        case tree.All(parts=[*_, tree.Term(brackets=0) as last], words=[*_, ""], brackets=0) if known[-1]:
            before = text[: text.rindex(last.sign, 0, last.at[0]) if last.negated else last.at[0]]
            return f"{compiler.compile(last)} AND ({compile_console_search(table, before)})"
        case _ if any(known) or text.lstrip().startswith("-"):
            return compiler.compile(where)
        case _ if all(word.isalnum() and word != "NOT" for word in text.split()):
            return compiler.compile(where)  # it finds the pasted text too
        case _:
            return f"{compiler.compile(where)} OR {pasted}"


@dataclass(frozen=True, slots=True)
class _Compiler:
    table: Table
    words_anywhere: bool

    def compile(self, where: tree.Filter) -> str:
        match where:
            case tree.All(parts=parts):
                return f"({' AND '.join(map(self.compile, parts)) or 'true'})"
            case tree.Any(parts=parts):
                return f"({' OR '.join(map(self.compile, parts))})"
            case tree.Not(part=part):
                return f"({self.compile(part)} IS NOT TRUE)"
            case _:
                condition = self._compile_term(read_term(where))
                return f"(({condition}) IS NOT TRUE)" if where.negated else f"({condition})"

    def _compile_term(self, wanted: tuple[Pattern | Bounds, ...]) -> str:
        first, table = wanted[0], self.table
        if first.key not in {FREE_TEXT, FULL_TEXT}:
            return self._compile_key(first.key, wanted)
        if isinstance(first, Pattern) and not any(first.parts):
            return "true"
        if first.key == FULL_TEXT or self.words_anywhere:
            return " OR ".join(_test(column, alternative) for column in table.texts for alternative in wanted)
        return " OR ".join(self._compile_key(key, wanted) for key in FREE_TEXT_KEYS)

    def _compile_key(self, key: str, wanted: tuple[Pattern | Bounds, ...]) -> str:
        table = self.table
        if key in table.columns:
            return " OR ".join(_test(table.columns[key], alternative) for alternative in wanted)
        tests = " OR ".join(_test("v", alternative) for alternative in wanted)
        condition = f"len(list_filter({table.values(key)}, lambda v: {tests})) > 0"
        match wanted:
            case [Pattern(literal=str(text), ignores_case=False)] if key[1:] not in table.columns:
                # Most rows need not be parsed. JSON writes letters and digits as they are.
                longest = max(re.split(r"\W", text), key=len)
                return f"if(contains({table.attributes}, {quote(longest)}), {condition}, false)"
            case _:
                return condition


def _test(value: str, wanted: Pattern | Bounds) -> str:
    if isinstance(wanted, Bounds):
        number = f"try_cast({value} AS DOUBLE)"
        return " AND ".join([f"isfinite({number})", *(f"{number} {sign} {end!r}" for sign, end in wanted.limits)])
    text, literal = f"({value})::VARCHAR", wanted.literal
    if literal is None:
        return f"regexp_full_match({text}, {quote('.*'.join(wanted.parts))}, '{'si' if wanted.ignores_case else 's'}')"
    if wanted.key in {FREE_TEXT, FULL_TEXT}:
        return _contains(value, literal)
    if wanted.key in _IDS and value != "v" and (halves := parse_trace_id(literal)):
        # Sixteen digits may be hexadecimal or decimal.
        return f"{value} IN ({halves[0]}, {parse_decimal_id(literal) or halves[0]})"
    return f"lower({text}) = lower({quote(literal)})" if wanted.ignores_case else f"{text} = {quote(literal)}"


def _contains(value: str, text: str) -> str:
    return f"contains(lower({value}), lower({quote(text)}))"
