"""Says what rendered files cannot show about an existing VPC."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered


@rule(
    "EKS084",
    "existing VPC was not checked",
    "The files only have what the spec says about an existing VPC. And network policies know load balancers and the "
    "API server by their subnets, so they also match whatever else is there. This notice does not fail the check.",
    fix="Run `sightline eks preflight`, and ask the VPC's owner about its network ACLs, firewalls and flow logs.",
    severity=Severity.INFO,
)
def check_existing_vpc(env: Rendered) -> Iterator[Finding]:
    """Yield one notice for an environment in an existing VPC."""
    vpc = env.summary.vpc
    if not vpc.vpc_id:
        return
    used = vpc.subnets.by_purpose
    shared = [f"`{purpose}`" for purpose in used if purpose != "nodes" and set(used[purpose]) & set(used["nodes"])]
    note = f"the subnets for {' and '.join(shared)} also hold pods, which network policies cannot tell from those peers"
    yield Finding(
        f"the subnets, routes, endpoints, network ACLs and flow logs of {vpc.vpc_id} were not checked",
        env.declared["network.vpc_id"].span,
        help="`sightline eks preflight` compares the spec with the account",
        note=note if shared else "",
    )
