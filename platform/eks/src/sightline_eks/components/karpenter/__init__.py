"""Karpenter, which starts the nodes of applications: its chart, EC2NodeClass, NodePool and IAM policy.

The stack has the instance profile, so Karpenter's role cannot create or change one.
https://karpenter.sh/docs/reference/settings/, https://karpenter.sh/docs/reference/cloudformation/,
https://karpenter.sh/docs/concepts/nodeclasses/, https://karpenter.sh/docs/concepts/disruption/
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components._addon import (
    CLUSTER_ROLE,
    CLUSTER_ROLE_BINDING,
    CRD,
    allow,
    allow_in_region,
    list_arns,
    reach_api_server,
    reserve,
    select_pods,
    spread,
)
from sightline_eks.model import fixed_settings
from sightline_eks.model.amis import find_alias
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Flow, Json, Namespace, PodRole, Release
from sightline_eks.model.flow_peers import HTTPS, Peers

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, ImageRef

NAME = "karpenter"
PODS = select_pods(NAME)

POOL = "default"
MAX_PODS = 110
"""Without it, Karpenter counts one address for each slot of a network interface, where a prefix has 16."""
NODE_CPUS = (2, 4, 8, 16, 32)
"""DaemonSets fill a smaller node, and a larger one takes too much with it when it fails."""

_LAUNCH = "CreateFleet RunInstances"
_CREATE = f"{_LAUNCH} CreateLaunchTemplate"
_DESCRIBE = """
    DescribeCapacityReservations DescribeImages DescribeInstances DescribeInstanceStatus DescribeInstanceTypeOfferings
    DescribeInstanceTypes DescribeLaunchTemplates DescribePlacementGroups DescribeSecurityGroups
    DescribeSpotPriceHistory DescribeSubnets
"""
_CREATED = ("fleet/*", "instance/*", "launch-template/*", "network-interface/*", "spot-instances-request/*", "volume/*")


def build(env: Environment) -> Iterator[Component]:
    """Yield the controller with its node pool."""
    image, peers = env.fleet.image(NAME), Peers(env)
    yield Component(
        NAME,
        Namespace(NAME),
        Release(NAME, _build_values(env, image)),
        manifests={
            "nodes.yaml": (_build_node_class(env), _build_node_pool(env)),
            "flow-schema.yaml": (_build_flow_schema(),),
        },
        images=(image,),
        flows=(
            reach_api_server(env, PODS, "Karpenter watches pods and manages nodes."),
            Flow(PODS, peers.endpoints, (HTTPS,), "Karpenter starts instances, and reads the AMI's ID from SSM."),
            Flow(PODS, peers.internet, (HTTPS,), "Karpenter calls EKS, IAM, SQS, ARC and the price list."),
        ),
        pod_roles=(PodRole(NAME, NAME, NAME, tuple(_list_statements(env))),),
        kinds=(CRD, CLUSTER_ROLE, CLUSTER_ROLE_BINDING),
    )


def _build_values(env: Environment, image: ImageRef) -> Json:
    return {
        "replicas": 2,
        **ON_SYSTEM_NODES,
        # The chart requires two zones, and would not replace a replica while one is lost.
        "topologySpreadConstraints": spread(PODS),
        "serviceAccount": {"name": NAME},
        "controller": {
            # An empty digest replaces the chart's own, which belongs to another tag after an update.
            "image": {"repository": image.repository, "tag": image.tag, "digest": image.digest},
            "env": [{"name": "AWS_REGION", "value": env.spec.region}],
            "resources": reserve(cpu="200m", memory="512Mi", memory_limit="1Gi"),
        },
        "settings": {
            "clusterName": env.name,
            "eksControlPlane": True,
            "interruptionQueue": env.interruption_queue,
            # Otherwise it would start nodes in a zone that traffic was shifted away from.
            "enableZonalShift": True,
        },
    }


def _build_flow_schema() -> Json:
    """Keep the leader's lease when the API server is overloaded. Kubernetes only does that for `kube-system`."""
    leases = {
        "apiGroups": ["coordination.k8s.io"],
        "resources": ["leases"],
        "namespaces": [NAME],
        "verbs": ["get", "create", "update"],
    }
    account = {"kind": "ServiceAccount", "serviceAccount": {"namespace": NAME, "name": NAME}}
    return {
        "apiVersion": "flowcontrol.apiserver.k8s.io/v1",
        "kind": "FlowSchema",
        "metadata": {"name": "karpenter-leader-election"},
        "spec": {
            "priorityLevelConfiguration": {"name": "leader-election"},
            "matchingPrecedence": 200,
            "distinguisherMethod": {"type": "ByUser"},
            "rules": [{"subjects": [account], "resourceRules": [leases]}],
        },
    }


