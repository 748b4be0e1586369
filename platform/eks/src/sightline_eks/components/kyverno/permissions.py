"""Kyverno's right to read images and their signatures in ECR."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_signing.policy.patterns import matches

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment
    from sightline_signing.policy.model import Policy

_ECR = re.compile(r"([0-9]{12})\.dkr\.ecr\.([a-z0-9-]+)\.amazonaws\.com")


def allow_reading(env: Environment, policy: Policy) -> tuple[Json, ...]:
    """Return the statements for the repositories of the policy's rules; none if no rule is for ECR."""
    patterns = (each for rule in policy.spec.rules for each in rule.images)
    repositories = sorted({arn for each in patterns for arn in _list_repositories(env, each)})
    if not repositories:
        return ()
    return (
        _addon.allow("LogIn", "ecr", "GetAuthorizationToken", "*"),
        _addon.allow("ReadImages", "ecr", "BatchGetImage GetDownloadUrlForLayer", repositories),
    )


def _list_repositories(env: Environment, pattern: str) -> Iterator[str]:
    """Yield ARNs. A wildcard for the registry stands for the environment's own and for `hub.registry`."""
    host, _, path = pattern.partition("/")
    own = f"{env.spec.account}.dkr.ecr.{env.spec.region}.amazonaws.com"
    for registry in (host, own, env.fleet.shared.registry.partition("/")[0]):
        if matches(host, registry) and (found := _ECR.fullmatch(registry)):
            yield f"arn:aws:ecr:{found[2]}:{found[1]}:repository/{path.replace('**', '*') or '*'}"
