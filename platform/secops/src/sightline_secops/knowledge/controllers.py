"""Which commands Kubernetes' own controllers finish, and with which actions."""

import re
from functools import cache, lru_cache
from typing import Any

from sightline_secops.knowledge.actions import find_key
from sightline_secops.knowledge.tables import read_data
from sightline_secops.model.events import SERVICE_ACCOUNT

_MANAGER = "system:kube-controller-manager"
"""The name of all controllers, unless they use service accounts of their own."""
_ACCOUNTS = f"{SERVICE_ACCOUNT}kube-system:"
_REPORTS = re.compile(r"(create|update|patch) events")


@lru_cache(maxsize=16384)
def may_concern_command(actor: str, action: str) -> bool:
    """Whether an action can be a command, or work on one. It spares most events the exact questions."""
    return bool(classify_command(action) or classify_work(actor.rpartition("/")[2], action))


@lru_cache(maxsize=4096)
def classify_command(action: str) -> tuple[int, ...]:
    """Return the numbers of the groups in `data/controllers.yaml` that follow an action."""
    key = find_key("kubernetes", action)
    return tuple(number for number, group in enumerate(_load_groups()) if re.fullmatch(group["follows"], key))


@lru_cache(maxsize=16384)
def classify_work(actor: str, action: str) -> tuple[tuple[int, float], ...]:
    """Return the groups in which an action is the job of this actor, each with the seconds that it may take."""
    key = find_key("kubernetes", action)
    found = []
    for number, group in enumerate(_load_groups()):
        for name, job in group["controllers"].items():
            if actor in {_MANAGER, _ACCOUNTS + name} and (re.fullmatch(job, key) or _REPORTS.fullmatch(key)):
                found.append((number, group["within_s"]))
    return tuple(dict.fromkeys(found))


def is_controller(actor: str) -> bool:
    """Whether an actor is the service account of a controller in the table."""
    return any(actor == _ACCOUNTS + name for group in _load_groups() for name in group["controllers"])


@cache
def _load_groups() -> list[dict[str, Any]]:
    return list(read_data("controllers"))