def _build_node_class(env: Environment) -> Json:
    """Return how instances are started. A change of it replaces all nodes of the pool."""
    alias = find_alias(env.spec, env.fleet.versions)
    discovery = [{"tags": {"karpenter.sh/discovery": env.name}}]
    network = env.spec.network
    disk = {"volumeType": "gp3", "volumeSize": "50Gi", "encrypted": True, "deleteOnTermination": True}
    return _build_kept_object(
        "karpenter.k8s.aws/v1",
        "EC2NodeClass",
        {
            "amiSelectorTerms": [{"alias": alias}],
            "instanceProfile": env.node_role,
            "subnetSelectorTerms": [{"id": subnet.id} for subnet in network.subnets.nodes] or discovery,
            "securityGroupSelectorTerms": discovery,
            "associatePublicIPAddress": False,
            "metadataOptions": {
                "httpEndpoint": "enabled",
                "httpProtocolIPv6": "disabled",
                **fixed_settings.NODE_CLASS_METADATA,
            },
            "blockDeviceMappings": [{"deviceName": fixed_settings.ROOT_DEVICE, "rootVolume": True, "ebs": disk}],
            **({"kubelet": {"maxPods": MAX_PODS}} if network.prefix_delegation else {}),
            "tags": env.tags,
        },
    )


def _build_node_pool(env: Environment) -> Json:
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
        ("karpenter.k8s.aws/instance-cpu", "In", list(map(str, NODE_CPUS))),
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
    return _build_kept_object("karpenter.sh/v1", "NodePool", spec)


def _plan_disruption(env: Environment) -> Json:
    if env.spec.is_hub:
        # Moving one of Vault's servers can cause an election, which a cheaper node is not worth.
        policy, delay, nodes = "WhenEmpty", "15m", "1"
    elif env.spec.production and env.spec.shop:
        # The shop is down while one of its stores moves. A budget or `do-not-disrupt` on these single pods would also
        # keep their nodes from being replaced for a new AMI or for their age.
        policy, delay, nodes = "WhenEmpty", "15m", "10%"
    elif env.spec.production:
        policy, delay, nodes = "WhenEmptyOrUnderutilized", "15m", "10%"
    else:
        policy, delay, nodes = "WhenEmptyOrUnderutilized", "5m", "25%"
    return {"consolidationPolicy": policy, "consolidateAfter": delay, "budgets": [{"nodes": nodes}]}


def _build_kept_object(version: str, kind: str, spec: Json) -> Json:
    # Deleting a NodePool drains all its nodes.
    annotations = {"argocd.argoproj.io/sync-options": "Prune=false,Delete=false"}
    return {"apiVersion": version, "kind": kind, "metadata": {"name": POOL, "annotations": annotations}, "spec": spec}


