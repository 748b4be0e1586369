"""Velero, which backs up objects to S3 and volumes as EBS snapshots.

The AWS plug-in takes the snapshots of the EBS CSI driver's volumes through EC2, so the cluster needs neither a snapshot
controller nor a privileged agent on its nodes.

https://github.com/velero-io/velero-plugin-for-aws
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_aws.needs import AwsNeeds, Bucket, Grant, Key, Role
from sightline_eks.components import _addon
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Flow, Json, Namespace, PodRole, Release
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_kube.builders import STANDALONE_CONTAINER_SECURITY

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, ImageRef

NAME = "velero"
PODS = _addon.select_pods(NAME)
_VAULT = "vault"
"""Vault has its own snapshots. Its volumes, restored one by one, would not be a consistent Raft cluster."""
_LOCK_DAYS = 7
# The image names its user, which the kubelet cannot verify as not being root.
_CONTEXT = STANDALONE_CONTAINER_SECURITY | {"runAsUser": 65532, "runAsGroup": 65532}


def build(env: Environment) -> Iterator[Component]:
    """Yield Velero with its bucket and its schedules."""
    server, plugin, peers = env.fleet.image(NAME), env.fleet.image("velero-plugin-for-aws"), Peers(env)
    yield Component(
        NAME,
        Namespace(NAME),
        Release(NAME, _build_pod(server, plugin) | _build_backups(env)),
        images=(server, plugin),
        flows=(
            _addon.reach_api_server(env, PODS, "Velero reads and restores all objects."),
            Flow(PODS, peers.endpoints, (HTTPS,), "Velero takes snapshots through EC2."),
            Flow(PODS, peers.internet, (HTTPS,), "Velero reaches S3, whose gateway endpoint has public addresses."),
        ),
        needs=_declare_needs(env),
        pod_roles=(PodRole(NAME, NAME, NAME, tuple(_allow_snapshots(env))),),
        kinds=(_addon.CRD, _addon.CLUSTER_ROLE_BINDING),
    )


def _build_pod(server: ImageRef, plugin: ImageRef) -> Json:
    """Return the values of the server. There is one replica, as Velero elects no leader."""
    copy_plugin = {
        "name": "velero-plugin-for-aws",
        "image": str(plugin),
        "resources": _addon.reserve(cpu="50m", memory="64Mi", memory_limit="256Mi"),
        "securityContext": _CONTEXT,
        "volumeMounts": [{"name": "plugins", "mountPath": "/target"}],
    }
    return {
        "image": server.helm_values,
        "initContainers": [copy_plugin],
        **ON_SYSTEM_NODES,
        "resources": _addon.reserve(cpu="100m", memory="256Mi", memory_limit="1Gi"),
        "containerSecurityContext": _CONTEXT,
        "serviceAccount": {"server": {"name": NAME}},
        "credentials": {"useSecret": False},
        # Argo CD applies the CRDs at each sync, so the chart's Job is not needed.
        "upgradeCRDs": False,
    }


def _build_backups(env: Environment) -> Json:
    region, bucket = env.spec.region, env.bucket_name(NAME)
    location = {"name": "default", "provider": "aws", "config": {"region": region}}
    # With exclusions, a backup has the PersistentVolumes of its claims, and no other objects of the cluster but CRDs.
    excluded = ["kube-node-lease", "kube-public", "kube-system", NAME, *([_VAULT] if env.spec.is_hub else [])]
    return {
        "configuration": {
            "backupStorageLocation": [location | {"bucket": bucket, "default": True}],
            "volumeSnapshotLocation": [location],
            "logFormat": "json",
        },
        "schedules": {
            name: {
                "schedule": cron,
                "template": {
                    "ttl": f"{days * 24}h0m0s",
                    "includedNamespaces": ["*"],
                    "excludedNamespaces": excluded,
                    "snapshotVolumes": True,
                    "storageLocation": "default",
                    "volumeSnapshotLocations": ["default"],
                },
            }
            for name, (cron, days) in _plan_schedules(env).items()
        },
    }


def _plan_schedules(env: Environment) -> dict[str, tuple[str, int]]:
    """Return the time in UTC and the days of retention, by name."""
    if env.spec.production:
        return {"daily": ("0 2 * * *", 30), "frequent": ("0 6-22/4 * * *", _LOCK_DAYS)}
    return {"daily": ("0 2 * * *", 7)}


def _declare_needs(env: Environment) -> AwsNeeds:
    """Return the bucket. It needs no interface endpoint: S3 has a gateway, and only S3 calls KMS."""
    bucket, key = env.bucket_name(NAME), f"{env.prefix}-{NAME}"
    objects = ("AbortMultipartUpload", "DeleteObject", "GetObject", "ListMultipartUploadParts", "PutObject")
    grants = (
        Grant(f"bucket/{bucket}", ("s3:ListBucket",)),
        Grant(f"bucket/{bucket}/*", (*(f"s3:{action}" for action in objects), "s3:PutObjectTagging")),
        Grant(f"key/{key}", ("kms:Decrypt", "kms:GenerateDataKey")),
    )
    lock, expiry = _LOCK_DAYS if env.spec.production else 0, max(days for _, days in _plan_schedules(env).values())
    return AwsNeeds(
        NAME,
        keys=(Key(key, "Encrypts Velero's backups, which contain the cluster's Secrets."),),
        buckets=(Bucket(bucket, "Velero's backups.", key, lock_days=lock, expire_days=expiry),),
        roles=(Role(NAME, "Velero writes and reads backups.", NAME, NAME, grants),),
    )


def _allow_snapshots(env: Environment) -> Iterator[Json]:
    """Yield the rights to copy the CSI driver's volumes. The plug-in passes their tags to snapshots, and back."""
    volumes, snapshots = _addon.list_arns(env, "ec2", "volume/*"), f"arn:aws:ec2:{env.spec.region}::snapshot/*"
    of_driver: Json = {"StringEquals": {"aws:ResourceTag/ebs.csi.aws.com/cluster": "true"}}
    if env.spec.is_hub:
        of_driver["StringNotEquals"] = {"aws:ResourceTag/kubernetes.io/created-for/pvc/namespace": _VAULT}
    as_own, own = {"aws:RequestTag/velero.io/backup": "false"}, {"aws:ResourceTag/velero.io/backup": "false"}
    creating = {"ec2:CreateAction": ["CreateSnapshot", "CreateVolume"]}
    yield _addon.allow_in_region(env, "ReadVolumes", "ec2", "DescribeSnapshots DescribeVolumes")
    yield _addon.allow("CopyVolumes", "ec2", "CreateSnapshot", volumes, **of_driver)
    yield _addon.allow("CreateSnapshots", "ec2", "CreateSnapshot", snapshots, Null=as_own)
    yield _addon.allow("CreateVolumes", "ec2", "CreateVolume", volumes, Null=as_own)
    yield _addon.allow("UseOwnSnapshots", "ec2", "CreateVolume DeleteSnapshot", snapshots, Null=own)
    yield _addon.allow("TagAtCreation", "ec2", "CreateTags", [*volumes, snapshots], StringEquals=creating)
