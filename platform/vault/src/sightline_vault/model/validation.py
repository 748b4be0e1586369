"""Checks the values of a spec: an unsafe number of servers, open networks, invalid durations and so on."""

import ipaddress
import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Severity
from sightline_core.durations import GO, VAULT, parse_seconds
from sightline_core.http_client import is_http_url
from sightline_core.quantities import count_of
from sightline_kube import cron
from sightline_kube.flows.networks import network as parse_network
from sightline_vault.model.derived_names import AUDIT_FOLDER, Naming
from sightline_vault.model.destinations import parse_socket
from sightline_vault.model.name_checks import Problem, find_unsupported_names
from sightline_vault.model.object_checks import find_object_problems
from sightline_vault.model.releases import SUPPORTED_VAULT, find_unsupported, needs_ipc_lock

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path
    from sightline_vault.model.cluster import VaultClusterSpec

BAD_SPEC = Code(
    "VLT002",
    "unsafe or inconsistent cluster spec",
    "The spec is valid, but the cluster would not work or not be safe, such as with 4 servers, "
    "unknown names or a role for everybody.",
    fix="Fix the value in the message.",
)

_LABEL = re.compile(r"[a-z]([a-z0-9-]{0,40}[a-z0-9])?")
_DIGEST = re.compile(r"sha256:[0-9a-f]{64}")
_VERSION = re.compile(r"\d+\.\d+\.\d+")
_MIN_PREFIX_LENGTH = 8


def problems(spec: VaultClusterSpec) -> Iterator[Problem]:
    """Yield all errors in a spec."""
    if spec.existing:
        yield from _existing(spec)
        return
    yield from _shape(spec)
    yield from _api_urls(spec)
    yield from find_unsupported_names(spec)
    yield from _software(spec)
    yield from find_object_problems(spec)
    yield from _networks(spec)
    yield from _access(spec)
    yield from _audit(spec)
    yield from _proxy_protocol(spec)
    yield from _durations(spec)
    yield from _ranges(spec)
    yield from _safety(spec)
    yield from _snapshots(spec)


def _existing(spec: VaultClusterSpec) -> Iterator[Problem]:
    """Check the spec of an existing Vault, to which the limits of the chart do not apply."""
    if not _LABEL.fullmatch(spec.name):
        yield Problem(("name",), f"`{spec.name}` is not a DNS label", "use lower-case letters, digits and -")
    yield from (problem for problem in find_unsupported_names(spec) if problem.path[0] != "audit")
    yield from _api_urls(spec)
    yield from find_object_problems(spec)
    yield from _durations(spec)
    yield from _snapshots(spec)
    for index, device in enumerate(spec.audit):
        required = {"file": "path", "socket": "address"}.get(device.kind)
        if required and not getattr(device, required):
            yield Problem(("audit", index), f"missing field `{required}`", f"add `{required}:`")
    if spec.administrators:
        text = "`administrators` has no effect on an existing Vault"
        yield Problem(("administrators",), text, "declare a role and its policy instead", Severity.WARNING)


def _shape(spec: VaultClusterSpec) -> Iterator[Problem]:
    for name in ("name", "namespace"):
        if not _LABEL.fullmatch(getattr(spec, name)):
            yield Problem(
                (name,), f"`{getattr(spec, name)}` is not a DNS label", "use lower-case letters, digits and -"
            )
    if spec.nodes not in {3, 5, 7}:
        yield Problem(("nodes",), f"unsupported number of servers {spec.nodes}", "use 3, 5 or 7")
    if not 3 <= len(set(spec.zones)) <= spec.nodes:
        text = f"{len(set(spec.zones))} zones for {spec.nodes} servers: losing one zone can lose the quorum"
        yield Problem(("zones",), text, "use at least three zones, and at most one per server")
    locals_ = [cluster.name for cluster in spec.clusters if cluster.local]
    if len(locals_) != 1:
        yield Problem(
            ("clusters",), "exactly one cluster must have `local: true`", "set it for the cluster that Vault runs on"
        )
    for index, cluster in enumerate(spec.clusters):
        if not cluster.local and not (cluster.pod_cidrs and cluster.ca):
            text = f"the remote cluster `{cluster.name}` has no pod networks or no CA certificate"
            yield Problem(("clusters", index), text, "add `pod_cidrs` and `ca`")


