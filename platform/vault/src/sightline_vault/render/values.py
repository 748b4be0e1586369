"""The values of the chart. They contain all names and settings, as the chart has no defaults."""

from collections.abc import Callable
from ipaddress import ip_network
from pathlib import Path
from typing import Any

from sightline_core.durations import VAULT, parse_seconds
from sightline_core.files import read_bytes
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import (
    API_PORT,
    AUDIT_FOLDER,
    AUDIT_PREFIX,
    CLUSTER_PORT,
    CONFIG_FOLDER,
    DATA_FOLDER,
    HASH_KEY_OBJECT,
    METRICS_ROLE,
    PROGRAMS_FOLDER,
    SIGNER_FILE,
    SNAPSHOT_ROLE,
    SPEC_FILE,
    STREAM_FOLDER,
    TLS_FOLDER,
    TOKEN_FOLDER,
    Naming,
)
from sightline_vault.model.releases import needs_ipc_lock
from sightline_vault.network import network_policies
from sightline_vault.observability.datadog_agent import pod_annotations
from sightline_vault.render.server import configuration
from sightline_vault.render.yaml_format import plain, spec_text

ALIVE_FILE = "/tmp/alive"  # noqa: S108 - in a pod, whose /tmp is its own
"""The file that the KMS probe touches after each check."""


def values(spec: VaultClusterSpec) -> dict[str, Any]:
    """Return the values, in the form of the chart's `values.schema.json`."""
    names = Naming(spec)
    return {
        "name": spec.name,
        "namespace": spec.namespace,
        "product": spec.software.product,
        "version": spec.software.version,
        "image": f"{spec.software.image}@{spec.software.digest}",
        "helperImage": f"{spec.helper.image}@{spec.helper.digest}",
        "copyProgram": needs_ipc_lock(spec.software),
        "region": spec.region,
        "zones": list(spec.zones),
        "labels": dict(names.common_labels),
        # https://docs.datadoghq.com/getting_started/tagging/unified_service_tagging/
        "tags": {"env": spec.env, "service": spec.name, "team": spec.team},
        "podAnnotations": pod_annotations(spec),
        "selectors": {
            "server": dict(names.labels),
            "snapshot": dict(names.snapshot_labels),
            "drill": dict(names.drill_labels),
            "probe": dict(names.probe_labels),
        },
        "accounts": {
            "server": names.service_account,
            "snapshot": names.snapshot_account,
            "drill": names.drill_account,
            "probe": names.probe_account,
        },
        "services": {"api": spec.name, "internal": names.internal, "active": names.active},
        "activeLabel": names.active_label,
        "configMaps": {"servers": names.server_files, "model": names.model_file},
        "ports": {"api": API_PORT, "cluster": CLUSTER_PORT},
        "folders": {
            "tls": TLS_FOLDER,
            "data": DATA_FOLDER,
            "audit": AUDIT_FOLDER,
            "config": CONFIG_FOLDER,
            "token": TOKEN_FOLDER,
            "spec": SPEC_FILE.rpartition("/")[0],
            "programs": PROGRAMS_FOLDER,
            "signer": SIGNER_FILE.rpartition("/")[0],
        },
        "audience": spec.local.audience,
        "reviewsTokens": any(role.cluster == spec.local.name for role in spec.roles),
        "maxUnavailable": names.max_unavailable,
        "storage": {
            "className": spec.storage.class_name,
            "encrypted": spec.storage.encrypted,
            "dataGib": spec.storage.data_gib,
            "auditGib": spec.storage.audit_gib,
        },
        "resources": {"cpuMillis": spec.resources.cpu_millis, "memoryMib": spec.resources.memory_mib},
        "signerSecret": names.signer_secret,
        "certificate": {
            "name": names.certificate,
            "issuer": spec.certificates.issuer,
            "issuerKind": spec.certificates.issuer_kind,
            "duration": _to_go_duration(spec.certificates.duration),
            "renewBefore": _to_go_duration(spec.certificates.renew_before),
            "dnsNames": list(names.dns_names),
        },
        "schedules": {"snapshot": spec.snapshots.schedule, "drill": spec.snapshots.drill_schedule},
        "deadlines": {
            "snapshot": spec.snapshots.recovery_point_minutes * 60,
            "drill": 3600,
            "probe": max(120, 4 * spec.seal.probe_every_s),
        },
        "arguments": arguments(spec),
        "auditShippers": audit_shippers(spec),
        "servers": [
            {"name": names.pod(ordinal), "configuration": configuration(spec, ordinal)} for ordinal in range(spec.nodes)
        ],
        "networkPolicies": [_policy(policy, names) for policy in network_policies(spec)],
        **_administrators(spec),
        **_load_balancer(spec),
        "specification": spec_text(spec),
    }


