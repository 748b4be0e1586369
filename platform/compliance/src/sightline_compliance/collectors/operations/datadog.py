"""Reads monitors, their downtimes and metrics from Datadog's API or the local backend. Nothing is changed there."""

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_compliance.project.model import Project, require
from sightline_compliance.project.operations_spec import Datadog
from sightline_core.errors import SightlineError
from sightline_core.installation import require_extra

if TYPE_CHECKING:
    from sightline_datadog.transport_protocol import Answer, Transport


_FILTER = re.compile(r'(?<=[{,\s"])[\w./][\w./-]*:[\w./:-]+(?=[},\s"])')
_ALTERNATIVES = re.compile(r"\b(?:OR|NOT)\b", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class _Recording:
    """A transport that records each response as an input."""

    project: Project
    transport: Transport

    def request(self, method: str, path: str, *, query: Sequence[tuple[str, str]] = (), body: object = None) -> Answer:
        answer = self.transport.request(method, path, query=query, body=body)
        asked = "?" + "&".join(f"{key}={value}" for key, value in query) if query else ""
        self.project.record(f"{method} {answer.where}{asked}", json.dumps(answer.body, sort_keys=True).encode())
        return answer


def find_settings(project: Project) -> Datadog:
    """Return the section `operations.datadog`, or raise `NotConfiguredError`."""
    return require(project.operations.datadog, "operations.datadog")


def connect(project: Project) -> Transport:
    """Return a transport to the address of the project.

    Raises:
        SightlineError: It is not named, or the keys are missing.
    """
    return _Recording(project, project.once(_open_transport))


def is_in_scope(project: Project, tags: Iterable[object]) -> bool:
    """Whether an object has the tag of the assessed environment, or of none."""
    named = {str(tag).lower() for tag in tags if str(tag).startswith("env:")}
    return not named or f"env:{find_settings(project).env.lower()}" in named


def list_monitors(project: Project) -> list[Mapping[str, Any]]:
    """Return the published monitors of the environment, with their active downtimes.

    Raises:
        SightlineError: They cannot be read, or there is none.
    """
    return project.once(_collect_monitors)


def query_metric(project: Project, query: str, seconds: int) -> dict[str, list[float]]:
    """Return the values of the last seconds, oldest first, by the scope of their series. Empty series are left out.

    Raises:
        SightlineError: The query is refused.
    """
    from sightline_datadog.series import Data, Failed, read_series

    end = int(project.now.timestamp())
    (result,) = read_series(connect(project), [query], end - seconds, end)
    if isinstance(result, Failed):
        raise result.as_error(f"query {query}")
    by_scope: dict[str, list[float]] = {}
    for line in result.lines if isinstance(result, Data) else ():
        by_scope.setdefault(line.scope, []).extend(line.points.values())
    return by_scope


def _open_transport(project: Project) -> Transport:
    address = find_settings(project).address
    require_extra("datadog", "datadog_api_client", what="a check of Datadog")

    from sightline_datadog.settings import resolve
    from sightline_datadog.transport import ClientTransport

    return ClientTransport(resolve({**project.environ, "DD_HOST": address}))


def _collect_monitors(project: Project) -> list[Mapping[str, Any]]:
    transport = connect(project)

    from sightline_datadog.sync import listing

    # The list of downtimes needs the permission to change them, so the monitors bring theirs.
    monitors: list[Mapping[str, Any]] = [
        entry
        for entry in listing.list_monitors(transport, listing.WITH_DOWNTIMES)
        if entry.get("draft_status") != "draft" and is_in_scope(project, entry.get("tags") or ())
    ]
    if not monitors:
        settings = find_settings(project)
        raise SightlineError(f"no monitor found for env:{settings.env}", where=settings.address)
    return monitors


def is_muted_indefinitely(monitor: Mapping[str, Any], env: str) -> bool:
    """Whether a scope without an end matches all its alerts in an environment, by the tags of its query."""
    from sightline_datadog.evaluate.downtimes import list_query_tags, read_mutes
    from sightline_datadog.evaluate.group_state import FOREVER
    from sightline_datadog.evaluate.scopes import list_scope_keys, matches_scope

    query = str(monitor.get("query"))
    # The filters of checks and searches count too, so that a monitor that may be muted for good does not pass.
    filtered = () if _ALTERNATIVES.search(query) else _FILTER.findall(query)
    tags = frozenset((f"env:{env.lower()}", *list_query_tags(monitor), *filtered))
    known = {tag.partition(":")[0] for tag in tags}
    scopes = [mute.scope for mute in read_mutes(monitor) if mute.end == FOREVER]
    return any(matches_scope(scope, tags, list_scope_keys(scope) - known) for scope in scopes)
