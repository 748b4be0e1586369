"""Writes whom the alerts of a generated spec notify. Other environments do not get production's handles."""

import re
import textwrap
from collections.abc import Sequence
from dataclasses import dataclass

from sightline_core.yaml_writer import format_list, format_string
from sightline_slo.suggestions.discovery import is_production

_NOTIFY_LINE = re.compile(r"^(( +)(?:# )?notify: .*)$(\n +page_alert:\n +disable: true)?", re.MULTILINE)


@dataclass(frozen=True, slots=True)
class Routing:
    """The handles of all alerts, those that pages and tickets have instead, and `alerting.combine`."""

    notify: Sequence[str] = ()
    pages: Sequence[str] = ()
    tickets: Sequence[str] = ()
    combine: bool = False

    @property
    def handles(self) -> dict[str, Sequence[str]]:
        """The lists that are not empty, by the names of their variables."""
        lists = {"handles": self.notify, "page_handles": self.pages, "ticket_handles": self.tickets}
        return {name: handles for name, handles in lists.items() if handles}


def list_paging(envs: Sequence[str]) -> list[str]:
    """Return the values of the tag `env` that are named like production, else the first."""
    return list(dict.fromkeys(filter(is_production, envs))) or list(envs[:1])


def route_alerts(spec: str, routing: Routing, envs: Sequence[str] = ()) -> str:
    """Return the text of a generated spec with a routing, whose handles only apply to `list_paging(envs)`."""
    paging = list_paging(envs)
    lists = {name: format_list(handles) for name, handles in routing.handles.items()}
    if lists and set(paging) != set(envs):
        values = ", ".join(f"{name}: {format_string(' '.join(handles))}" for name, handles in routing.handles.items())
        head = [
            "vars:",
            *(f'  {name}: ""  # other environments notify nobody' for name in lists),
            "env_vars:",
            *(f"  {format_string(env)}: {{{values}}}" for env in paging),
        ]
        spec = spec.replace("\nslos:\n", "\n".join(["", *head, "slos:", ""]), 1)
        lists = {name: f'["${{{name}}}"]' for name in lists}

    def write(found: re.Match[str]) -> str:
        line, indent, is_disabled = found.groups()
        fields = [f"notify: {lists['handles']}"] if routing.notify else []
        page = ["disable: true"] if is_disabled else []
        # The alert on missing traffic uses these handles even then.
        page += [f"notify: {lists['page_handles']}"] if routing.pages else []
        if page:
            fields.append("\n  ".join(["page_alert:", *page]))
        if routing.tickets:
            fields.append(f"ticket_alert:\n  notify: {lists['ticket_handles']}")
        if routing.combine:
            fields.append("combine: true  # one page for all paging windows")
        hint = [] if lists else [line]
        return "\n".join([*hint, *(textwrap.indent(field, indent) for field in fields)])

    return _NOTIFY_LINE.sub(write, spec)
