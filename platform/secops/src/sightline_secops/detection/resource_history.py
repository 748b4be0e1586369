"""Who created a resource, and how a log was set. That shows whether a call has a grave effect.

Only a workload's removal is excused, because attackers also delete what they have just made, and only that of an ID
which is never used again. What has only a name, such as a trail, is never excused.
"""

import json
from dataclasses import dataclass, field
from typing import Any

from sightline_secops.detection.clock import DAY
from sightline_secops.knowledge.actions import NO_LESS, OWN
from sightline_secops.knowledge.cloudtrail_resources import CREATIONS, LOG_CALLS, LOG_CHANGES, REMOVALS, TRAIL_CALLS
from sightline_secops.knowledge.log_settings import logs_less
from sightline_secops.knowledge.trail_settings import logs_no_less
from sightline_secops.model.events import Event, is_federated

MAX_RESOURCES = 16_384
MAX_TRAILS = 1024
MAX_LOGS = 4096
_MAX_AGE = 7 * DAY


@dataclass(frozen=True, slots=True)
class Ownership:
    """The federated workload, with its role, that alone has created and used a resource; else empty.

    `created` is None if only a use was seen.
    """

    owner: str
    created: float | None


@dataclass(frozen=True, slots=True)
class Trail:
    """The known settings of a trail or another log, as a JSON object, and the time of its last change."""

    settings: str
    changed: float


@dataclass(slots=True)
class ResourceHistory:
    """By the names in `Event.resources`. Of too many, the oldest are forgotten, and so excuse nothing."""

    owners: dict[str, Ownership] = field(default_factory=dict)
    trails: dict[str, Trail] = field(default_factory=dict)
    logs: dict[str, Trail] = field(default_factory=dict)

    def follow(self, event: Event) -> Event:
        """Learn from an event that has resources. Return it without them; if it loses nothing, as another action.

        One of `LOG_CHANGES` keeps its action, and gets the mark `logging-off` if it narrows or redirects its log.
        """
        if event.action in LOG_CALLS and self._follow_log(event) and event.action in LOG_CHANGES:
            event = event._replace(marks=("logging-off", *event.marks))
        if event.action in TRAIL_CALLS:
            if self._follow_trail(event):
                marks = tuple(mark for mark in event.marks if mark != "logging-off")
                event = event._replace(action=event.action + NO_LESS, marks=marks)
        elif event.action in REMOVALS:
            if all(self._is_own(resource, event) for resource in event.resources):
                event = event._replace(action=event.action + OWN)
        elif event.outcome == "ok" and (event.action in CREATIONS or _is_use(event)):
            for resource in event.resources:
                self._note_owner(resource, event)
        return event._replace(resources=(), settings="")

    def _is_own(self, resource: str, event: Event) -> bool:
        known = self.owners.get(resource)
        if known is None or not known.owner or known.created is None:
            return False
        return known.owner == _name_owner(event) and 0 <= event.time - known.created <= _MAX_AGE

    def _note_owner(self, resource: str, event: Event) -> None:
        owner = _name_owner(event)
        known = self.owners.get(resource, Ownership(owner, None))
        created = known.created
        # A repeated request with the same client token returns the old ID, which is not new again.
        if created is None and event.action in CREATIONS:
            created = event.time
        self.owners[resource] = Ownership(owner if owner == known.owner else "", created)
        _trim(self.owners, MAX_RESOURCES)

    def _follow_trail(self, event: Event) -> bool:
        """Note a trail's settings. Return whether the event changes them without a loss."""
        (name,) = event.resources
        last = self.trails.get(name, Trail("{}", event.time))
        old = json.loads(last.settings)
        new = json.loads(event.settings or "{}")
        is_late = event.time < last.changed
        is_harmless = event.action != "cloudtrail:CreateTrail" and logs_no_less(new, {} if is_late else old)
        if event.outcome == "ok":
            # CloudTrail's times are whole seconds. If the order is unknown, so is the result, unless it is the wider.
            if name not in self.trails or event.time > last.changed or (is_harmless and not is_late):
                known = old | new
            else:
                known = {key: value for key, value in old.items() if key not in new}
            self.trails.pop(name, None)
            self.trails[name] = Trail(json.dumps(known if new else {}), max(event.time, last.changed))
            _trim(self.trails, MAX_TRAILS)
        return is_harmless

    def _follow_log(self, event: Event) -> bool:
        """Note a log's settings. Return whether the event may lose something, as any unreadable success may."""
        if not event.settings:
            return event.outcome == "ok"
        name = event.resources[0]
        last = self.logs.get(name, Trail("{}", event.time))
        old = json.loads(last.settings)
        new = json.loads(event.settings)
        if event.outcome == "ok" and event.time >= last.changed:
            self.logs.pop(name, None)
            self.logs[name] = Trail(json.dumps(old | new), event.time)
            _trim(self.logs, MAX_LOGS)
        return logs_less(event.action, new, old)


def _is_use(event: Event) -> bool:
    # AWS's services use a key for whatever is encrypted with it, such as a preview's own log group.
    return event.action not in LOG_CHANGES and not _is_by_aws(event)


def _is_by_aws(event: Event) -> bool:
    # EC2 attaches an encrypted volume with this role. No role of IAM can have a colon in its name.
    return event.kind == "service" or "role/aws:ec2-infrastructure" in event.actor


def _name_owner(event: Event) -> str:
    # The role is a part of it, because a pull request has the same actor as the main branch, but seldom its role.
    return " ".join((event.actor, *event.via[-1:])) if is_federated(event) else ""


def _trim(table: dict[str, Any], limit: int) -> None:
    if len(table) > limit:
        del table[next(iter(table))]
