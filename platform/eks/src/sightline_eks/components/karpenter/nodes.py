"""Makes the EC2NodeClass and the NodePool.

https://karpenter.sh/docs/concepts/nodeclasses/, https://karpenter.sh/docs/concepts/disruption/
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.model import fixed_settings

if TYPE_CHECKING:
    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment

POOL = "default"
MAX_PODS = 110
"""Without it, Karpenter counts one address for each slot of a network interface, where a prefix has 16."""
_FAMILY = "al2023"


def build_node_class(env: Environment) -> Json:
    """Return how instances are started. A change of it replaces all nodes of the pool."""
    alias = env.spec.karpenter.ami or f"{_FAMILY}@{env.fleet.versions.amis[_FAMILY].version}"
    discovery = [{"tags": {"karpenter.sh/discovery": env.name}}]
    disk = {"volumeType": "gp3", "volumeSize": "50Gi", "encrypted": True, "deleteOnTermination": True}
    return _build(
        "karpenter.k8s.aws/v1",
        "EC2NodeClass",
        {
            "amiSelectorTerms": [{"alias": alias}],
            "instanceProfile": env.node_role,
            "subnetSelectorTerms": discovery,
            "securityGroupSelectorTerms": discovery,
            "associatePublicIPAddress": False,
            "metadataOptions": {
                "httpEndpoint": "enabled",
                "httpProtocolIPv6": "disabled",
                **fixed_settings.NODE_CLASS_METADATA,
            },
            "blockDeviceMappings": [{"deviceName": fixed_settings.ROOT_DEVICE, "rootVolume": True, "ebs": disk}],
            "kubelet": {"maxPods": MAX_PODS},
            "tags": {"env": env.name, "team": env.fleet.shared.team},
        },
    )


def build_node_pool(env: Environment) -> Json:
    """Return which instances are started, and when they are replaced."""
    wanted = env.spec.karpenter
    requirements = (
        ("kubernetes.io/os", "In", ["linux"]),
        ("kubernetes.io/arch", "In", ["amd64"]),
        ("karpenter.sh/capacity-type", "In", ["on-demand", "spot"] if wanted.spot else ["on-demand"]),
        ("karpenter.k8s.aws/instance-category", "In", sorted(set(wanted.instance_categories))),
        # Prefix delegation needs Nitro.
        ("karpenter.k8s.aws/instance-hypervisor", "In", ["nitro"]),
        ("karpenter.k8s.aws/instance-generation", "Gt", ["4"]),
        # DaemonSets fill a smaller node, and a larger one takes too much with it when it fails.
        ("karpenter.k8s.aws/instance-cpu", "In", ["2", "4", "8", "16", "32"]),
    )
    node: Json = {
        "nodeClassRef": {"group": "karpenter.k8s.aws", "kind": "EC2NodeClass", "name": POOL},
        "requirements": [{"key": key, "operator": test, "values": values} for key, test, values in requirements],
        # The EBS CSI driver removes it. Until then the scheduler does not know how many volumes the node can attach.
        "startupTaints": [{"key": "ebs.csi.aws.com/agent-not-ready", "effect": "NoExecute"}],
        "expireAfter": "720h",
    }
    # After this time Karpenter deletes pods against their disruption budgets, which could cost Vault its quorum.
    if not (env.spec.production or env.spec.is_hub):
        node["terminationGracePeriod"] = "1h"
    spec = {"template": {"spec": node}, "limits": {"cpu": str(wanted.cpu_limit)}, "disruption": _plan_disruption(env)}
    return _build("karpenter.sh/v1", "NodePool", spec)


def _plan_disruption(env: Environment) -> Json:
    if env.spec.is_hub:
        # Moving one of Vault's servers can cause an election, which a cheaper node is not worth.
        policy, delay, nodes = "WhenEmpty", "15m", "1"
    elif env.spec.production:
        policy, delay, nodes = "WhenEmptyOrUnderutilized", "15m", "10%"
    else:
        policy, delay, nodes = "WhenEmptyOrUnderutilized", "5m", "25%"
    return {"consolidationPolicy": policy, "consolidateAfter": delay, "budgets": [{"nodes": nodes}]}


def _build(version: str, kind: str, spec: Json) -> Json:
    # Deleting a NodePool drains all its nodes.
    annotations = {"argocd.argoproj.io/sync-options": "Prune=false,Delete=false"}
    return {"apiVersion": version, "kind": kind, "metadata": {"name": POOL, "annotations": annotations}, "spec": spec}
