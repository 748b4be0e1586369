"""The logical IDs and tags that several parts of a stack share.

CloudFormation replaces a resource whose logical ID changes, so these must stay the same in all releases.
"""

from typing import TYPE_CHECKING

from sightline_aws.names import identifier
from sightline_eks.model.component import PodRole

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

CLUSTER = "Cluster"
DISCOVERY = "karpenter.sh/discovery"
"""The tag by which Karpenter finds its subnets and its security group."""
OWN_KEYS = ("logs", "secrets")
OWN_ROLES = ("access-host", "cluster", "ebs-csi", "flow-logs", "node", "node-group", "vpc-cni")
"""The keys and roles of each stack. Those of components cannot have these names."""
CNI_PODS = PodRole("vpc-cni", "kube-system", "aws-node")
EBS_PODS = PodRole("ebs-csi", "kube-system", "ebs-csi-controller-sa")


def name_resource(*words: str) -> str:
    """Return a logical ID: `ControlPlaneRouteTable` for `control_plane` and `route-table`."""
    return "".join(identifier(word.replace("_", "-").replace(".", "-")) for word in words)


def name_key_alias(env: Environment, key: str) -> str:
    """Return the alias of one of `OWN_KEYS`, without `alias/`."""
    return f"{env.prefix}-{key}"


def name_acceptor(spoke: Environment) -> str:
    """Return the name of the role in the hub's account that accepts the peering of a spoke."""
    return f"{spoke.prefix}-peering"


def list_tags(env: Environment) -> dict[str, str]:
    """Return the tags of all resources."""
    return dict(sorted({**env.tags, "managed-by": "sightline"}.items()))


def format_arn(env: Environment, service: str, resource: str) -> str:
    """Return an ARN in the account and the region of an environment."""
    region = "" if service == "iam" else env.spec.region
    return f"arn:aws:{service}:{region}:{env.spec.account}:{resource}"