def _api_urls(spec: VaultClusterSpec) -> Iterator[Problem]:
    for index, cluster in enumerate(spec.clusters):
        if not is_http_url(cluster.api):
            text = f"invalid URL `{cluster.api}`"
            yield Problem(("clusters", index, "api"), text, "use one such as https://kubernetes.default.svc")


def _software(spec: VaultClusterSpec) -> Iterator[Problem]:
    if not _VERSION.fullmatch(spec.software.version):
        text = f"invalid version `{spec.software.version}`"
        yield Problem(("software", "version"), text, f"use one such as {SUPPORTED_VAULT}")
    elif unsupported := find_unsupported(spec.software):
        yield Problem(("software", "version"), *unsupported)
    elif needs_ipc_lock(spec.software):
        text = f"the image of Vault {spec.software.version} needs IPC_LOCK, so the servers run a copy of its program"
        yield Problem(("software", "version"), text, "use the next patch release, which does not", Severity.WARNING)
    for name, digest in (("software", spec.software.digest), ("helper", spec.helper.digest)):
        if not _DIGEST.fullmatch(digest):
            text = f"invalid digest `{digest}`" if digest else "missing digest of the image"
            yield Problem((name, "digest"), text, "set `digest` to sha256: and 64 hexadecimal digits")


def _networks(spec: VaultClusterSpec) -> Iterator[Problem]:
    lists: list[tuple[Path, tuple[str, ...]]] = [
        (("network", "kms_cidrs"), spec.network.kms_cidrs),
        (("network", "s3_cidrs"), spec.network.s3_cidrs),
    ]
    for index, cluster in enumerate(spec.clusters):
        lists += [(("clusters", index, "api_cidrs"), cluster.api_cidrs)]
        lists += [(("clusters", index, "pod_cidrs"), cluster.pod_cidrs)] if not cluster.local else []
    if spec.load_balancer:
        lists += [(("load_balancer", "cidrs"), spec.load_balancer.cidrs)]
        if spec.load_balancer.client_cidrs:
            lists += [(("load_balancer", "client_cidrs"), spec.load_balancer.client_cidrs)]
    for path, cidrs in lists:
        if not cidrs:
            yield Problem(path, "missing CIDRs", "add at least one CIDR")
        for place, cidr in enumerate(cidrs):
            yield from _cidr((*path, place), cidr)
    yield from _cidr(("network", "pod_identity"), spec.network.pod_identity)


def _access(spec: VaultClusterSpec) -> Iterator[Problem]:
    if spec.load_balancer and not spec.load_balancer.names:
        yield Problem(("load_balancer", "names"), "missing DNS name", "add the name that clients connect to")
    if spec.administrators:
        subjects = (*spec.administrators.groups, *spec.administrators.users)
        if not subjects or not all(subjects):
            yield Problem(("administrators",), "missing administrator", "add Kubernetes `groups` or `users`")
        for index, group in enumerate(spec.administrators.groups):
            if group in {"system:authenticated", "system:unauthenticated", "system:serviceaccounts"}:
                text = f"the group {group} would make everybody an administrator"
                yield Problem(("administrators", "groups", index), text, "use a group of people")


def _cidr(path: Path, cidr: str) -> Iterator[Problem]:
    try:
        network = ipaddress.ip_network(cidr)
    except ValueError as error:
        yield Problem(path, f"{error}", "use a CIDR such as 10.0.1.16/28")
        return
    if network.prefixlen < _MIN_PREFIX_LENGTH:
        yield Problem(path, f"CIDR too broad: {cidr}", "use smaller networks")


def _proxy_protocol(spec: VaultClusterSpec) -> Iterator[Problem]:
    if not spec.proxy_protocol:
        return
    if spec.load_balancer is None:
        yield Problem(("proxy_protocol",), "there is no load balancer", "add `load_balancer`, or remove this field")
        return
    pods = [parse_network(cidr) for cluster in spec.clusters for cidr in cluster.pod_cidrs]
    for cidr in spec.load_balancer.cidrs:
        if (trusted := parse_network(cidr)) and any(trusted.overlaps(other) for other in pods if other):
            text = f"pods in {trusted} could claim any address, as the load balancer does"
            yield Problem(("proxy_protocol",), text, "narrow `load_balancer.cidrs` to addresses of its own")


