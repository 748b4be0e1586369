"""Proposed widgets, as calls of the methods of `Service`, and the Python that makes these calls."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from sightline_dashboards.service import Service
from sightline_dashboards.widgets import Widget

REQUESTS = "Requests"
DEPENDENCIES = "Dependencies"
LOGS = "Logs"
RUNTIME = "Runtime"
OWN_METRICS = "Own metrics"
MAX_LINE_LENGTH = 88
"""That of ruff and Black, by default."""


@dataclass(frozen=True, slots=True)
class Proposal:
    """A call of a `Service`'s method, and the title of its group. `other` names a service to call it on instead."""

    group: str
    method: str
    arguments: tuple[str, ...] = ()
    options: Mapping[str, str | int] = field(default_factory=dict)
    other: str = ""

    def build(self, service: Service) -> Widget:
        """Return the widget that the call makes."""
        method = getattr(service.other(self.other) if self.other else service, self.method)
        widget: Widget = method(*self.arguments, **self.options)
        return widget

    def write(self, indent: str = "") -> str:
        """Return the call as an item of a tuple, for a variable `service`."""
        receiver = f"service.other({quote(self.other)})" if self.other else "service"
        options = [f"{name}={quote(value)}" for name, value in self.options.items()]
        return write_call(f"{receiver}.{self.method}", [*map(quote, self.arguments), *options], indent, ",")


def propose_basics(operation: str) -> list[Proposal]:
    """Return the widgets that every service with this entry operation has data for."""
    return [Proposal(REQUESTS, method, (operation,)) for method in ("requests", "latency")]


def quote(value: str | int) -> str:
    """Return a Python literal."""
    return json.dumps(value, ensure_ascii=False) if isinstance(value, str) else repr(value)


def write_call(function: str, arguments: Sequence[str], indent: str = "", end: str = "") -> str:
    """Return a call in one line, or with a line for each argument; formatters leave both as they are."""
    line = f"{indent}{function}({', '.join(arguments)}){end}"
    # In bytes, because a formatter counts some letters as two columns.
    if len(line.encode()) <= MAX_LINE_LENGTH:
        return line
    lines = "".join(f"{indent}    {argument},\n" for argument in arguments)
    return f"{indent}{function}(\n{lines}{indent}){end}"