def _list_statements(env: Environment) -> Iterator[Json]:
    """Yield the statements."""
    iam, region = f"arn:aws:iam::{env.spec.account}", env.spec.region
    yield from _allow_instances(env)
    yield allow(
        "PassNodeRole",
        "iam",
        "PassRole",
        f"{iam}:role/{env.node_role}",
        StringEquals={"iam:PassedToService": "ec2.amazonaws.com"},
    )
    if env.spec.karpenter.spot:
        # The first Spot request of an account fails without this role.
        yield allow(
            "CreateSpotRole",
            "iam",
            "CreateServiceLinkedRole",
            f"{iam}:role/aws-service-role/spot.amazonaws.com/AWSServiceRoleForEC2Spot",
            StringEquals={"iam:AWSServiceName": "spot.amazonaws.com"},
        )
    queue = list_arns(env, "sqs", env.interruption_queue)
    yield allow("ReadInterruptions", "sqs", "DeleteMessage GetQueueUrl ReceiveMessage", queue)
    (cluster,) = list_arns(env, "eks", f"cluster/{env.name}")
    yield allow("ReadCluster", "eks", "DescribeCluster", cluster)
    shifted = {"arc-zonal-shift:ResourceIdentifier": cluster}
    yield allow("ReadZonalShift", "arc-zonal-shift", "GetManagedResource", "*", StringEquals=shifted)
    yield allow("ReadAmis", "ssm", "GetParameter", f"arn:aws:ssm:{region}::parameter/aws/service/eks/optimized-ami/*")
    yield allow_in_region(env, "ReadEc2", "ec2", _DESCRIBE)
    yield allow("ReadPrices", "pricing", "GetProducts", "*")
    # Karpenter looks for profiles of its own even if it creates none, and cannot delete an EC2NodeClass otherwise.
    yield allow("ListProfiles", "iam", "ListInstanceProfiles", "*")
    yield allow("ReadProfiles", "iam", "GetInstanceProfile", f"{iam}:instance-profile/*")


def _allow_instances(env: Environment) -> Iterator[Json]:
    """Yield the rights to start instances in the nodes' subnets and security group, and to end only those."""
    created = list_arns(env, "ec2", *_CREATED)
    owner, cluster = f"kubernetes.io/cluster/{env.name}", "aws:RequestTag/eks:eks-cluster-name"
    owned, of_pool = {f"aws:ResourceTag/{owner}": "owned"}, {"aws:ResourceTag/karpenter.sh/nodepool": "false"}
    as_owned = {f"aws:RequestTag/{owner}": "owned", cluster: env.name}
    for_pool = {"aws:RequestTag/karpenter.sh/nodepool": "false"}
    images = [f"arn:aws:ec2:{env.spec.region}::{kind}/*" for kind in ("image", "snapshot")]
    yield allow("UseImages", "ec2", _LAUNCH, images)
    tagged = ["security-group/*"]
    if subnets := env.spec.network.subnets.nodes:
        yield allow("UseSubnets", "ec2", _LAUNCH, list_arns(env, "ec2", *(f"subnet/{subnet.id}" for subnet in subnets)))
    else:
        tagged.append("subnet/*")
    yield allow(
        "UseNetwork",
        "ec2",
        _LAUNCH,
        list_arns(env, "ec2", *tagged),
        StringEquals={"aws:ResourceTag/karpenter.sh/discovery": env.name},
    )
    templates = list_arns(env, "ec2", "launch-template/*")
    yield allow("UseOwnTemplates", "ec2", _LAUNCH, templates, StringEquals=owned, Null=of_pool)
    yield allow("CreateWithTags", "ec2", _CREATE, created, StringEquals=as_owned, Null=for_pool)
    creating = as_owned | {"ec2:CreateAction": sorted(_CREATE.split())}
    yield allow("TagAtCreation", "ec2", "CreateTags", created, StringEquals=creating, Null=for_pool)
    yield allow(
        "NameOwnInstances",
        "ec2",
        "CreateTags",
        list_arns(env, "ec2", "instance/*"),
        StringEquals=owned,
        StringEqualsIfExists={cluster: env.name},
        Null=of_pool,
        **{"ForAllValues:StringEquals": {"aws:TagKeys": ["Name", "eks:eks-cluster-name", "karpenter.sh/nodeclaim"]}},
    )
    yield allow(
        "DeleteOwn",
        "ec2",
        "DeleteLaunchTemplate TerminateInstances",
        list_arns(env, "ec2", "instance/*", "launch-template/*"),
        StringEquals=owned,
        Null=of_pool,
    )
