"""Decides which monitors and groups a downtime or a notification rule applies to.

A scope is a search, such as `service:web AND (env:dev OR env:qa) AND -host:a*`. In API v1 and in the option `silenced`,
commas join its tags. https://docs.datadoghq.com/monitors/downtimes/#downtime-scope-syntax
"""

import re
from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Any

from sightline_datadog.evaluate.search_matcher import matches_event
from sightline_datadog.query import tree
from sightline_datadog.query.filter_tags import list_fixed_tags
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search
from sightline_datadog.query.search_terms import TermError, list_terms, read_term

_QUOTED = r'"[^"]*"|\\.'
_COMMA = re.compile(rf"({_QUOTED})|,")
_AND = re.compile(",| AND ")
_VALUES = re.compile(r"([\w@][\w./-]*):\(([^()]*)\)")
_VALUE = re.compile(rf"(?!(?:AND|OR)(?!\S))(?<!\S)(?:{_QUOTED}|\S)+")
_PLAIN_TAG = re.compile(r"\w[\w./-]*:[\w./:-]+")


def selects_monitor(selector: Mapping[str, Any], monitor_id: object, tags: Iterable[str]) -> bool:
    """Whether a downtime is for a monitor. `selector` has its `monitor_id`, or the `monitor_tags` that it requires."""
    if selector.get("monitor_id") is not None:
        return str(selector["monitor_id"]) == str(monitor_id)
    return {"*", *tags}.issuperset(selector.get("monitor_tags") or ())


def read_rule_scope(rule: Mapping[str, Any]) -> str:
    """Return the filter of a notification rule as a scope."""
    selector = rule.get("filter") or {}
    return str(selector.get("scope") or " AND ".join(selector.get("tags") or ["*"]))


@lru_cache(maxsize=4096)
def matches_scope(scope: str, tags: frozenset[str], varying: frozenset[str] = frozenset()) -> bool | None:
    """Whether a scope matches alerts with these tags, which may also have any value for the keys in `varying`.

    None if that depends on those values, or if the scope cannot be read.
    """
    # A muted group is its own scope, whatever characters its values have.
    if tags.issuperset(_AND.split(scope)):
        return True
    values: dict[str, list[str]] = {}
    for tag in tags:
        key, _, value = tag.partition(":")
        values.setdefault(key, []).append(value)
    where = _parse(scope)
    return None if where is None else _decide(where, values, varying)


def list_scope_keys(scope: str) -> frozenset[str]:
    """Return the keys of the tags that a scope names."""
    where = _parse(scope)
    return frozenset(term.key for term in list_terms(where) if term.key != "*") if where else frozenset()


def list_scope_tags(scope: str) -> list[str]:
    """Return tags, in lower case, that every alert in a scope has."""
    where = _parse(scope)
    # A word without a key may be the rest of a value with spaces.
    if where is None or any(map(_has_no_key, list_terms(where))):
        return []
    return [tag.lower() for tag in list_fixed_tags(where) if _PLAIN_TAG.fullmatch(tag)]


@lru_cache(maxsize=4096)
def _parse(scope: str) -> tree.Filter | None:
    text = _VALUES.sub(_repeat_key, _COMMA.sub(lambda match: match[1] or " AND ", scope))
    try:
        where = parse_search(Scanner(text))
        for term in list_terms(where):
            read_term(term)
    except QuerySyntaxError, TermError:
        return None
    return where


def _repeat_key(match: re.Match[str]) -> str:
    """Return `key:(a AND b)` as `(key:a AND key:b)`, since a list of values in a search can only have OR."""
    terms = _VALUE.sub(lambda value: f"{match[1]}:{value[0]}", match[2].replace(" or ", " OR "))
    return f"({terms})"


def _has_no_key(term: tree.Term | tree.Membership) -> bool:
    return isinstance(term, tree.Term) and term.value is None and term.text != "*"


def _decide(where: tree.Filter, values: Mapping[str, list[str]], varying: frozenset[str]) -> bool | None:
    if isinstance(where, tree.Term | tree.Membership):
        if where.key in varying:
            return None
        return (where.key in values) != where.negated if _has_no_key(where) else matches_event(where, values)
    if isinstance(where, tree.Not):
        answer = _decide(where.part, values, varying)
        return None if answer is None else not answer
    answers = {_decide(part, values, varying) for part in where.parts}
    decisive = isinstance(where, tree.Any)
    if decisive in answers:
        return decisive
    return None if None in answers else not decisive
