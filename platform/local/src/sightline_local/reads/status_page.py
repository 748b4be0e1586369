"""The status page's data. It is for outsiders, so each field is named here: nothing else of a journey is passed on."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from sightline_local.reads.journeys import Period, count_runs, find_states, summarise
from sightline_local.store import Store

MAX_DAYS = 90
_HOUR_MS, _DAY_MS = 3_600_000, 86_400_000
_STATES = {"passing": "operational", "degraded": "degraded", "failing": "down"}


@dataclass(frozen=True, slots=True)
class StatusFilter:
    """What a status page shows: the journeys of `env` that have all `tags`, for `days` (UTC) or the hours of one."""

    title: str
    days: int
    tags: tuple[str, ...] = ()
    env: str | None = None


def find_status(store: Store, wanted: StatusFilter, now_ms: int) -> dict[str, Any]:
    """Return the overall `state` and `headline`, and `journeys`, each with a `history` of (good, bad) runs per bar.

    A state is `operational`, `degraded`, `down` or `unknown`. Names have their environment if there are several.
    """
    width, bars = (_HOUR_MS, 24) if wanted.days == 1 else (_DAY_MS, wanted.days)
    period = Period((now_ms // width - bars + 1) * width, now_ms + 1, width)
    chosen = {
        key: journey
        for key, journey in find_states(store, now_ms).items()
        if wanted.env in {None, journey["env"]} and set(wanted.tags) <= set(journey["tags"])
    }
    timelines = count_runs(store, period, ("journey", "env"))
    several = len({env for _, env in chosen}) > 1
    journeys = [
        {
            "name": f"{name} ({env})" if several and env else name,
            "state": _STATES.get(journey["state"], "unknown"),
            "availability": summarise(timelines[name, env])["availability"],
            "history": [[passed + flaky, failed] for passed, flaky, failed, *_ in timelines[name, env]],
        }
        for (name, env), journey in chosen.items()
    ]
    state, headline = _summarise_states([journey["state"] for journey in journeys])
    overall = {"title": wanted.title, "days": wanted.days, "state": state, "headline": headline}
    return {**overall, **period.describe(), "journeys": journeys}


def _summarise_states(states: Sequence[str]) -> tuple[str, str]:
    distinct = set(states)
    if distinct == {"operational"}:
        return "operational", "All systems are operational"
    if distinct == {"down"}:
        return "down", "All systems are down"
    if "down" in distinct:
        return "down", "Some systems are down"
    if "degraded" in distinct:
        return "degraded", "Some systems are degraded"
    return "unknown", f"The status {'of some systems ' if 'operational' in distinct else ''}is unknown"
