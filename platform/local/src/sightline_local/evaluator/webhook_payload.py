"""The payload of a webhook."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from sightline_datadog.evaluate import states
from sightline_datadog.evaluate.message import TITLES, message
from sightline_datadog.evaluate.states import Occasion, State
from sightline_local.evaluator.recipients import list_rule_recipients

_TYPES = {State.ALERT: "error", State.WARN: "warning", State.OK: "success"}
_BEFORE_PATH = re.compile(r"(?<=\]\()(?=/(?!/))")


@dataclass(frozen=True, slots=True)
class Notification:
    """A notification; `at` in Unix seconds, `scope` the tags of the monitor's group.

    `handles` are those of the message, and `rule_recipients` those that notification rules add.
    """

    monitor_id: str
    title: str
    text: str
    before: State
    after: State
    at: int
    reason: str
    tags: tuple[str, ...]
    scope: tuple[str, ...] = ()
    handles: tuple[str, ...] = ()
    again: bool = False
    rule_recipients: tuple[str, ...] = ()

    @property
    def recipients(self) -> list[str]:
        """Whom Datadog would notify."""
        return list(dict.fromkeys((*self.handles, *self.rule_recipients)))

    def as_data(self, address: str = "") -> dict[str, Any]:
        """Return the payload as JSON values, with the names of the variables of Datadog's webhooks where they exist.

        Links begin with the backend's `address`, since a receiver cannot follow relative ones.
        """
        return {
            "alert_id": self.monitor_id,
            "alert_transition": f"Re-{TITLES[self.after]}" if self.again else TITLES[self.after],
            "alert_type": _TYPES.get(self.after, "info"),
            "alert_scope": ",".join(self.scope),
            "title": self.title,
            "body": _BEFORE_PATH.sub(address, self.text),
            "link": f"{address}/monitors/{self.monitor_id}",
            "date": self.at * 1000,
            "from": self.before,
            "to": self.after,
            "reason": self.reason,
            "tags": list(self.tags),
            "handles": list(self.handles),
            "recipients": self.recipients,
        }


def render_notification(
    monitor: Mapping[str, Any],
    event: states.Notification,
    parts: Mapping[str, Any] | None = None,
    rules: Iterable[Mapping[str, Any]] = (),
) -> Notification:
    """Render a monitor's message. `parts` are the values of a composite monitor's parts by letter.

    `rules` are the attributes of the notification rules.
    """
    rendered = message(monitor, event, parts)
    return Notification(
        str(monitor["id"]),
        rendered.title,
        rendered.text or event.group_state.reason,
        event.before,
        event.after,
        event.at,
        event.group_state.reason,
        tuple(monitor.get("tags") or ()),
        event.group,
        tuple(handle.text for handle in rendered.handles),
        again=event.occasion is Occasion.RENOTIFY,
        rule_recipients=tuple(list_rule_recipients(rules, monitor.get("tags") or (), event)),
    )
