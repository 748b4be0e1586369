"""Grave actions: the few that notify whatever the budget and the actor's habits."""

from functools import cache, lru_cache

from sightline_secops.knowledge.actions import find_key
from sightline_secops.knowledge.tables import expand_keys, read_data
from sightline_secops.model.events import Source


@lru_cache(maxsize=16384)
def list_grave(source: Source, action: str, marks: tuple[str, ...]) -> tuple[str, ...]:
    """Return the rows of `data/grave.yaml` that an action with these marks matches."""
    key = find_key(source, action)
    rows = load_grave(source)
    candidates = (*marks, key, *(f"{key} ({mark})" for mark in marks))
    return tuple(candidate for candidate in candidates if candidate in rows)


@cache
def load_grave(source: Source) -> frozenset[str]:
    """Return a source's rows, with one for each alternative."""
    return frozenset(key for row in read_data("grave").get(source, ()) for key in expand_keys(row))
