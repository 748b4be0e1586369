"""What the tables of knowledge say about an event, and the names under which events are remembered."""

import ipaddress
import re
from functools import lru_cache

from sightline_secops.detection.profiles import FOLDER, NETWORK, PLACE, PREFIX, ROLE
from sightline_secops.detection.score_model import weigh_risk
from sightline_secops.knowledge.actions import CONSOLE_PAGE, describe_action
from sightline_secops.knowledge.grave_actions import list_grave
from sightline_secops.knowledge.marks import MARKS
from sightline_secops.model.events import Event, split_actor
from sightline_secops.model.techniques import Meaning

AVERAGE_RISK = 0.3
"""Stands in for the tables when they are switched off."""

MANY_ADDRESSES = "many-addresses:"
"""With a source, the actor of a wave of denied sign-ins."""

MANY_ACTORS = "many-actors:"
"""With a source, the actor of a flood of grave actions."""

_SERVICE_DISCOUNTS = {"cloudtrail": 0.3, "vault": 0.3, "kubernetes": 0.6}
_NODES = "system:nodes"
_BINDING_KEEPERS = ("system:apiserver", "eks:")
"""They keep the built-in bindings. Nodes and controllers do not, and their credentials can be stolen."""
_ROOT_MARKS = frozenset({"root-user", "root-token"})
_MIN_GUESS_RISK = 0.2
_KV_PREFIXES = frozenset({"data", "metadata", "subkeys", "delete", "undelete", "destroy"})
_AWS_SERVICE = re.compile(r"AWS Internal(?:/.*)?|.+\.(?:amazonaws\.com(?:\.cn)?|amazon\.com|aws\.internal)")
_MAX_FOLDER_DEPTH = 3
_VARYING = re.compile(r"(?i)(?<![a-z0-9])(?:[a-z]*[0-9][a-z0-9]*|[a-f]{1,4}(?![a-z0-9]))")
"""A word with a digit, or a few hexadecimal ones: a part of a date, an ID or a hash."""
_AWS_SIGN_INS = frozenset({"signin:ConsoleLogin", "signin:CredentialVerification"})


def find_meaning(event: Event) -> Meaning:
    """Return the riskiest among the meanings of an event's action and marks."""
    meaning = describe_action(event.source, event.action, event.writes)
    for mark in event.marks:
        if mark in MARKS and MARKS[mark].risk > meaning.risk:
            meaning = MARKS[mark]
    return meaning


def weigh_event(event: Event, *, knowledge: bool) -> tuple[float, float, str]:
    """Return an event's risk, the factor of that risk, and its tactic.

    The platform's own services count less, as their credentials are hard to reach. Those of a kubelet are not.
    """
    if not knowledge:
        return AVERAGE_RISK, weigh_risk(AVERAGE_RISK), ""
    meaning = find_meaning(event)
    risk = max(meaning.risk, _MIN_GUESS_RISK) if is_guess(event) else meaning.risk
    factor = weigh_risk(risk) * (
        _SERVICE_DISCOUNTS.get(event.source, 1) if event.kind == "service" and event.group != _NODES else 1
    )
    return risk, factor, meaning.technique.tactic if meaning.technique else ""


def find_grave(event: Event) -> tuple[str, ...]:
    """Return what makes an event grave. An attempt counts, unless anybody could have made it without credentials.

    An attempt has a name of its own, so that a success after it notifies again. Root is used whatever the outcome.
    """
    grave = list_grave(event.source, event.action, event.marks)
    if not grave or (event.outcome != "ok" and (event.kind == "anonymous" or is_sign_in(event))):
        return ()
    if event.source == "kubernetes" and event.kind == "service" and split_actor(event)[1].startswith(_BINDING_KEEPERS):
        return ()
    return tuple(name if event.outcome == "ok" or name in _ROOT_MARKS else f"{name} (attempt)" for name in grave)


def name_habit(event: Event, *, with_cluster: bool = True) -> str:
    """Return the action with its cluster, its marks and a denial: a habit excuses only what has the same of each."""
    notes = (f"in {event.cluster}", *event.marks) if event.cluster and with_cluster else event.marks
    if event.outcome == "denied":
        notes = (*notes, "denied")
    return f"{event.action} ({', '.join(notes)})" if notes else event.action


def is_page(event: Event) -> bool:
    """Whether `console_pages.fold_page` has made an event a part of a page."""
    return event.console and event.action.endswith(CONSOLE_PAGE)


def is_object(event: Event) -> bool:
    """Whether an event's target is an object in S3."""
    return event.action.startswith("s3:") and "/" in event.target and not event.target.startswith("arn:")


def name_groups(event: Event) -> tuple[str, str]:
    """Return the names of an event's peer group, and of all actors of its kind in its source."""
    return f"{event.source} {event.kind} {event.group}", f"{event.source} {event.kind} "


def is_sign_in(event: Event) -> bool:
    """Whether an event is an attempt to authenticate."""
    return event.source == "sign-in" or event.action in _AWS_SIGN_INS or "/login" in event.action


def is_guess(event: Event) -> bool:
    """Whether an event is a refused attempt to authenticate."""
    return event.outcome == "denied" and is_sign_in(event)


@lru_cache(maxsize=8192)
def name_contexts(address: str, place: str, via: tuple[str, ...], cluster: str) -> tuple[str, ...]:
    """Return the keys of an event's network, place and role, as far as it has them: the facet's digit, and a name."""
    names = {
        NETWORK: find_network(address),
        PLACE: "" if place == f"{cluster}/" else place,
        ROLE: via[-1] if via else "",
    }
    return tuple(f"{facet}{name}" for facet, name in names.items() if name)


def name_folder(event: Event) -> str:
    """Return the key of the folder of an object or a KV secret, or nothing. Teams share a mount, not folders."""
    if is_object(event):
        return _name_prefix(event.target.rpartition("/")[0])
    if event.source != "vault" or " kv/" not in event.action:
        return ""
    path = event.target.removeprefix(event.place.removeprefix(f"{event.cluster}/"))
    prefix, _, rest = path.partition("/")
    folder, slash, _ = (rest if prefix in _KV_PREFIXES else path).rpartition("/")
    return f"{FOLDER}{event.place}{folder}{slash}"


@lru_cache(maxsize=8192)
def _name_prefix(path: str) -> str:
    bucket, *folders = path.split("/")[: 1 + _MAX_FOLDER_DEPTH]
    return f"{PREFIX}{bucket}/" + "".join(f"{_VARYING.sub('*', folder)}/" for folder in folders)


@lru_cache(maxsize=8192)
def find_network(address: str) -> str:
    """Return the /24 of a public IPv4 address, the /16 of a private one, the /48 of IPv6, or else the text itself.

    A service of AWS that calls on somebody's behalf has no network.
    """
    if _AWS_SERVICE.fullmatch(address):
        return ""
    parts = address.removeprefix("::ffff:").split(".")
    if len(parts) == 4 and all(len(part) <= 3 and part.isdecimal() for part in parts):
        first, second = int(parts[0]), int(parts[1])
        private = first in {10, 127} or (first, second) == (192, 168) or (first == 172 and 16 <= second < 32)
        shared = first == 100 and 64 <= second < 128
        return f"{first}.{second}.0.0/16" if private or shared else f"{first}.{second}.{parts[2]}.0/24"
    if ":" not in address:
        return address
    try:
        return str(ipaddress.IPv6Network((address, 48), strict=False))
    except ValueError:
        return address
