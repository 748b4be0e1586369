"""Decides by its name what an operation is to its service."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from sightline_investigation.metrics.series import ENTRIES
from sightline_slo.suggesting.discovery import AMBIGUOUS, rank_operation

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_investigation.metrics.series import Role

COMMON = (
    "aspnet_core.request", "django.request", "express.request", "fastapi.request", "flask.request", "grpc.server",
    "http.request", "http.server.request", "kafka.consume", "rack.request", "servlet.request", "web.request",
)  # fmt: skip
"""Tried if the names of metrics cannot be read."""
_MAX_OTHERS = 5
_PATTERNS: dict[Role, re.Pattern[str]] = {
    "consumer": re.compile(r"(process|receive)_.+|.+\.(consumer?|process|receive)"),
    "producer": re.compile(r"(send|publish)_.+|.+\.(producer?|publish|send)|celery\.apply"),
    "client": re.compile(r"(.+\.)?client(\.request)?|(http|httpx|okhttp|requests|urllib3|faraday|fetch)\.request"),
}


def assign_roles(service: str, hits: Mapping[str, float]) -> dict[str, Role]:
    """Return the operations worth reading. A service without a known entry, such as a database, has its busiest."""
    roles = {name: _find_role(service, name) for name in sorted(hits, key=lambda name: (-hits[name], name))}
    if AMBIGUOUS in roles and "server" not in roles.values():
        roles[AMBIGUOUS] = "server"
    if not set(roles.values()) & set(ENTRIES):
        roles[next(iter(roles))] = "server"
    rare = [name for name, role in roles.items() if role == "other"][_MAX_OTHERS:]
    return {name: role for name, role in roles.items() if name not in rare}


def _find_role(service: str, operation: str) -> Role:
    rank = rank_operation(service, operation)
    if rank is not None and operation != AMBIGUOUS:
        return "consumer" if rank else "server"
    return next((role for role, pattern in _PATTERNS.items() if pattern.fullmatch(operation)), "other")
