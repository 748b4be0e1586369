"""Runs rules on raw records, some thousands at a time, in an SQLite database in memory."""

import hashlib
import ipaddress
import json
import re
import sqlite3
from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Any

from sightline_secops.events.sources.fields import find_text
from sightline_secops.model.events import Event, Source
from sightline_secops.sigma.fields import Fields
from sightline_secops.sigma.matches import MAX_ACTORS, Match
from sightline_secops.sigma.rules import Rule, Skipped, describe_error
from sightline_secops.sigma.sql import SCHEMA, clean, to_sql

_MAX_BATCH_RECORDS = 4000
_MAX_BATCH_CHARACTERS = 8_000_000
_KEPT_DAYS = 7
_SESSION = re.compile(r"arn:[^/]+:assumed-role/([^/]+)/(?!(?:i-[0-9a-f]+|[0-9a-f]{32})\Z).+")
"""Not those of EC2 instances and ECS tasks: a fleet is one actor."""


class _Batch:
    """The rules of one source, and the records that wait for them."""

    def __init__(self, source: Source) -> None:
        self.fields = Fields(source)
        self.queries: list[tuple[Rule, str]] = []
        self.events: list[Event] = []
        self.rows: list[tuple[int, str | None, str | None, int]] = []
        self.characters = 0


class Matcher:
    """Collects what rules match. The result does not depend on when it is taken.

    Attributes:
        rules: The rules that run.
        skipped: Those that could not be converted.
    """

    def __init__(self, rules: Iterable[Rule]) -> None:
        self.rules: list[Rule] = []
        self.skipped: list[Skipped] = []
        self._batches: dict[Source, _Batch] = {}
        self._matches: dict[str, Match] = {}
        self._actors: dict[str, dict[str, list[str]]] = {}
        self._database = sqlite3.connect(":memory:", cached_statements=4096)
        self._database.executescript(SCHEMA)
        self._database.create_function("is_match", 3, _is_match, deterministic=True)
        self._database.create_function("is_within", 2, _is_within, deterministic=True)
        self._database.create_function("number", 1, _read_number, deterministic=True)
        for rule in rules:
            batch = self._batches.setdefault(rule.source, _Batch(rule.source))
            try:
                query = to_sql(rule.condition, batch.fields.number)
                self._database.execute(query)
            except (NotImplementedError, RecursionError, sqlite3.Error) as error:
                self.skipped.append(Skipped(rule.place, rule.title, describe_error(error)))
            else:
                batch.queries.append((rule, query))
                self.rules.append(rule)

    def inspect(self, record: Mapping[str, Any], event: Event) -> None:
        """Add a raw record, with the event that it is."""
        batch = self._batches.get(event.source)
        if batch is None:
            return
        index = len(batch.events)
        batch.events.append(_name_session(record, event))
        for field, value in batch.fields.read(record):
            if value is None:
                batch.rows.append((field, None, None, index))
            else:
                text = value if value.isascii() and "\0" not in value else clean(value)
                batch.rows.append((field, text.lower(), text, index))
                batch.characters += len(text)
        if index >= _MAX_BATCH_RECORDS or batch.characters > _MAX_BATCH_CHARACTERS:
            self._run(batch)

    def take(self) -> list[Match]:
        """Return what was matched since the last call; `Match.join` adds it to an earlier match with the same ID."""
        for batch in self._batches.values():
            self._run(batch)
        matches, self._matches = self._matches, {}
        return list(matches.values())

    def snapshot(self) -> bytes:
        """Return which actors have a match of their own on the last days; valid after `take`."""
        self._actors = {day: self._actors[day] for day in sorted(self._actors, key=int)[-_KEPT_DAYS:]}
        return json.dumps(self._actors).encode()

    def restore(self, saved: bytes) -> None:
        """Continue from a snapshot."""
        self._actors = json.loads(saved)

    def close(self) -> None:
        """Free the database."""
        self._database.close()

    def _run(self, batch: _Batch) -> None:
        if not batch.events:
            return
        self._database.executemany("INSERT INTO records VALUES (?)", zip(range(len(batch.events))))
        self._database.executemany("INSERT INTO fields VALUES (?, ?, ?, ?)", batch.rows)
        for rule, query in batch.queries:
            for (index,) in sorted(self._database.execute(query)):
                self._add(rule, batch.events[index])
        self._database.rollback()
        batch.events, batch.rows, batch.characters = [], [], 0

    def _add(self, rule: Rule, event: Event) -> None:
        day = str(int(event.time // 86400))
        actors = self._actors.setdefault(day, {}).setdefault(rule.id, [])
        if event.actor not in actors and len(actors) < MAX_ACTORS:
            actors.append(event.actor)
        actor = event.actor if event.actor in actors else ""
        name = "sigma-" + hashlib.sha256(ascii((rule.id, day, actor)).encode()).hexdigest()[:12]
        about = (rule.id, rule.title, rule.level, rule.tags, rule.description)
        first = (event.source, event.action, event.outcome, event.target, event.place, event.address)
        match = Match(name, *about, actor, event.time, event.time, 1, *first, event.id, event.origin)
        self._matches[name] = self._matches[name].join(match) if name in self._matches else match


def _name_session(record: Mapping[str, Any], event: Event) -> Event:
    """Return the event with its session as the actor if only the role is known, which several people may share."""
    if ":role/" not in event.actor:
        return event
    session = _SESSION.fullmatch(find_text(record, "userIdentity", "arn"))
    return event._replace(actor=session[0]) if session and event.actor.endswith(f"/{session[1]}") else event


_compile = lru_cache(maxsize=None)(re.compile)
_read_network = lru_cache(maxsize=None)(ipaddress.ip_network)


def _is_match(text: str | None, pattern: str, flags: int) -> bool:
    return text is not None and _compile(pattern, flags).search(text) is not None


def _is_within(text: str | None, network: str) -> bool:
    address = _read_address(text) if text and len(text) < 64 else None
    return address is not None and address in _read_network(network)


@lru_cache(maxsize=4096)
def _read_address(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    try:
        address = ipaddress.ip_address(text)
    except ValueError:
        return None
    return (address.ipv4_mapped or address) if isinstance(address, ipaddress.IPv6Address) else address


def _read_number(text: str | None) -> float | None:
    try:
        return float(text or "")
    except ValueError:
        return None
