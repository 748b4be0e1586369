"""Follows each part that grew to where its growth arises.

A part stays with its owner, unless one of these explains it better:

- a node, zone or tenant that has the bad spans of several services;
- for a time-out, the part in which the time went;
- for waiting in or before a service, the part that holds its workers or connections;
- for failures without a call, the callee that can no longer be used;
- for a slow callee, a client that has multiplied its load;
- for more calls, the cache or callee that they make up for;
- for calls that fail or are slow, their caller: see `callers`;
- a service on its path that was changed just when it began to grow.
"""

import json
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace

from sightline_investigation.model import Change, Kind
from sightline_investigation.ranking import MIN_SCORE, find_paths, name_effect
from sightline_investigation.spans.callers import blame_caller, is_in_some_instances
from sightline_investigation.spans.duckdb_tables import Database
from sightline_investigation.spans.facts import Facts, Origin
from sightline_investigation.spans.failures import mentions_address
from sightline_investigation.spans.findings import Finding, Part
from sightline_investigation.spans.places import find_shared_place, find_unreached_place
from sightline_investigation.triggers import choose_surge, is_prompt

_MIN_HELD = 0.5
"""The workers or connections that a part must hold on top, on average, to make others wait. A pool has at least one."""
_MIN_HOLDING_FACTOR = 3
"""Calls hold a pool if they take this many times as long. A service that lacks CPU measures them a little longer."""
_MIN_WAITED = 0.25
"""The share of a failed request's time that a part must add, to be what the request waited for."""
_MAX_REMAINING_CALLS = 0.5
"""A circuit breaker or a cache lets at most this share of the requests through."""
_PLACES: dict[str, tuple[Kind, str]] = {"node": ("node", "on"), "zone": ("zone", "in"), "tenant": ("tenant", "of")}
_ADDED_TIME = """
SELECT kind, service, callee, sum(ms), sum(ms * weight) FROM (
    SELECT *, unnest(['time', 'repeats']) AS kind, unnest([extra_ms, repeated_ms]) AS ms FROM work
    WHERE during AND list_contains($services, service) AND trace IN ({traces}))
GROUP BY ALL ORDER BY 5 DESC, 1, 2, 3
"""
_BUSY_TIME = (
    "SELECT coalesce(sum(self_ms * weight), 0) FROM work WHERE during AND service = $service AND callee = $callee"
)
_LISTED_TRACES = """SELECT unnest(from_json($traces, '["UBIGINT"]'))"""
_TRACES_OF_SERVICE = "SELECT trace FROM requests WHERE service = $service"


@dataclass(frozen=True, slots=True)
class Attribution:
    """The findings with their true owners, the origin of each part, and the kind of each owner that is no service."""

    facts: Facts
    findings: Sequence[Finding]
    origins: Mapping[Part, Origin]
    kinds: Mapping[str, Kind]


def attribute(
    sample: Database, facts: Facts, findings: Sequence[Finding], calls: Collection[tuple[str, str]], window_s: float
) -> Attribution:
    """Return the origins. A finding whose part arises elsewhere suffers from that owner, or is given to it."""
    tracer = _Tracer(sample, facts, calls, window_s)
    origins = {part: tracer.follow(part) for part in facts.parts}
    # A place has many parts, and those that hardly grew would hide the others.
    result = {
        origin.finding.change: origin.finding
        for origin in origins.values()
        if origin.finding.change.score >= MIN_SCORE or tracer.kinds.get(origin.finding.change.service) not in _PLACES
    }
    for finding in findings:
        origin = origins.get(finding.part) if finding.part else None
        owner = origin.finding.change.service if origin else finding.change.service
        if owner == finding.change.service:
            result.setdefault(finding.change, finding)
        # Calls that are bad for another reason say nothing about their callee.
        elif not (finding.part and finding.part.callee):
            change = replace(finding.change, suffers_from=(owner,))
            result[change] = replace(finding, change=change)
    return Attribution(facts, list(result.values()), origins, tracer.kinds)


