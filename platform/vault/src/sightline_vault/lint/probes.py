"""Predicts the result of a server's probes in each state, as `sys/health` (http/sys_health.go) computes it."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING
from urllib.parse import parse_qsl

from sightline_kube.shapes import items
from sightline_vault.lint.configurations import is_true

if TYPE_CHECKING:
    from sightline_kube.pods import Container

_HEALTH = re.compile(r"v1/sys/health\b/?(?:\?(?P<query>[^\s\"']*))?")
_FAILS_ON_STATUS = re.compile(r"\bwget\b|\s(-[a-zA-Z]*f[a-zA-Z]*|--fail[\w-]*)\b")
_IGNORES_EXIT_CODE = re.compile(r"\|\||\$\?")


@dataclass(frozen=True, slots=True)
class State:
    """A state of a running server: its default `status`, and the parameters that change it (`code`) or allow it."""

    name: str
    status: int
    code: str
    allow: str = ""

    @property
    def fix(self) -> str:
        """The query parameter with which a probe succeeds in this state."""
        return f"{self.allow}=true" if self.allow else f"{self.code}=204"


SEALED = State("sealed servers", 503, "sealedcode")
UNINITIALISED = State("uninitialised servers", 501, "uninitcode")
STANDBY = State("standbys", 429, "standbycode", "standbyok")
DR_SECONDARY = State("disaster recovery secondaries", 472, "drsecondarycode")
PERFORMANCE_STANDBY = State("performance standbys", 473, "performancestandbycode", "perfstandbyok")
WITHOUT_LEADER = State("standbys that cannot reach the leader", 474, "haunhealthycode")
"""Since Vault 1.19. It comes before the check of `standbyok`, which so does not cover it."""


def fails(container: Container, probe: str, state: State) -> bool | None:
    """Return whether a probe, such as `livenessProbe`, fails in a state; None if there is none or it is not known."""
    command = " ".join(map(str, items(container.get(probe, "exec", "command"))))
    path = container.get(probe, "httpGet", "path")
    if _IGNORES_EXIT_CODE.search(command):
        return None
    if health := _HEALTH.search(command if _FAILS_ON_STATUS.search(command) else str(path)):
        query = dict(reversed(parse_qsl(health["query"] or "")))
        return not is_true(query.get(state.allow)) and not re.fullmatch(r"[23]\d\d", query.get(state.code, ""))
    if re.search(r"\b(vault|bao)\s+status\b", command):
        return state in {SEALED, UNINITIALISED}
    answers_always = re.search(r"v1/sys/(seal-status|init)\b", str(path)) or container.get(probe, "tcpSocket")
    return False if answers_always else None
