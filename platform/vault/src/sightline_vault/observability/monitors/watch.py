"""The definition of a monitor, and its conversion to a Datadog monitor."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from sightline_vault.model.naming import Naming

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_vault.model.cluster import VaultClusterSpec

_SILENT = "show_and_notify_no_data"
_RUNS = re.compile(r"\.last\((\d+)\)\.count_by_status\(\)$")


@dataclass(frozen=True, slots=True)
class Watch:
    """A monitor.

    `query` ends with the threshold, or is a `check`. `page` is true for urgent alerts. `runbook` is a page in
    docs/runbooks/vault. With `silent`, missing data is an alert, too.
    """

    key: str
    title: str
    query: str
    says: str
    runbook: str
    page: bool
    warning: float | None = None
    silent: bool = False
    options: Mapping[str, Any] = field(default_factory=dict)

    def body(self, spec: VaultClusterSpec) -> dict[str, Any]:
        """Return the monitor in the form of Datadog's API."""
        names = Naming(spec)
        called = spec.alerts.page if self.page else spec.alerts.ticket
        options: dict[str, Any] = {"include_tags": False, **self.options}
        if runs := _RUNS.search(self.query):
            options["thresholds"] = {"critical": int(runs[1]) - 1, "ok": 1}
        else:
            warning = {} if self.warning is None else {"warning": self.warning}
            options["thresholds"] = {"critical": json.loads(self.query.rpartition(" ")[2]), **warning}
            options["require_full_window"] = False
        if self.silent:
            options["on_missing_data"] = _SILENT
        if self.page:
            options |= {"renotify_interval": 60, "renotify_statuses": ["alert"]}
        return {
            "type": "service check" if runs else "query alert",
            "name": f"{spec.name} ({spec.env}): {self.title}",
            "query": self.query,
            "message": f"{self.says}\n\nRunbook: {names.runbook(self.runbook)}\n\n{' '.join(called)}",
            "tags": [*names.tags, f"runbook:{self.runbook}"],
            "priority": 1 if self.page else 3,
            "options": options,
        }


def check(name: str, at: str, failures: int) -> str:
    """Return the query for a service check that fails several times in a row, grouped by server."""
    over = ",".join(f'"{each}"' for each in at.split(","))
    return f'"{name}".over({over}).by("pod_name").last({failures + 1}).count_by_status()'
