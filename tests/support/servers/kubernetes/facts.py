"""The names and addresses of the cluster. They are fixed, as its network is its own."""

from dataclasses import dataclass

from tests.support.servers.cloudformation import ACCOUNT
from tests.support.servers.moto import CREDENTIALS

NAME = "acme-platform"
REGION = "eu-central-1"
STORAGE_CLASS = "gp3-encrypted"
CLUSTER_ISSUER = "platform-ca"
USER, GROUP = "ada", "platform-admins"
"""The person who runs the commands, and the group that makes her an administrator of Kubernetes."""
ROLE = f"arn:aws:iam::{ACCOUNT}:role/{GROUP}"

VPC_CIDR = "10.0.0.0/16"
CONTROL_PLANE = "10.0.0.1"
AWS = "10.0.255.20"
SERVICE_CIDR = "172.20.0.0/16"
API_SERVICE = "172.20.0.1"
DNS = "172.20.0.10"
PAUSE_IMAGE = "sightline.test/pause:1"


@dataclass(frozen=True)
class Node:
    """A node, alone in its zone."""

    name: str
    zone: str
    address: str
    pod_cidr: str


NODES = tuple(
    Node(f"node-{letter}", f"{REGION}{letter}", f"10.0.0.1{number}", f"10.0.{number}.0/24")
    for number, letter in enumerate("abc", 1)
)


def build_aws_environment(url: str) -> dict[str, str]:
    """Return the variables that send an AWS client to moto at `url`, and to nothing else."""
    keys = {name: value for name, value in CREDENTIALS.items() if name != "AWS_REGION"}
    # Vault's seal reads AWS_KMS_ENDPOINT only.
    return {**keys, "AWS_ENDPOINT_URL": url, "AWS_KMS_ENDPOINT": url, "AWS_EC2_METADATA_DISABLED": "true"}
