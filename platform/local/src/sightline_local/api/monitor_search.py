"""The searches for monitors and their groups, with their counts."""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response

from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.states import GroupState
from sightline_local.api import users
from sightline_local.api.monitor_groups import add_overall_state, shown_groups
from sightline_local.api.responses import ApiError, Handlers, read_int, respond

if TYPE_CHECKING:
    from sightline_local.backend import Backend
    from sightline_local.config.objects import Body

type Results = tuple[Sequence[Body], dict[str, Any]]

_STATUSES = frozenset({"alert", "warn", "ok", "no data", "ignored", "skipped", "unknown"})
_WORD = re.compile(r"(NOT\s+)?(\S+)")
_NOT = "not "
_HANDLE = re.compile(r"(?<![\w.])@([\w.-]+)")


class MonitorSearch(Handlers):
    """The handlers."""

    async def search(self, request: Request) -> Response:
        """Return a page of monitors. Each word must be part of the name, or a tag; after `NOT`, it must be neither."""
        matches, counts = await self._search(request, self._find_monitors)
        page, meta = _paginate(request, matches)
        monitors = [_format_monitor(monitor) for monitor in page]
        return respond({"monitors": monitors, "metadata": meta, "counts": counts})

    async def search_groups(self, request: Request) -> Response:
        """Return a page of the groups of those monitors that the search finds."""
        groups, counts = await self._search(request, self._find_groups)
        page, meta = _paginate(request, groups)
        return respond({"groups": page, "metadata": meta, "counts": counts})

    async def _search(self, request: Request, find: Callable[..., Results]) -> Results:
        words = split_query(request.query_params.get("query", ""))
        for word in words:
            key, _, value = word.removeprefix(_NOT).partition(":")
            if key == "status" and value.strip('"') not in _STATUSES:
                raise ApiError(400, f"Query parsing error: '{value[:100]}' is not a valid monitor status")
        # The pages of a search share its result, until a monitor or a state changes.
        version = self._backend.group_states.version
        return await run_in_threadpool(self._backend.objects.derive, "monitor", find, tuple(words), version)

    def _find_monitors(self, monitors: Sequence[Body], words: Sequence[str], _version: int) -> Results:
        matches = [monitor for monitor, _ in match_monitors(self._backend, monitors, words)]
        return matches, _count_monitors(matches)

    def _find_groups(self, monitors: Sequence[Body], words: Sequence[str], _version: int) -> Results:
        matches = match_monitors(self._backend, monitors, words)
        groups = [
            group for monitor, states in matches for group in _list_groups(monitor, shown_groups(states)["groups"])
        ]
        return groups, _count_groups([monitor for monitor, _ in matches], groups)


def split_query(query: str) -> list[str]:
    """Return the words of a search in lower case. A `NOT` stays with the word that it negates."""
    return [(_NOT if negation else "") + word.lower() for negation, word in _WORD.findall(query)]


def match_monitors(
    backend: Backend, monitors: Sequence[Body], words: Sequence[str]
) -> Sequence[tuple[Body, dict[Group, GroupState]]]:
    """Return the monitors that match all words of `split_query`, each with the states of its groups."""
    by_monitor = backend.group_states.every()
    matches = [
        (add_overall_state(monitor, states := by_monitor.get(str(monitor["id"]), {})), states) for monitor in monitors
    ]
    return [(monitor, states) for monitor, states in matches if all(_matches(monitor, word) for word in words)]


def _paginate(request: Request, matches: Sequence[dict[str, Any]]) -> tuple[Sequence[dict[str, Any]], dict[str, int]]:
    """Return the requested page and its metadata."""
    size = read_int(request, "per_page", 30, maximum=1000) or 30
    page = read_int(request, "page", 0, maximum=10**6)
    pages = -(-len(matches) // size)
    meta = {"page": page, "page_count": pages, "per_page": size, "total_count": len(matches)}
    return matches[page * size : (page + 1) * size], meta


def _matches(monitor: Mapping[str, Any], word: str) -> bool:
    if word.startswith(_NOT):
        return not _matches(monitor, word.removeprefix(_NOT))
    key, _, value = word.partition(":")
    if key == "tag" and value.strip('"') in monitor["tags"]:
        return True
    if key == "status":
        return bool(value.strip('"') == monitor["overall_state"].lower())
    return word in monitor["name"].lower() or word in monitor["tags"]


def _format_monitor(monitor: Mapping[str, Any]) -> dict[str, Any]:
    """Return a monitor as a search result."""
    return {
        "id": monitor["id"],
        "name": monitor["name"],
        "type": monitor["type"],
        "query": monitor["query"],
        "tags": monitor["tags"],
        "status": monitor["overall_state"],
        "classification": _classify(monitor),
        "creator": {key: users.CREATOR[key] for key in ("handle", "id", "name")},
        "scopes": [],
        "metrics": [],
        "notifications": [{"handle": handle, "name": handle} for handle in _HANDLE.findall(monitor["message"])],
        "muted_until_ts": None,
        "last_triggered_ts": None,
        "org_id": monitor["org_id"],
        "priority": monitor["priority"],
        "overall_state_modified": monitor["overall_state_modified"],
        "restricted_roles": monitor["restricted_roles"] or [],
    }


def _list_groups(monitor: Mapping[str, Any], state: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the groups of a monitor's `state` as search results.

    One that is not grouped, or has no group yet, has the group `total`.
    """
    tags = monitor["tags"]
    group_state = {"total" if name == "*" else name: group for name, group in state.items()}
    group_state = group_state or {"total": {"status": monitor["overall_state"]}}
    return [
        {
            "status": group["status"],
            "last_nodata_ts": group.get("last_nodata_ts") or 0,
            "last_triggered_ts": group.get("last_triggered_ts") or 0,
            "env_tags": [tag for tag in tags if tag.startswith("env:")],
            "team_tags": [tag for tag in tags if tag.startswith("team:")],
            "all_tags": tags,
            "muted": bool(monitor["options"].get("silenced")),
            "muted_remaining": None,
            "muted_until_ts": None,
            "monitor_name": monitor["name"],
            "monitor_id": monitor["id"],
            "group": name,
            "group_tags": name.split(","),
            "downtimes": [],
            "priority": monitor["priority"],
        }
        for name, group in group_state.items()
    ]


def _count_groups(monitors: Sequence[Mapping[str, Any]], groups: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return how many groups there are of each status, tag and class, the most frequent first."""
    kinds = {monitor["id"]: _classify(monitor) for monitor in monitors}
    return {
        "status": _count(group["status"] for group in groups),
        "muted": _count(group["muted"] for group in groups),
        "tag": _count(tag for group in groups for tag in group["all_tags"]),
        "type": _count(kinds[group["monitor_id"]] for group in groups),
    }


def _count_monitors(monitors: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return how many there are of each status, tag and class, the most frequent first."""
    return {
        "status": _count(monitor["overall_state"] for monitor in monitors),
        "muted": _count(bool(monitor["options"].get("silenced")) for monitor in monitors),
        "tag": _count(tag for monitor in monitors for tag in monitor["tags"]),
        "type": _count(_classify(monitor) for monitor in monitors),
    }


def _count(values: Iterable[Any]) -> list[dict[str, Any]]:
    return [{"count": count, "name": name} for name, count in Counter(values).most_common()]


def _classify(monitor: Mapping[str, Any]) -> str:
    word = str(monitor["type"]).removesuffix(" alert")
    return {"query": "metric", "service check": "integration"}.get(word, word)