class _Tracer:
    def __init__(self, sample: Database, facts: Facts, calls: Collection[tuple[str, str]], window_s: float) -> None:
        self._sample = sample
        self._facts = facts
        self._calls = calls
        self._window_ms = window_s * 1000
        self.kinds = dict(facts.dependencies)
        self._steps: dict[Part, Part | Origin] = dict(self._find_place())

    def follow(self, part: Part) -> Origin:
        """Return the end of the chain of explanations; in a circle, its last new part."""
        seen = [part]
        while True:
            if part not in self._steps:
                self._steps[part] = self._explain(part)
            step = self._steps[part]
            if isinstance(step, Origin):
                return self._add_trigger(part, step)
            if step in seen:
                return self._add_trigger(part, Origin(self._facts.parts[part], certain=False))
            part = step
            seen.append(part)

    def _find_place(self) -> dict[Part, Origin]:
        facts = self._facts
        strong = {part for part, finding in facts.parts.items() if finding.change.score >= MIN_SCORE}
        shared = find_shared_place(facts.confinements, strong)
        unanswered: Counter[str] = Counter()
        for part, failures in facts.failures.items():
            if failures.unanswered and part.callee not in facts.dependencies and not is_in_some_instances(facts, part):
                unanswered[part.callee] += failures.total
        if len(unanswered) > 1 and (unreached := find_unreached_place(self._sample, unanswered)):
            shared = unreached[0], {part for part in facts.parts if part.callee in unreached[1]}
        if shared is None:
            return {}
        place, parts = shared
        self.kinds[place.value], preposition = _PLACES[place.key]
        where = f"{preposition} the {place.key} {place.value}"
        return {
            part: facts.give(part, place.value, f"{'Errors' if part.kind == 'failure' else 'Slow requests'} {where}")
            for part in parts
        }

    def _explain(self, part: Part) -> Part | Origin:
        facts = self._facts
        if part.kind == "repeats":
            return self._find_replaced(part) or Origin(facts.parts[part])
        if part.kind == "failure":
            step = self._find_awaited(part) or blame_caller(facts, part) or self._find_unused(part)
        else:
            step = self._find_load(part) or blame_caller(facts, part)
            step = step or self._find_holder(part) or self._find_unused(part)
        return step or Origin(facts.parts[part])

    def _add_trigger(self, part: Part, origin: Origin) -> Origin:
        """Return an origin with the change that set it off. That of another service leaves doubt about the owner."""
        facts = self._facts
        owner = origin.finding.change.service
        if not facts.changes or self.kinds.get(owner) in _PLACES:
            return origin
        upstream = find_paths(((callee, caller) for caller, callee in self._calls), [part.service, owner])
        # A service also fails on what its callees answer, whether its own span or its caller's shows that.
        has_served = not part.callee or origin.finding.change.signal == "errors"
        callees = [callee for caller, callee in self._calls if caller == owner and has_served]
        direct = [owner, part.service] if part.callee else [owner]
        trigger = facts.find_trigger(part, *direct, around=[*upstream, *callees])
        if trigger is None:
            surge = choose_surge(facts.changes, facts.onsets[part], upstream)
            return replace(origin, trigger=surge if surge and self._is_crowded(part) else None)
        if trigger.service in {owner, ""}:
            return replace(origin, certain=origin.certain and facts.is_convincing(part, trigger), trigger=trigger)
        if not is_prompt(trigger, facts.onsets[part]):
            return replace(origin, certain=False)
        if owner not in self.kinds:
            origin = facts.give(part, trigger.service, name_effect(origin.finding.change, trigger))
        return replace(origin, certain=False, trigger=trigger)

    def _is_crowded(self, part: Part) -> bool:
        """Return whether requests overlap in a part. If they do not, they cannot slow each other down."""
        if part.kind != "time":
            return part.kind == "wait"
        ((busy_ms,),) = self._sample.rows(_BUSY_TIME, service=part.service, callee=part.callee)
        return bool(busy_ms >= self._window_ms)

    def _list_longest(self, service: str, selection: str, **parameters: str) -> list[tuple[Part, float, float]]:
        """Return the parts in and below a service with their added time in some traces, sampled and in all."""
        below = list(find_paths(self._calls, [service]))
        rows = self._sample.rows(_ADDED_TIME.format(traces=selection), services=below, service=service, **parameters)
        return [(Part(*row[:3]), row[3], row[4]) for row in rows if Part(*row[:3]) in self._facts.parts]

    def _find_awaited(self, part: Part) -> Part | None:
        failures = self._facts.failures[part]
        waiting = failures.waiting or []
        if len(waiting) <= failures.total / 2:
            return None
        rows = self._list_longest(part.service, _LISTED_TRACES, traces=json.dumps(waiting))
        if not rows or rows[0][1] / len(waiting) < _MIN_WAITED * failures.request_ms:
            return None
        longest = rows[0][0]
        # A service's own errors, or its silence, say more than its time does.
        if longest == part._replace(kind="time") and part.callee not in self.kinds:
            step = self._steps.setdefault(longest, self._explain(longest))
            if isinstance(step, Origin) and step.finding == self._facts.parts[longest]:
                return None
        return longest

    def _find_holder(self, part: Part) -> Part | None:
        service = part.owner
        if service in self.kinds or service in self._facts.starved:
            return None
        for holder, _, held_ms in self._list_longest(service, _TRACES_OF_SERVICE):
            change = self._facts.parts[holder].change
            if held_ms < _MIN_HELD * self._window_ms:
                break
            # Inside a service, requests wait only for the connections to its own callees.
            holds_pool = holder.service == service and holder.callee and holder.kind == "time"
            is_slow = change.after >= _MIN_HOLDING_FACTOR * (change.before or 0)
            if holder != part and (part.callee or (holds_pool and is_slow)):
                return holder
        return None

    def _find_unused(self, part: Part) -> Part | Origin | None:
        """Return the callee behind an open circuit breaker, or the store for whose connections a service waits."""
        facts = self._facts
        if part.callee or Part("failure", part.service) not in facts.parts:
            return None
        unused = {
            (row.service, row.callee) for row in facts.connections if row.calls <= _MAX_REMAINING_CALLS * row.expected
        }
        for other, finding in facts.parts.items():
            if other.service == part.service and other[1:] in unused and other.kind != "repeats" and finding.is_clear:
                return other
        for store in (row.callee for row in facts.connections if row.service == part.service):
            if facts.dependencies.get(store, "external") == "external":
                continue
            failing = [
                other.service for other in facts.failures if not other.callee and (other.service, store) in unused
            ]
            is_named = mentions_address(self._sample, part, store)
            if (is_named and not facts.find_trigger(part, part.service)) or (
                part.service in failing and len(failing) > 1
            ):
                return facts.give(part, store, f"{store} does not answer", certain=is_named)
        return None

    def _find_load(self, part: Part) -> Part | Origin | None:
        callee = part.owner
        load = self._facts.loads.get(callee)
        if load is None:
            return None
        if (repeats := Part("repeats", load.client, callee)) in self._facts.parts:
            return repeats
        # A dependency that a job fills directly is named itself, with that job as its client.
        if not load.tenant and (not load.root or (load.root == load.client and callee in self.kinds)):
            return None
        source = load.tenant or load.root
        if load.tenant:
            self.kinds[source] = "tenant"
        text = f"load that {source} puts on {callee}, where 100 % is all of its usual load"
        change = Change(source, "traffic", text, load.before, load.after, "ratio", self._facts.parts[part].change.score)
        return Origin(Finding(change, title=f"{'The tenant ' if load.tenant else ''}{source} overloads {callee}"))

    def _find_replaced(self, part: Part) -> Part | Origin | None:
        """Return the cache that no longer spares these calls, or the callee whose failures they retry or replace."""
        facts = self._facts
        change = facts.parts[part].change
        used = [
            row.callee
            for row in facts.connections
            if row.service == part.service and change.operation in row.operations
        ]
        caches = [name for name in used if self.kinds.get(name) == "cache" and name != part.callee]
        was_spared = 0 < (change.before or 0) <= _MAX_REMAINING_CALLS * change.after
        for callee in [*caches, *used]:
            failing = Part("failure", part.service, callee)
            if failing in facts.parts and facts.parts[failing].is_clear:
                return failing
            if callee in caches and was_spared and part.callee and not facts.find_trigger(part, part.service):
                return Origin(_describe_misses(facts.parts[part], callee), certain=len(caches) == 1)
        return None


def _describe_misses(finding: Finding, cache: str) -> Finding:
    """Return more calls behind a cache as its hit rate: spans do not say what it answered."""
    change = finding.change
    before, after = (1 - calls / max(change.after, 1) for calls in (change.before or 0, change.after))
    text = f"hit rate of {change.service}, judged by its {change.text}"
    return replace(
        finding,
        change=Change(cache, "calls", text, before, after, "ratio", change.score, change.operation),
        observations=f"SELECT * REPLACE ((value = 0)::INT AS value) FROM ({finding.observations})",
        title=f"{change.service} misses its cache {cache}",
    )
