"""Builders of monitors in the form of Datadog's API."""

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

PAGE_PRIORITY, TICKET_PRIORITY = 1, 3
RENOTIFY_MINUTES = 60
RENOTIFY_WHILE_ALERTING = {"renotify_interval": RENOTIFY_MINUTES, "renotify_statuses": ["alert"]}
MAX_COMPOSITE_PARTS = 10
COMBINED_PAGE = "alerting.combine:true"
"""The tag of the composite monitor that pages for all paging windows of an SLO."""
WINDOW_PART = "part:window"
"""The tag of a window's monitor, if such a composite monitor pages in its place."""
GUARD_PARTS = frozenset({"part:burn", "part:events", "part:failures"})
SITE_PART = "part:site."
"""How the tag of a check's monitor begins, if the monitors with the tag `site:NAME` notify in its place."""

_CHECK_RUNS = re.compile(r"\.last\((\d+)\)\.count_by_status\(\)$")
_TYPES_BY_FUNCTION = {"logs": "log alert", "burn_rate": "slo alert", "error_budget": "slo alert"}


def build_monitor(
    name: str, query: str, message: str, *, tags: Iterable[str], priority: int | None, options: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the body of a monitor, whose type and critical threshold follow from its query.

    The query is on metrics, logs or an SLO and ends with a space and its threshold; or it comes from
    `build_check_query`; or it combines references such as `${monitor:key}`.
    """
    if query.lstrip("(").startswith("${monitor:"):
        kind = "composite"
    elif runs := _CHECK_RUNS.search(query):
        kind = "service check"
        options = {"thresholds": {"critical": int(runs[1]) - 1, "ok": 1}, **options}
    else:
        kind = _TYPES_BY_FUNCTION.get(query.partition("(")[0], "query alert")
        options = {"thresholds": {"critical": json.loads(query.rpartition(" ")[2])}, **options}
    body: dict[str, Any] = {"type": kind, "name": name, "query": query, "message": message, "tags": list(tags)}
    if priority is not None:
        body["priority"] = priority
    return body | {"options": dict(options)}


def build_check_query(check: str, scope: str, failures: int) -> str:
    """Return the query for a service check that fails several times in a row in one pod. `scope` is like `a:1,b:2`."""
    tags = ",".join(f'"{tag}"' for tag in scope.split(","))
    return f'"{check}".over({tags}).by("pod_name").last({failures + 1}).count_by_status()'


@dataclass(frozen=True, slots=True)
class RunbookMonitor:
    """A monitor of infrastructure, which pages or opens a ticket, and links a runbook.

    Args:
        key: identifies it among the monitors of its subject, and must not change.
        title: what is wrong, such as "no leader".
        query: see `build_monitor`.
        summary: the first paragraph of the message.
        runbook: the name of the runbook.
        page: whether it is urgent, and notifies again every hour.
        warning: the threshold for a warning.
        alert_on_no_data: whether missing data notifies, too.
        options: further options of Datadog.
    """

    key: str
    title: str
    query: str
    summary: str
    runbook: str
    page: bool = False
    warning: float | None = None
    alert_on_no_data: bool = False
    options: Mapping[str, Any] = field(default_factory=dict)

    def build_body(
        self, subject: str, *, runbook_url: str, notify: Iterable[str], tags: Iterable[str], defaults: Mapping[str, Any]
    ) -> dict[str, Any]:
        """Return the body, whose name starts with `subject`. The monitor's own options override `defaults`."""
        options = {**defaults, **self.options}
        if not _CHECK_RUNS.search(self.query):
            options["require_full_window"] = False
        if self.alert_on_no_data:
            options["on_missing_data"] = "show_and_notify_no_data"
        if self.page:
            options |= {"renotify_interval": RENOTIFY_MINUTES, "renotify_statuses": ["alert", "no data"]}
        paragraphs = (self.summary, f"Runbook: {runbook_url}", " ".join(notify))
        body = build_monitor(
            f"{subject}: {self.title}",
            self.query,
            "\n\n".join(filter(None, paragraphs)),
            tags=sorted([*tags, f"runbook:{self.runbook}"]),
            priority=PAGE_PRIORITY if self.page else TICKET_PRIORITY,
            options=options,
        )
        if self.warning is not None:
            body["options"]["thresholds"]["warning"] = self.warning
        return body
