"""How often the members of a group move to an account, a place or a folder that is new for them, or roam.

That peers work somewhere does not make it usual to go there: each developer may keep to their own team's account.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_secops.detection.clock import DAY
from sightline_secops.detection.profiles import FOLDER, NETWORK, PLACE, Moves

if TYPE_CHECKING:
    from sightline_secops.detection.clock import Clock
    from sightline_secops.detection.profiles import Profile
    from sightline_secops.model.events import Event

MANY_NETWORKS = 4
"""Travel does not explain this many new networks in one window."""

_ACCOUNT, _ROAMING = "account", str(NETWORK)
_MOVE_EXPONENTS = {str(PLACE): 0.25, str(FOLDER): 0.25, _ACCOUNT: 0.5, _ROAMING: 0.5}
_MIN_ODDS, _MAX_ODDS = 3.0, 400.0
"""The range to which a group's stays per move are clamped."""


def describe_moves(group: Profile | None, event: Event, actor: Profile | None) -> str:
    """Return a sentence on how seldom a group's members move as an event does; nothing if they often do."""
    account = actor and event.source == "cloudtrail" and _is_new_account(actor, f"{PLACE}{event.place}")
    moves = group.moves.get(_ACCOUNT if account else str(PLACE)) if group else None
    if moves is None or moves.odds < 3 * _MIN_ODDS:
        return ""
    return f"In its group, about 1 visit in {moves.odds:,.0f} is to a new {'account' if account else 'place'}."


def follow_move(actor: Profile, group: Profile, key: str, source: str, clock: Clock) -> float:
    """Count an actor's window in a network, place or folder, and return the factor for how seldom its peers move.

    It is 1 for an edge that the actor has learned, and while the actor or the logs are too young to tell.
    Of networks, only the fourth new one in a window is a move, and those after it.
    """
    if key[0] not in _MOVE_EXPONENTS or clock.age < DAY or (actor.windows < 2 and key[0] != _ROAMING):
        return 1.0
    moved = {key[0]: not actor.contexts[key].windows}
    if key[0] == _ROAMING:
        moved[_ROAMING] &= actor.networks >= MANY_NETWORKS
    elif source == "cloudtrail":
        moved[_ACCOUNT] = moved[key[0]] and _is_new_account(actor, key)
    factor = 1.0
    for kind, new in moved.items():
        moves = group.moves.setdefault(kind, Moves())
        # An actor counts once in a window, or else one search would teach that everybody moves.
        mark = f"{source} {kind} {new}"
        if mark not in actor.counted:
            actor.counted.append(mark)
            moves.count(new=new)
        if new:
            factor *= (min(max(moves.odds, _MIN_ODDS), _MAX_ODDS) / _MIN_ODDS) ** _MOVE_EXPONENTS[kind]
    return factor


def _is_new_account(actor: Profile, place: str) -> bool:
    account = place.partition("/")[0] + "/"
    return not any(edge.windows for name, edge in actor.contexts.items() if name.startswith(account))
