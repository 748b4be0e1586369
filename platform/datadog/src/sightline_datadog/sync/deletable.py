"""Finds objects that Datadog refuses to delete, such as an SLO that a dashboard shows."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_core.plan.changes import Action
from sightline_datadog.documents import Kind
from sightline_datadog.sync.answers import require_object_answer

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from sightline_datadog.sync.plan import Change
    from sightline_datadog.wire import Transport

_ENDPOINTS = {Kind.MONITOR: ("/api/v1/monitor/can_delete", "monitor_ids"), Kind.SLO: ("/api/v1/slo/can_delete", "ids")}
_MOST = 100
"""The most IDs in a request: they are part of its URL, whose length is limited."""


def find_undeletable(transport: Transport, changes: Sequence[Change]) -> dict[str, str]:
    """Return the objects that cannot be deleted because others need them: `kind/id` and Datadog's reason.

    Raises:
        SightlineError: Datadog did not answer, or refuses all requests.
    """
    found: dict[str, str] = {}
    for kind, (path, name) in _ENDPOINTS.items():
        ids = [str(each.id) for each in changes if each.action is Action.DELETE and each.kind is kind]
        for start in range(0, len(ids), _MOST):
            batch = ids[start : start + _MOST]
            answer = require_object_answer(
                transport.request("GET", path, query=[(name, ",".join(batch))]),
                f"check which {kind.plural} can be deleted",
            )
            found |= {f"{kind}/{each}": reason for each, reason in _reasons(answer.body).items() if each in batch}
    return found


def _reasons(body: Any) -> Mapping[str, str]:
    """Return the messages in `errors` by ID. An unexpected answer blocks nothing; the deletion itself would fail."""
    errors = body.get("errors") if isinstance(body, dict) else None
    if not isinstance(errors, dict):
        return {}
    return {
        str(key): "; ".join(map(str, each)) if isinstance(each, list) else str(each) for key, each in errors.items()
    }