def _audit(spec: VaultClusterSpec) -> Iterator[Problem]:
    if spec.audit_bucket and all(device.kind != "file" for device in spec.audit):
        yield Problem(("audit",), f"no audit log can be copied to `{spec.audit_bucket}`", "add a device of kind `file`")
    if len(spec.audit) < 2:
        yield Problem(
            ("audit",),
            "only one audit device: Vault stops serving if it cannot write to it",
            "declare two audit devices",
        )
    if len(spec.audit) > 1 and len({device.kind for device in spec.audit}) == 1 and spec.audit[0].kind == "file":
        yield Problem(("audit",), "all audit devices write to the same volume", "use `stdout` for one of them")
    for index, device in enumerate(spec.audit):
        if device.kind == "file" and not device.path.startswith(f"{AUDIT_FOLDER}/"):
            text = f"the audit file {device.path or '(none)'} is not on the audit volume"
            yield Problem(("audit", index), text, f"set `path: {AUDIT_FOLDER}/NAME.log`")
        if device.kind == "socket" and not re.fullmatch(r"[^/]+:[1-9][0-9]{0,4}", device.address):
            text = f"invalid address `{device.address}`" if device.address else "missing address of the socket"
            yield Problem(("audit", index, "address"), text, "set `address: HOST:PORT`")
        elif device.kind == "socket" and parse_socket(device.address, spec.network) is None:
            text = f"no network policy can allow `{device.address}`: Vault could not write to the device"
            help_text = (
                f"use datadog-agent.{spec.network.datadog_namespace}.svc:PORT, or IP:PORT outside of the cluster"
            )
            yield Problem(("audit", index, "address"), text, help_text)


def _list_durations(spec: VaultClusterSpec) -> list[tuple[Path, str]]:
    fields: list[tuple[Path, str]] = [
        (("certificates", "duration"), spec.certificates.duration),
        (("certificates", "renew_before"), spec.certificates.renew_before),
        *((("autopilot", name), getattr(spec.autopilot, name)) for name in _AUTOPILOT_TIMES),
    ]
    if spec.administrators:
        fields += [(("administrators", "ttl"), spec.administrators.ttl)]
    for index, role in enumerate(spec.roles):
        fields += [(("roles", index, "ttl"), role.ttl), (("roles", index, "max_ttl"), role.max_ttl)]
    for index, mount in enumerate(spec.mounts):
        for name in ("default_lease_ttl", "max_lease_ttl"):
            fields += [(("mounts", index, name), getattr(mount, name))] if getattr(mount, name) else []
    if spec.existing:
        fields += [(("pki_roles", index, "max_ttl"), role.max_ttl) for index, role in enumerate(spec.pki_roles)]
        for index, key in enumerate(spec.transit):
            fields += [(("transit", index, "auto_rotate_period"), key.auto_rotate_period or "0")]
        # Vault prints autopilot's durations as Go does, such as 500ms.
        fields = [(path, text) for path, text in fields if path[0] != "autopilot" or parse_seconds(text, GO) is None]
    return fields


def _durations(spec: VaultClusterSpec) -> Iterator[Problem]:
    bad = [(path, text) for path, text in _list_durations(spec) if parse_seconds(text, VAULT) is None]
    for path, text in bad:
        yield Problem(path, f"invalid duration `{text}`", "use one such as 30s, 15m or 720h")
    if bad:
        return
    renew = parse_seconds(spec.certificates.renew_before, VAULT) or 0
    whole = parse_seconds(spec.certificates.duration, VAULT) or 0
    if renew * 3 < whole or renew >= whole:
        text = "invalid renewal time of the certificate"
        yield Problem(("certificates", "renew_before"), text, "set it to a third of the duration")
    for index, role in enumerate(spec.roles):
        max_ttl = parse_seconds(role.max_ttl, VAULT) or 0
        # For Vault, 0 is the limit of the auth method.
        if (parse_seconds(role.ttl, VAULT) or 0) > max_ttl and (max_ttl or not spec.existing):
            yield Problem(
                ("roles", index, "ttl"), f"ttl {role.ttl} is longer than max_ttl {role.max_ttl}", "shorten it"
            )


