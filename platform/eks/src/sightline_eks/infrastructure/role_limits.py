"""The denials that keep an add-on's role from the resources of others, if the account is not the environment's alone.

The makers' policies cover all volumes, snapshots, listeners and network interfaces of an account. The denials use tags
that the controllers always set, so they also fit a cluster that gets a neighbour later.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_aws import iam
from sightline_eks.components import karpenter, load_balancer_controller, velero
from sightline_eks.infrastructure.names import CNI_PODS, EBS_PODS
from sightline_eks.model.component import Json, PodRole

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_ELB = "elasticloadbalancing"


def list_denials(env: Environment, role: PodRole) -> tuple[Json, ...]:
    """Return the statements to add to a role; none if the environment has an account of its own."""
    limits = {
        CNI_PODS.name: _limit_interfaces,
        EBS_PODS.name: _limit_volumes,
        velero.NAME: _limit_volumes,
        karpenter.NAME: _limit_images,
        load_balancer_controller.NAME: _limit_listeners,
    }
    return tuple(limits[role.name](env)) if env.may_share_account and role.name in limits else ()


def _limit_volumes(env: Environment) -> Iterator[Json]:
    """The CSI driver tags its volumes. Velero copies the tags to snapshots, and back."""
    on_volumes = "AttachVolume CopyVolumes CreateSnapshot DeleteTags DeleteVolume DetachVolume ModifyVolume"
    on_snapshots = "CreateVolume DeleteSnapshot DeleteTags EnableFastSnapshotRestores LockSnapshot"
    # A volume that is being created has no ID yet.
    yield _deny("OthersVolumes", "ec2", on_volumes, "volume/vol-*", _match_foreign(env))
    yield _deny("OthersSnapshots", "ec2", on_snapshots, "snapshot/*", _match_foreign(env))
    yield _deny("OthersInstances", "ec2", "AttachVolume DetachVolume", "instance/*", _match_foreign(env))


def _limit_interfaces(env: Environment) -> Iterator[Json]:
    """See https://github.com/aws/amazon-vpc-cni-k8s/blob/master/docs/iam-policy.md."""
    attach = "AttachNetworkInterface DetachNetworkInterface ModifyNetworkInterfaceAttribute"
    join = "CreateNetworkInterface ModifyNetworkInterfaceAttribute"
    yield _deny("OthersInstances", "ec2", attach, "instance/*", _match_foreign(env))
    yield _deny("OthersGroups", "ec2", join, "security-group/*", _match_foreign(env))
    # The first interface of a node has no tag until the CNI sets it.
    tag = "aws:ResourceTag/cluster.k8s.amazonaws.com/name"
    of_other_cluster = {"StringNotEquals": {tag: env.name}, "Null": {tag: "false"}}
    change = f"{attach} AssignPrivateIpAddresses CreateTags DeleteNetworkInterface UnassignPrivateIpAddresses"
    yield _deny("OthersInterfaces", "ec2", change, "network-interface/*", of_other_cluster)


def _limit_images(env: Environment) -> Iterator[Json]:
    """A node could otherwise start with a backup of others as its disk. The AMIs of EKS belong to AWS."""
    of_account = {"StringEquals": {"ec2:Owner": env.spec.account}}
    yield _deny("AccountSnapshots", "ec2", "CreateFleet RunInstances", "snapshot/*", of_account)
    yield _deny("AccountImages", "ec2", "CreateFleet RunInstances", "image/*", of_account)


def _limit_listeners(env: Environment) -> Iterator[Json]:
    """The controller tags listeners and rules at their creation, unless its gate `ListenerRulesTagging` is off."""
    foreign = {"StringNotEquals": {"aws:ResourceTag/elbv2.k8s.aws/cluster": env.name}}
    on_listeners = """
        AddListenerCertificates CreateRule DeleteListener ModifyListener ModifyListenerAttributes
        RemoveListenerCertificates
    """
    yield _deny("OthersListeners", _ELB, on_listeners, "listener/*", foreign)
    yield _deny("OthersRules", _ELB, "DeleteRule ModifyRule SetRulePriorities", "listener-rule/*", foreign)
    after_creation = foreign | {"Null": {f"{_ELB}:CreateAction": "true"}}
    yield _deny("OthersListenerTags", _ELB, "AddTags RemoveTags", "listener/*", after_creation)
    yield _deny("OthersRuleTags", _ELB, "AddTags RemoveTags", "listener-rule/*", after_creation)


def _match_foreign(env: Environment) -> Json:
    return {"StringNotEquals": {f"aws:ResourceTag/kubernetes.io/cluster/{env.name}": "owned"}}


def _deny(sid: str, service: str, actions: str, resource: str, condition: Json) -> Json:
    names = [f"{service}:{action}" for action in actions.split()]
    return iam.allow(sid, names, f"arn:aws:{service}:*:*:{resource}", condition=condition) | {"Effect": "Deny"}