def arguments(spec: VaultClusterSpec) -> dict[str, list[str]]:
    """Return the arguments of the `sightline` containers: reload, metrics, probe, check, snapshot and drill."""
    names = Naming(spec)
    login = [
        *(f"--address={address}" for address in names.apis),
        f"--ca-file={TLS_FOLDER}/ca.crt",
        f"--login-mount={names.auth_path(spec.local.name)}",
        f"--login={SNAPSHOT_ROLE}",
    ]
    own = [f"--address=https://localhost:{API_PORT}", f"--ca-file={TLS_FOLDER}/ca.crt", f"--login={METRICS_ROLE}"]
    return {
        "reload": ["vault", "reload", SPEC_FILE],
        **(
            {}
            if names.agent_scrapes
            else {"metrics": ["vault", "metrics", SPEC_FILE, *own, f"--statsd={names.statsd}"]}
        ),
        "probe": ["vault", "kms-probe", SPEC_FILE, f"--alive={ALIVE_FILE}"],
        "check": ["vault", "kms-probe", SPEC_FILE, "--once", "--statsd="],
        "snapshot": ["vault", "snapshot", "take", SPEC_FILE, "--prune", *login],
        "drill": ["vault", "snapshot", "drill", SPEC_FILE],
    }


def audit_shippers(spec: VaultClusterSpec) -> list[dict[str, object]]:
    """Return the name and the arguments of a container for each audit log on the volume.

    A log is rotated at an eighth of the volume and two old ones are kept, so each log uses less than half of it.
    """
    mib = max(1, spec.storage.audit_gib * 1024 // 8)
    files = [device for device in spec.audit if device.kind == "file"]
    shippers: list[dict[str, object]] = [
        {
            "name": f"audit-{device.name}",
            "arguments": ["vault", "audit-ship", SPEC_FILE, device.path, f"--rotate-mib={mib}"],
        }
        for device in files
    ]
    if spec.audit_bucket:
        # In a container of its own: if rotation waited for S3, an outage would fill the volume.
        bucket = f"s3://{spec.audit_bucket}"
        copy = ["vault", "audit-ship", SPEC_FILE, files[0].path, f"--to={bucket}/{AUDIT_PREFIX}{STREAM_FOLDER}"]
        copy += [f"--hash-key={bucket}/{HASH_KEY_OBJECT}", f"--position={AUDIT_FOLDER}/.bucket-position", "--statsd="]
        shippers.append({"name": "copy-audit", "arguments": copy, "memoryMib": 192})
    return shippers


def warn_of_proxy_step(old: Path, new: str, warn: Callable[[str], None]) -> None:
    """Warn if the values `new` make the load balancer send headers that servers with the file `old` would refuse."""
    if "aws-load-balancer-proxy-protocol" in new and old.is_file() and b"proxy_protocol" not in read_bytes(old):
        warn(
            "`proxy_protocol: send` cuts running servers off from the load balancer until they restart; if this Vault "
            "is installed, first deploy `proxy_protocol: accept`, and run `sightline vault rollout`"
        )


def _to_go_duration(text: str) -> str:
    """Return a duration for cert-manager, which does not know days."""
    seconds = int(parse_seconds(text, VAULT) or 0)
    return f"{seconds}s" if seconds % 3600 else f"{seconds // 3600}h"


def _administrators(spec: VaultClusterSpec) -> dict[str, Any]:
    if spec.administrators is None:
        return {}
    names = {"Group": spec.administrators.groups, "User": spec.administrators.users}
    subjects = [{"kind": kind, "name": name} for kind in names for name in names[kind]]
    return {"administrators": {"account": Naming(spec).admin_account, "subjects": subjects}}


def _load_balancer(spec: VaultClusterSpec) -> dict[str, Any]:
    """Return the Service's settings, for the AWS Load Balancer Controller and ExternalDNS.

    The health check stays at TCP: one by HTTPS fails for a target that only accepts TLS 1.3. A sealed server is not
    ready, and so no target. <https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/guide/service/nlb/>
    """
    balancer = spec.load_balancer
    if balancer is None:
        return {}
    aws = {"scheme": "internal", "nlb-target-type": "ip", "attributes": "load_balancing.cross_zone.enabled=true"}
    if spec.proxy_protocol == "send":
        aws["proxy-protocol"] = "*"
    remote = [cidr for cluster in spec.clusters if not cluster.local for cidr in cluster.pod_cidrs]
    sources = [*remote, *balancer.client_cidrs] or balancer.cidrs
    service = {
        "name": Naming(spec).external,
        "className": balancer.class_name,
        "annotations": {
            **{f"service.beta.kubernetes.io/aws-load-balancer-{key}": value for key, value in aws.items()},
            "external-dns.alpha.kubernetes.io/hostname": ",".join(balancer.names),
            **balancer.annotations,
        },
        "sourceRanges": list(dict.fromkeys(str(ip_network(cidr)) for cidr in sources)),
    }
    return {"loadBalancer": service}


def _policy(manifest: dict[str, Any], names: Naming) -> dict[str, Any]:
    name = manifest["metadata"]["name"]
    entry: dict[str, Any] = {"name": name, "spec": plain(manifest["spec"])}
    if name == names.injector:
        entry["annotations"] = {"sightline/suppress-KUBE015": "the injector's pods are in another chart"}
    return entry
