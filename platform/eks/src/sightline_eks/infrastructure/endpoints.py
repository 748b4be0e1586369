"""The services of AWS that an environment reaches through interface endpoints."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.infrastructure.needs import list_needs

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

ALWAYS = ("ec2", "ecr.api", "ecr.dkr", "eks-auth", "ssm", "ssmmessages")
"""With these and the gateway to S3, nodes join and people reach the API server even while NAT is down."""


def list_endpoints(env: Environment) -> tuple[str, ...]:
    """Return the services, sorted: those of each cluster, of `network.endpoints`, and of the components."""
    asked = (endpoint.service for needs in list_needs(env) for endpoint in needs.endpoints)
    return tuple(sorted({*ALWAYS, *env.spec.network.endpoints, *asked}))
