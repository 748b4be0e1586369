"""The searches for monitors and their groups, with their counts."""

from __future__ import annotations

import re
from collections import Counter
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool

from sightline_local.api import users
from sightline_local.api.monitor_groups import add_overall_state, shown_groups
from sightline_local.api.responses import Handlers, Refusal, answer, integer

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from starlette.requests import Request
    from starlette.responses import Response

    from sightline_datadog.evaluate.interface import Group
    from sightline_datadog.evaluate.states import GroupState
    from sightline_local.config.objects import Body

    Results = tuple[Sequence[Body], dict[str, Any]]

_STATUSES = frozenset({"alert", "warn", "ok", "no data", "ignored", "skipped", "unknown"})
_HANDLE = re.compile(r"(?<![\w.])@([\w.-]+)")


class MonitorSearch(Handlers):
    """The handlers."""

    async def search(self, request: Request) -> Response:
        """Return a page of the search's form; each word must stand in the name or be a tag."""
        shown, counts = await self._search(request, self._find_monitors)
        page, meta = _page(request, shown)
        found = [_format_monitor(each) for each in page]
        return answer({"monitors": found, "metadata": meta, "counts": counts})

    async def search_groups(self, request: Request) -> Response:
        """Return a page of the groups of those monitors that the search finds."""
        groups, counts = await self._search(request, self._find_groups)
        page, meta = _page(request, groups)
        return answer({"groups": page, "metadata": meta, "counts": counts})

    async def _search(self, request: Request, find: Callable[..., Results]) -> Results:
        words = request.query_params.get("query", "").lower().split()
        for word in words:
            key, _, value = word.partition(":")
            if key == "status" and value.strip('"') not in _STATUSES:
                raise Refusal(400, f"Query parsing error: '{value[:100]}' is not a valid monitor status")
        # The pages of a search share its result, until a monitor or a state changes.
        version = self._backend.group_states.version
        return await run_in_threadpool(self._backend.objects.derive, "monitor", find, tuple(words), version)

    def _find_monitors(self, monitors: Sequence[Body], words: Sequence[str], _version: int) -> Results:
        shown = [monitor for monitor, _ in self._match(monitors, words)]
        return shown, _count_monitors(shown)

    def _find_groups(self, monitors: Sequence[Body], words: Sequence[str], _version: int) -> Results:
        found = self._match(monitors, words)
        groups = [group for monitor, states in found for group in _list_groups(monitor, shown_groups(states)["groups"])]
        return groups, _count_groups([monitor for monitor, _ in found], groups)

    def _match(self, monitors: Sequence[Body], words: Sequence[str]) -> Sequence[tuple[Body, dict[Group, GroupState]]]:
        every = self._backend.group_states.every()
        shown = [
            (add_overall_state(monitor, states := every.get(str(monitor["id"]), {})), states) for monitor in monitors
        ]
        return [(monitor, states) for monitor, states in shown if all(_says(monitor, word) for word in words)]


def _page(request: Request, found: Sequence[dict[str, Any]]) -> tuple[Sequence[dict[str, Any]], dict[str, int]]:
    """Return the page that is asked for, and what the search tells of the pages."""
    size = integer(request, "per_page", 30, highest=1000) or 30
    page = integer(request, "page", 0, highest=10**6)
    pages = -(-len(found) // size)
    meta = {"page": page, "page_count": pages, "per_page": size, "total_count": len(found)}
    return found[page * size : (page + 1) * size], meta


def _says(monitor: Mapping[str, Any], word: str) -> bool:
    key, _, value = word.partition(":")
    if key == "status":
        return bool(value.strip('"') == monitor["overall_state"].lower())
    return word in monitor["name"].lower() or word in monitor["tags"]


def _format_monitor(monitor: Mapping[str, Any]) -> dict[str, Any]:
    """Return one as the search shows it."""
    return {
        "id": monitor["id"],
        "name": monitor["name"],
        "type": monitor["type"],
        "query": monitor["query"],
        "tags": monitor["tags"],
        "status": monitor["overall_state"],
        "classification": _classification(monitor),
        "creator": {key: users.CREATOR[key] for key in ("handle", "id", "name")},
        "scopes": [],
        "metrics": [],
        "notifications": [{"handle": each, "name": each} for each in _HANDLE.findall(monitor["message"])],
        "muted_until_ts": None,
        "last_triggered_ts": None,
        "org_id": monitor["org_id"],
        "priority": monitor["priority"],
        "overall_state_modified": monitor["overall_state_modified"],
        "restricted_roles": monitor["restricted_roles"] or [],
    }


def _list_groups(monitor: Mapping[str, Any], state: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return its groups as the search for groups shows them, from those of its `state`.

    One that is not grouped, or has no group yet, has the group `total`.
    """
    tags = monitor["tags"]
    group_state = {"total" if name == "*" else name: each for name, each in state.items()}
    group_state = group_state or {"total": {"status": monitor["overall_state"]}}
    return [
        {
            "status": each["status"],
            "last_nodata_ts": each.get("last_nodata_ts") or 0,
            "last_triggered_ts": each.get("last_triggered_ts") or 0,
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
        for name, each in group_state.items()
    ]


def _count_groups(monitors: Sequence[Mapping[str, Any]], found: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return how many groups there are of each status, tag and class, the most frequent first."""
    kinds = {monitor["id"]: _classification(monitor) for monitor in monitors}
    return {
        "status": _counted(each["status"] for each in found),
        "muted": _counted(each["muted"] for each in found),
        "tag": _counted(tag for each in found for tag in each["all_tags"]),
        "type": _counted(kinds[each["monitor_id"]] for each in found),
    }


def _count_monitors(monitors: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return how many there are of each status, tag and class, the most frequent first."""
    return {
        "status": _counted(monitor["overall_state"] for monitor in monitors),
        "muted": _counted(bool(monitor["options"].get("silenced")) for monitor in monitors),
        "tag": _counted(tag for monitor in monitors for tag in monitor["tags"]),
        "type": _counted(_classification(monitor) for monitor in monitors),
    }


def _counted(values: Iterable[Any]) -> list[dict[str, Any]]:
    return [{"count": count, "name": name} for name, count in Counter(values).most_common()]


def _classification(monitor: Mapping[str, Any]) -> str:
    word = str(monitor["type"]).removesuffix(" alert")
    return {"query": "metric", "service check": "integration"}.get(word, word)
