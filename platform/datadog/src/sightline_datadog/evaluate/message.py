"""Renders the notifications of a monitor: title, message and recipients.

Unknown variables are reported and kept as written. Datadog leaves them empty, so the mistake is easily overlooked.
"""

import html
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from sightline_datadog.evaluate import message_template as template
from sightline_datadog.evaluate.message_eval import NoValueError, evaluate
from sightline_datadog.evaluate.message_handles import Handle, handles, without_handles
from sightline_datadog.evaluate.message_values import MessageContext, build_context, number
from sightline_datadog.evaluate.states import Notification, Occasion, State
from sightline_datadog.ownership import without_mark

TITLES = {
    State.ALERT: "Triggered",
    State.WARN: "Warn",
    State.OK: "Recovered",
    State.NO_DATA: "No data",
    State.NOT_EVALUATED: "Not evaluated",
}
_HIDING = frozenset({"hide_handles", "hide_all"})
_ALWAYS_KNOWN = frozenset({"value", "threshold", "warn_threshold", "ok_threshold", "comparator"})


@dataclass(frozen=True, slots=True)
class Message:
    """A rendered notification.

    Args:
        title: `[Triggered on {host:a}] name`.
        text: the message.
        handles: the recipients.
        faults: problems of the template, such as unknown variables and unclosed blocks.
        priority: 1 to 5, if set by the monitor or by `{{override_priority}}`.
    """

    title: str
    text: str
    handles: tuple[Handle, ...]
    faults: tuple[template.TemplateProblem, ...]
    priority: int | None


def message(body: Mapping[str, Any], notification: Notification, parts: Mapping[str, Any] | None = None) -> Message:
    """Render the message of a notification.

    Args:
        body: the monitor as returned by Datadog's API.
        notification: the notification.
        parts: for composites, the values of their monitors by letter.
    """
    names = build_context(body, notification, parts)
    options = body.get("options") or {}
    written = without_mark(str(body.get("message") or ""))
    escalation = options.get("escalation_message")
    if notification.occasion is Occasion.RENOTIFY and escalation:
        written = str(escalation)
    name, name_problems, _ = render(str(body.get("name") or ""), names)
    text, problems, priority = render(written, names)
    to = handles(text)
    if options.get("notification_preset_name") in _HIDING:
        text = without_handles(text)
    on = ",".join(notification.group) if notification.group and options.get("include_tags", True) else ""
    again = "Re-" if notification.occasion is Occasion.RENOTIFY else ""
    head = f"[{again}{TITLES[notification.after]} on {{{on}}}]" if on else f"[{again}{TITLES[notification.after]}]"
    return Message(f"{head} {name}", text, to, name_problems + problems, priority or names.priority)


def render(text: str, names: MessageContext) -> tuple[str, tuple[template.TemplateProblem, ...], int | None]:
    """Render a template; return the text without empty lines, its problems, and the priority that it sets."""
    nodes, problems = template.parse(text)
    run = _Renderer(names, list(problems))
    made = "".join(map(run.node, nodes))
    lines = [line for line in made.strip().splitlines() if line.strip()]
    return "\n".join(lines), tuple(run.problems), run.priority


@dataclass(slots=True)
class _Renderer:
    """Renders the nodes of a template, and collects problems."""

    names: MessageContext
    problems: list[template.TemplateProblem] = field(default_factory=list)
    priority: int | None = None

    def node(self, node: template.Node) -> str:
        match node:
            case template.Text(text=text):
                return text
            case template.Block():
                inside = node.inside if self.holds(node) is not node.negated else node.otherwise
                return "".join(map(self.node, inside))
            case template.Variable():
                return self.variable(node)

    def holds(self, block: template.Block) -> bool:
        if block.name in self.names.holds:
            return self.names.holds[block.name]
        if block.name in {"is_match", "is_exact_match"}:
            return self.matches(block)
        if block.name == "is_priority":
            return f"P{self.names.priority}" in block.arguments
        self.problems.append(template.TemplateProblem(f"unknown condition `{block.name}`", block.at))
        return False

    def matches(self, block: template.Block) -> bool:
        if len(block.arguments) < 2:
            self.problems.append(
                template.TemplateProblem(f"`{block.name}` requires a variable and a quoted string", block.at)
            )
            return False
        name, *wanted = block.arguments
        value = self.value_of(name, block.at)
        if block.name == "is_match":
            # An empty string matches any non-empty value.
            return any(text in value if text else bool(value) for text in wanted)
        return any(value == text or _same_number(value, text) for text in wanted)

    def value_of(self, name: str, at: tuple[int, int]) -> str:
        value = self.names.text(name)
        if value is None and not name.endswith(".name"):
            value = self.names.text(f"{name}.name")
        if value is None and name not in _ALWAYS_KNOWN:
            self.problems.append(template.TemplateProblem(f"unknown variable `{name}` for this monitor", at))
        return value or ""

    def variable(self, node: template.Variable) -> str:
        match node.name, node.arguments:
            case "eval", (expression, *_):
                return self.computed(expression, node)
            case "local_time", (name, zone, *_):
                return self.local_time(name, zone, node)
            case "override_priority", (priority, *_) if re.fullmatch(r"P[1-5]", priority):
                self.priority = int(priority[1])
                return ""
            case name, ():
                value = self.names.text(name)
                if value is None and name in _ALWAYS_KNOWN:
                    return "n/a"
                if value is not None:
                    # "Variable content is escaped by default". The comparator is not from user data.
                    return value if node.plain or name == "comparator" else html.escape(value)
        what = f"unknown variable `{node.name}` for this monitor"
        self.problems.append(template.TemplateProblem(what, node.at))
        return node.written

    def computed(self, expression: str, node: template.Variable) -> str:
        try:
            made = evaluate(expression, self.names.numbers)
        except NoValueError as error:
            self.problems.append(template.TemplateProblem(str(error), node.at))
            return node.written
        return made if isinstance(made, str) else number(made)

    def local_time(self, name: str, zone: str, node: template.Variable) -> str:
        second = self.names.times.get(name)
        try:
            place = ZoneInfo(zone)
        except ZoneInfoNotFoundError, ValueError, OSError:
            self.problems.append(template.TemplateProblem(f"unknown time zone `{zone}`", node.at))
            return node.written
        if second is None:
            return ""
        # The documented form, `2021-05-31 23:43:27+09:00`.
        return datetime.fromtimestamp(second, UTC).astimezone(place).isoformat(" ")


def _same_number(value: str, wanted: str) -> bool:
    try:
        return float(value) == float(wanted)
    except ValueError:
        return False