_AUTOPILOT_TIMES = ("dead_server_last_contact_threshold", "last_contact_threshold", "server_stabilization_time")


def _ranges(spec: VaultClusterSpec) -> Iterator[Problem]:
    """Check the numbers that the chart's schema limits, so that Helm does not refuse what was rendered."""
    for (section, name), (minimum, maximum) in _RANGES.items():
        value = getattr(getattr(spec, section), name)
        if not minimum <= value <= maximum:
            yield Problem((section, name), f"unsupported value {value} for `{name}`", f"use {minimum} to {maximum}")


_RANGES = {
    ("storage", "data_gib"): (1, 16384),
    ("storage", "audit_gib"): (1, 16384),
    ("resources", "cpu_millis"): (100, 64000),
    ("resources", "memory_mib"): (256, 524288),
    ("seal", "probe_every_s"): (1, 900),
    ("snapshots", "recovery_point_minutes"): (1, 1440),
}


def _safety(spec: VaultClusterSpec) -> Iterator[Problem]:
    if not 7 <= spec.seal.deletion_window_days <= 30:
        where = ("seal", "deletion_window_days")
        yield Problem(
            where, f"unsupported deletion window of {spec.seal.deletion_window_days} days", "use 7 to 30 days"
        )
    if spec.seal.retired_key == spec.seal.key:
        yield Problem(
            ("seal", "retired_key"), "the previous key is the current key", "use the previous key, or remove this field"
        )
    if Naming(spec).store_key in {spec.seal.key, spec.seal.retired_key}:
        text = "the seal's key has the alias of the snapshots' key, which is named after the bucket"
        yield Problem(("seal", "key"), text, "use different names for the key and the bucket")
    if not 2 <= spec.recovery_threshold <= len(spec.operators):
        count = len(spec.operators)
        text = f"invalid recovery threshold {spec.recovery_threshold} for {count_of(count, 'operator')}"
        yield Problem(("recovery_threshold",), text, "use at least 2, and at most the number of operators")
    if not 3 <= spec.autopilot.min_quorum <= spec.nodes:
        text = f"invalid min_quorum {spec.autopilot.min_quorum} for {spec.nodes} servers"
        yield Problem(("autopilot", "min_quorum"), text, f"use 3 to {spec.nodes}")


def _snapshots(spec: VaultClusterSpec) -> Iterator[Problem]:
    snapshots = spec.snapshots
    mounts = [
        f"{mount.path}/data/" for mount in spec.mounts if mount.type == "kv" and mount.options.get("version") == "2"
    ]
    if snapshots.canary and not any(snapshots.canary.startswith(mount) for mount in mounts):
        text = f"the canary `{snapshots.canary}` is not in a KV version 2 mount"
        yield Problem(("snapshots", "canary"), text, "use MOUNT/data/NAME")
    if snapshots.kms_key and not spec.existing:
        help_text = "remove it: the CloudFormation template creates the key of the bucket"
        yield Problem(("snapshots", "kms_key"), "`kms_key` is only for an existing Vault", help_text)
    if spec.region and snapshots.replica_region == spec.region:
        yield Problem(("snapshots", "replica_region"), "the replica is in the cluster's region", "use another region")
    # An existing bucket may have no object lock.
    if not (0 if spec.existing else 1) <= snapshots.lock_days < snapshots.keep_days:
        text = f"snapshots are locked for {snapshots.lock_days} days, but kept for {snapshots.keep_days}"
        yield Problem(("snapshots", "keep_days"), text, "use a retention longer than the lock")
    for name in ("schedule", "drill_schedule"):
        if fix := _advise_on_schedule(getattr(snapshots, name)):
            yield Problem(("snapshots", name), f"invalid cron schedule `{getattr(snapshots, name)}`", fix)


def _advise_on_schedule(schedule: str) -> str | None:
    """Return how to mend a schedule that Kubernetes would refuse or never run; None if it is valid."""
    if len(schedule.split()) != len(cron.FIELDS):
        return "use five fields"
    for name in cron.find_invalid_fields(schedule):
        return f"for the {name}, {cron.advise(name)}"
    if cron.find_longest_gap(schedule) is None:
        return "use a day that the month has"
    return None
