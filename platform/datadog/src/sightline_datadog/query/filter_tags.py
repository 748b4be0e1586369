"""The tags that a parsed filter asks for."""

from collections.abc import Iterator

from sightline_datadog.query import tree


def list_selected_tags(where: tree.Filter) -> Iterator[str]:
    """Yield the tags that a filter selects, also as alternatives or with wildcards, but not those that it excludes."""
    if isinstance(where, tree.All | tree.Any):
        yield from (tag for part in where.parts for tag in list_selected_tags(part))
    elif isinstance(where, tree.Membership) and not where.negated:
        yield from (f"{where.key}:{value}" for value in where.values)
    elif isinstance(where, tree.Term) and not where.negated and where.text != "*":
        yield where.text


def list_fixed_tags(where: tree.Filter) -> Iterator[str]:
    """Yield the tags that every match of a filter has, as they are written."""
    if isinstance(where, tree.All):
        yield from (tag for part in where.parts for tag in list_fixed_tags(part))
    elif isinstance(where, tree.Term) and not where.negated and "*" not in where.text:
        yield where.text
