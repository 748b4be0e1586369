"""Rules for Karpenter, storage, Velero and the controllers for load balancers and DNS."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import (
    EMPTY,
    MODERN_TLS,
    NOT_OFF,
    OFF,
    SET,
    Want,
    allow_unset,
    between,
    expect,
    one_of,
    require,
)
from sightline_eks.infrastructure.names import DISCOVERY
from sightline_eks.model import fixed_settings
from sightline_eks.model.component import STORAGE_CLASS

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered
    from sightline_eks.checks.readers.yaml_node import Node

_WEEK_HOURS, _QUARTER_HOURS = 7 * 24, 90 * 24


def _count_hours(node: Node) -> int:
    match = re.match(r"([0-9]{1,9})h", node.text)
    return int(match[1]) if match else 0


@rule(
    "EKS240",
    "unsafe nodes of Karpenter",
    "Karpenter's nodes must be as closed as the node groups: IMDSv2 with one hop, encrypted disks, no public address "
    "or script, a pinned AMI, and the stack's role, subnets and group. A pool has the spec's limit, expires its "
    "nodes, and replaces few at a time.",
    fix="Restore the setting. `karpenter` in the spec has the limit and the AMI.",
)
def check_karpenter(env: Rendered) -> Iterator[Finding]:
    """Check each EC2NodeClass and NodePool."""
    summary = env.summary
    discovery = [{"tags": {DISCOVERY: summary.name}}]
    pinned = Want(
        "an alias with a version", lambda node: bool(re.fullmatch(r"(al2023|bottlerocket)@v[\d.]+", node.text))
    )
    wanted = {
        "associatePublicIPAddress": False,
        "userData": EMPTY,
        "role": EMPTY,
        "instanceProfile": f"{summary.stack}-node",
        "subnetSelectorTerms": [{"id": subnet.id} for subnet in summary.vpc.subnets.nodes] or discovery,
        "securityGroupSelectorTerms": discovery,
        "amiSelectorTerms": SET,
        "blockDeviceMappings": SET,
    }
    for node_class in env.of("EC2NodeClass"):
        yield from require(node_class["spec.metadataOptions"], allow_unset(fixed_settings.NODE_CLASS_METADATA))
        yield from require(node_class["spec"], wanted)
        for term in node_class["spec.amiSelectorTerms"]:
            yield from expect(term["alias"], pinned)
        for disk in node_class["spec.blockDeviceMappings"]:
            yield from require(disk, {"ebs.encrypted": True})
    classes = [manifest.name for manifest in env.bundle.of("EC2NodeClass")]
    expiring = Want("at most 2160h", lambda node: node.value is None or 0 < _count_hours(node) <= _QUARTER_HOURS)
    few = Want("1 to 5, or 1% to 34%", lambda node: bool(re.fullmatch(r"[1-5]|([1-9]|[12][0-9]|3[0-4])%", node.text)))
    for pool in env.of("NodePool"):
        wanted = {
            "limits.cpu": between(1, summary.cpu_limit),
            "template.spec.nodeClassRef.name": one_of(*classes),
            "template.spec.expireAfter": expiring,
            "template.spec.requirements": SET,
        }
        yield from require(pool["spec"], wanted)
        for budget in pool["spec.disruption.budgets"]:
            yield from expect(budget["nodes"], few) if not budget["schedule"] or budget["nodes"].number != 0 else ()


@rule(
    "EKS241",
    "volumes are unencrypted or not backed up",
    "Each StorageClass encrypts its volumes, and in production keeps them when their claim is deleted. Velero backs "
    "up all applications with their volumes at least daily, into the stack's bucket, and keeps a backup for a week or "
    "longer.",
    fix="Restore the setting.",
)
def check_storage(env: Rendered) -> Iterator[Finding]:
    """Check StorageClasses, claims, and the values of Velero."""
    summary = env.summary
    wanted = {
        "provisioner": fixed_settings.VOLUME_PROVISIONER,
        "parameters.encrypted": "true",
        "reclaimPolicy": one_of("Retain") if summary.production else one_of("Retain", "Delete"),
        "volumeBindingMode": fixed_settings.VOLUME_BINDING_MODE,
    }
    for storage_class in env.of("StorageClass"):
        yield from require(storage_class, wanted)
    classes = one_of(None, *sorted({STORAGE_CLASS, *(manifest.name for manifest in env.bundle.of("StorageClass"))}))
    claims = (claim for owner in env.of("StatefulSet") for claim in owner["spec.volumeClaimTemplates"])
    for claim in (*claims, *env.of("PersistentVolumeClaim")):
        yield from expect(claim["spec.storageClassName"], classes)
    if (values := env.values.get("velero")) is None:
        return
    locations = values["configuration.backupStorageLocation"]
    yield from require(values, {"credentials.useSecret": False, "backupsEnabled": NOT_OFF, "snapshotsEnabled": NOT_OFF})
    yield from expect(locations, SET)
    for location in locations:
        own = {"bucket": one_of(*summary.buckets), "config.s3Url": EMPTY, "accessMode": one_of(None, "ReadWrite")}
        yield from require(location, own)
    schedules = list(values["schedules"].entries())
    yield from expect(values["schedules"], SET)
    applications = {"*", *summary.injected, *(quota.namespace for quota in env.bundle.of("ResourceQuota"))}
    complete = {
        "schedule": Want("a schedule for each day", _is_daily),
        "disabled": OFF,
        "paused": OFF,
        "template.ttl": Want("at least 168h", lambda node: node.value is None or _count_hours(node) >= _WEEK_HOURS),
        "template.snapshotVolumes": NOT_OFF,
        "template.includedNamespaces": one_of(None, ["*"]),
        "template.excludedNamespaces": Want("without applications", lambda node: not applications & set(node.texts)),
        "template.includedResources": one_of(None, ["*"]),
        "template.labelSelector": EMPTY,
    }
    for schedule in schedules:
        yield from require(schedule, complete)


def _is_daily(schedule: Node) -> bool:
    text = schedule.text
    return text.split()[-3:] == ["*"] * 3 or text in {"@daily", "@hourly", "@midnight"}


@rule(
    "EKS242",
    "controller reaches too far",
    "A controller acts on another cluster's resources or beyond its own: ExternalDNS without its zone or owner, or "
    "deleting records in production; load balancers that are public by default; Karpenter without its queue.",
    fix="Restore the value.",
)
def check_controllers(env: Rendered) -> Iterator[Finding]:
    """Check the values of the add-ons' charts."""
    summary = env.summary
    wanted: dict[str, dict[str, object]] = {
        "aws-load-balancer-controller": {
            "clusterName": summary.name,
            "defaultLoadBalancerScheme": one_of(None, "internal"),
            "defaultSSLPolicy": MODERN_TLS,
            "disableIngressGroupNameAnnotation": True,
            "enableServiceMutatorWebhook": False,
            "disableRestrictedSecurityGroupRules": OFF,
            "clusterSecretsPermissions.allowAllSecrets": OFF,
        },
        "external-dns": {
            "domainFilters": [summary.dns_zone],
            "txtOwnerId": summary.stack,
            "registry": one_of(None, "txt"),
            "policy": one_of("upsert-only", "create-only", *([] if summary.production else ["sync"])),
        },
        "metrics-server": {"apiService.insecureSkipTLSVerify": False},
        "karpenter": {"settings.clusterName": summary.name, "settings.interruptionQueue": f"{summary.stack}-karpenter"},
        "cert-manager": {
            "crds.keep": NOT_OFF,
            "enableCertificateOwnerRef": OFF,
            "global.rbac.aggregateClusterRoles": False,
        },
    }
    for name, settings in wanted.items():
        yield from require(env.values[name], settings) if name in env.values else ()
    for name, values in env.values.items():
        for account in (values["serviceAccount.name"], values["serviceAccount.server.name"]):
            namespace = summary.components[name].namespace
            own = [pods.partition("/")[2] for pods in summary.pod_identities if pods.startswith(f"{namespace}/")]
            yield from expect(account, one_of(*own)) if account and own else ()
