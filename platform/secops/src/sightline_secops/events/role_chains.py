"""Follows role chains back to whoever began them.

Sessions are learned when their records are read, and looked up when events are delivered. So it does not matter in
which order the records of one reorder buffer arrive, nor that CloudTrail's times are whole seconds.
"""

from functools import lru_cache
from typing import NamedTuple

import msgspec

from sightline_secops.events.lru_table import LruTable, digest
from sightline_secops.events.sources.parse_result import PARTIAL, ParseResult, make_event
from sightline_secops.model.events import ActorKind, Event

CAPACITY = 8 << 20
"""In bytes, for each of two generations: about 20,000 sessions. So many are kept however old they are."""
_ENTRY_BYTES = 90
_MAX_HOPS = 8
_AMBIGUOUS = b""
_ACTOR, _KIND, _GROUP, _VIA = map(Event._fields.index, ("actor", "kind", "group", "via"))


class _Owner(NamedTuple):
    """Who created a session, through which roles, and with which session, if that is not known yet."""

    actor: str
    kind: ActorKind
    group: str
    via: tuple[str, ...]
    uses: tuple[int, ...]
    is_provisional: bool


_decode = lru_cache(maxsize=1024)(msgspec.msgpack.Decoder(_Owner).decode)


@lru_cache(maxsize=4096)
def identify(names: tuple[str, ...]) -> tuple[int, ...]:
    """Return the keys for the names of a session."""
    return tuple(map(digest, names))


class Sessions:
    """The owners of sessions. All state is in `table`."""

    def __init__(self, table: LruTable[bytes]) -> None:
        self._table = table

    def learn(self, parsed: ParseResult) -> None:
        """Remember the session that a request created."""
        event = parsed.event
        if parsed.heir:
            owner = _Owner(parsed.heir, "workload", event.group, (), (), is_provisional=False)
        elif event.source == "vault":
            # Of the aliases of an entity, the first names it.
            owner = _Owner(event.actor, event.kind, event.group, (), (), is_provisional=True)
        else:
            uses = identify(parsed.uses)
            owner = _Owner(event.actor, event.kind, event.group, event.via, uses, parsed.part == PARTIAL)
            # Resolved now if possible, so that a chain of any length needs no earlier link.
            if (root := self._follow(uses)) and not root.is_provisional:
                owner = root._replace(via=_join(root.via, owner.via), is_provisional=owner.is_provisional)
        value = msgspec.msgpack.encode(owner)
        for rank, key in enumerate(identify(parsed.issues)):
            self._put(key, self._choose(self._table.get(key), value, is_unique=rank == 0))

    def knows(self, uses: tuple[int, ...]) -> bool:
        """Return whether `resolve` may change an event."""
        return not (self._table.new.keys().isdisjoint(uses) and self._table.old.keys().isdisjoint(uses))

    def resolve(self, event: Event, uses: tuple[int, ...], *, renew: bool = True) -> Event:
        """Return the event with the actor at the start of its chain. With `renew`, the chain is kept for longer."""
        root = self._follow(uses, renew=renew)
        if root is None:
            return event
        group = root.group if event.source == "cloudtrail" and root.group != "aws-services" else event.group
        via = _join(root.via, event.via)
        if root.actor == event.actor and (root.kind, group, via) == (event.kind, event.group, event.via):
            return event
        fields = list(event)  # `_replace` takes three times as long
        fields[_ACTOR], fields[_KIND], fields[_GROUP], fields[_VIA] = root.actor, root.kind, group, via
        return make_event(fields)

    def _choose(self, known: bytes | None, value: bytes, *, is_unique: bool) -> bytes:
        if known is None:
            return value
        if known == _AMBIGUOUS:
            return known
        old, new = _decode(known), _decode(value)
        if new.is_provisional:
            return known
        # Two callers may choose the same session name in the same second. Only the access key tells them apart.
        return value if is_unique or old.is_provisional or old[:5] == new[:5] else _AMBIGUOUS

    def _follow(self, uses: tuple[int, ...], *, renew: bool = True) -> _Owner | None:
        root = None
        for _ in range(_MAX_HOPS):
            for key in uses:
                if value := self._table.get(key):
                    if renew:
                        self._put(key, value)
                    break
            else:
                break
            owner = _decode(value)
            root = owner._replace(via=_join(owner.via, root.via)) if root else owner
            if not (uses := owner.uses):
                break
        return root

    def _put(self, key: int, value: bytes) -> None:
        self._table.put(key, value, len(value) + _ENTRY_BYTES)


def _join(first: tuple[str, ...], then: tuple[str, ...]) -> tuple[str, ...]:
    """Return the roles of two parts of a chain: each once, at its last place, and only the last ones of many."""
    return (*(role for role in first if role not in then), *then)[-_MAX_HOPS:] if first else then
