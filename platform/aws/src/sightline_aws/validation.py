"""Checks the declared AWS resources: names, references and too broad grants."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Container, Iterator, Mapping

    from sightline_aws.needs import AwsNeeds, Grant
    from sightline_core.located import Path

SERVICES = {"key": "kms", "bucket": "s3"}
"""The AWS service of each type of resource."""

_NAME = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
_ACTION = re.compile(r"(?P<service>[a-z0-9-]+):(?P<action>[A-Z][A-Za-z0-9]*)")


@dataclass(frozen=True, slots=True)
class Problem:
    """A problem, and the path of the value in the JSON."""

    path: Path
    message: str
    help: str


def find_problems(needs: AwsNeeds) -> Iterator[Problem]:
    """Yield the problems of needs whose fields are valid."""
    kinds = {
        "keys": [each.name for each in needs.keys],
        "buckets": [each.name for each in needs.buckets],
        "roles": [each.name for each in needs.roles],
        "endpoints": [each.service for each in needs.endpoints],
    }
    firsts: dict[str, dict[str, int]] = {kind: {} for kind in kinds}
    for kind, names in kinds.items():
        for index, name in enumerate(names):
            if firsts[kind].setdefault(name, index) != index:
                yield Problem((kind, index), f"duplicate {name} under {kind}", "remove one of the two")
            if kind != "endpoints" and not _NAME.fullmatch(name):
                yield Problem((kind, index, "name"), f"invalid name `{name}`", "use lower-case letters, digits and -")
    for index, key in enumerate(needs.keys):
        if not 7 <= key.deletion_window_days <= 30:
            where = ("keys", index, "deletion_window_days")
            yield Problem(where, f"unsupported deletion window of {key.deletion_window_days} days", "use 7 to 30 days")
    for index, bucket in enumerate(needs.buckets):
        if bucket.key not in firsts["keys"]:
            yield Problem(("buckets", index, "key"), f"unknown key {bucket.key}", "declare it under `keys`")
        if 0 < bucket.expire_days <= bucket.lock_days:
            text = f"versions expire after {bucket.expire_days} days, but are locked for {bucket.lock_days}"
            yield Problem(("buckets", index, "expire_days"), text, "set the expiration after the end of the lock")
    yield from _roles(needs, firsts)


def _roles(needs: AwsNeeds, kinds: Mapping[str, Container[str]]) -> Iterator[Problem]:
    accounts: dict[tuple[str, str], int] = {}
    for index, role in enumerate(needs.roles):
        if accounts.setdefault((role.namespace, role.service_account), index) != index:
            where = ("roles", index, "service_account")
            yield Problem(
                where,
                f"{role.service_account} has another role already",
                "Pod Identity supports one role per service account",
            )
        if not role.grants:
            yield Problem(("roles", index), f"the role {role.name} has no grants", "add a grant, or remove it")
        for place, grant in enumerate(role.grants):
            yield from _grant(grant, ("roles", index, "grants", place), kinds)


def _grant(grant: Grant, path: Path, kinds: Mapping[str, Container[str]]) -> Iterator[Problem]:
    kind, _, rest = grant.on.partition("/")
    name = rest.partition("/")[0]
    if kind not in SERVICES or name not in kinds[f"{kind}s"]:
        yield Problem((*path, "on"), f"unknown resource {grant.on}", "use key/… or bucket/…")
        return
    service = SERVICES[kind]
    if service not in kinds["endpoints"]:
        text = f"no endpoint for {grant.on}"
        yield Problem((*path, "on"), text, f"declare the endpoint {service}")
    if not grant.actions:
        yield Problem((*path, "actions"), f"the grant on {grant.on} has no actions", "add actions")
    for index, action in enumerate(grant.actions):
        found = _ACTION.fullmatch(action)
        if found is None:
            reason = "is too broad" if "*" in action else "is not an action"
            yield Problem((*path, "actions", index), f"`{action}` {reason}", f"use one such as {service}:…")
        elif found["service"] != service:
            yield Problem(
                (*path, "actions", index), f"unsupported action `{action}` for a {kind}", f"use actions of {service}"
            )
