"""Matches the filter of a query against tags, ignoring case."""

from collections.abc import Iterable, Mapping

from sightline_datadog.query import tree

type Tags = Mapping[str, tuple[str, ...]]


def by_key(tags: Iterable[str]) -> dict[str, tuple[str, ...]]:
    """Return the values of `key:value` tags by key, in lower case; a tag without a value has ''."""
    values: dict[str, tuple[str, ...]] = {}
    for tag in tags:
        key, _, value = tag.lower().partition(":")
        values[key] = (*values.get(key, ()), value)
    return values


def matches(where: tree.Filter, tags: Tags) -> bool:
    """Whether tags, as returned by `by_key`, match a filter. Template variables match everything."""
    match where:
        case tree.Term():
            return _term(where, tags)
        case tree.Membership(key=key, values=values, negated=negated):
            held = tags.get(key.lower(), ())
            return any(fits(_bare(value), tag_value) for value in values for tag_value in held) != negated
        case tree.All(parts=parts):
            return all(matches(part, tags) for part in parts)
        case tree.Any(parts=parts):
            return any(matches(part, tags) for part in parts)
        case tree.Not(part=part):
            return not matches(part, tags)


def _term(term: tree.Term, tags: Tags) -> bool:
    text = term.text
    if text == "*" or text.startswith("$"):
        return not term.negated
    value = term.value
    if value is None:
        pattern = _bare(text)
        return any(fits(pattern, key) for key in tags) != term.negated
    if value.startswith("$"):
        return True
    pattern = _bare(value)
    return any(fits(pattern, tag_value) for tag_value in tags.get(term.key.lower(), ())) != term.negated


def _bare(text: str) -> str:
    return text.replace('"', "").lower()


def fits(pattern: str, text: str) -> bool:
    """Whether a text matches a pattern with `*`. Unlike a regular expression, this is fast with many stars."""
    first, *others = pattern.split("*")
    if not others:
        return text == first
    last = others.pop()
    if not text.startswith(first) or not text.endswith(last) or len(first) + len(last) > len(text):
        return False
    at, end = len(first), len(text) - len(last)
    for part in others:
        position = text.find(part, at, end)
        if position < 0:
            return False
        at = position + len(part)
    return True
