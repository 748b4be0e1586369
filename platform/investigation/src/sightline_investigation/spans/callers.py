"""Decides whether calls that fail or are slow are the fault of their caller. By default, they are the callee's.

They are the caller's if only one of its versions or pods has them, it gives up too early or calls a new address in
vain, most of its connections are bad, it lacks CPU, or the callee serves its other clients as before.
"""

from typing import TYPE_CHECKING

from sightline_investigation.triggers import is_prompt

if TYPE_CHECKING:
    from sightline_investigation.spans.facts import Facts, Origin
    from sightline_investigation.spans.findings import Part

_MIN_HEALTHY_CALLS = 20
"""Fewer calls of other clients do not show that a callee is healthy."""
_MIN_SIMILAR_RISE = 0.25
"""Another connection counts as bad, too, if it rose by this share of a bad one's rise."""
_NEARLY_ALL = 0.9
"""If this share of one client's calls fails, the fault is in its settings and not in some statements."""


def blame_caller(facts: Facts, part: Part) -> Origin | None:
    """Return the part as its caller's, if that is where it arises."""
    trigger = facts.find_trigger(part, part.callee, part.service) if part.callee else None
    is_callees = trigger and trigger.service == part.callee and not is_in_some_instances(facts, part)
    if not part.callee or part.kind == "wait" or is_callees:
        return None
    caller, failures = part.service, facts.failures.get(part)
    title = f"The calls of {caller} to {part.callee} {'fail' if failures else 'are slow'}"
    is_changed = trigger is not None and trigger.service == caller and is_prompt(trigger, facts.onsets[part])
    if failures and failures.impatient:
        title = f"{caller} gives up on {part.callee} sooner than before"
        return facts.give(part, caller, title, certain=failures.outlasted or is_changed)
    # A driver that has lost its server runs other steps than before, such as connecting, but at the known address.
    is_known = any(row.expected for row in facts.connections if (row.service, row.callee) == (caller, part.callee))
    is_wrong = failures and failures.new and ((failures.unanswered and not is_known) or is_changed)
    if is_wrong or is_in_some_instances(facts, part) or _is_bad_with_all(facts, part):
        return facts.give(part, caller, title)
    if _serves_others(facts, part):
        if is_changed or (failures and failures.ratio >= _NEARLY_ALL):
            return facts.give(part, caller, title, certain=is_changed and failures is not None)
    # A dependency that says that it has failed is believed.
    elif (
        is_changed
        and _count_bad(facts, part, part.callee) == 1
        and not (failures and failures.server_error and part.callee in facts.dependencies)
    ):
        return facts.give(part, caller, title, certain=False)
    return None


def is_in_some_instances(facts: Facts, part: Part) -> bool:
    """Return whether only one version or pod of the caller has the bad calls."""
    return any(
        place.key == "version" or (place.key == "pod" and facts.pods.get(place.value) == part.service)
        for place in facts.confinements[part].proven
    )


def _is_bad_with_all(facts: Facts, part: Part) -> bool:
    """Return whether the caller lacks the CPU to send and receive, or most of its connections are bad."""
    if part.kind == "time" and part.service in facts.starved:
        return part.callee not in facts.starved and part.callee not in facts.dependencies
    bad = _count_bad(facts, part, part.service)
    total = sum(part.service in {connection.service, connection.callee} for connection in facts.connections)
    return bad > max(_count_bad(facts, part, part.callee), total / 2)


def _count_bad(facts: Facts, part: Part, end: str) -> int:
    """Return how many connections of one end of a part are about as bad as it."""
    rises = {
        other: finding.change.after - (finding.change.before or 0)
        for other, finding in facts.parts.items()
        if other.kind == part.kind and other.callee and end in {other.service, other.callee}
    }
    return sum(rise >= _MIN_SIMILAR_RISE * rises[part] for rise in rises.values())


def _serves_others(facts: Facts, part: Part) -> bool:
    """Return whether the callee has no change of its own, and answers enough calls of other services as before."""
    for other, finding in facts.parts.items():
        if (
            other.owner == part.callee
            and other.service != part.service
            and other.kind != "repeats"
            and finding.is_clear
        ):
            return False
    others = [row.calls for row in facts.connections if row.callee == part.callee and row.service != part.service]
    return sum(others) >= _MIN_HEALTHY_CALLS and part.callee not in facts.loads
