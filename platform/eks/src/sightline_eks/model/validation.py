"""Finds mistakes in specs whose fields have the right types."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from ipaddress import IPv4Network
from itertools import combinations
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.rules import Finding, Rule
from sightline_eks.model.frontends import list_published_hosts
from sightline_eks.model.subnets import PRIVATE_NETWORKS

if TYPE_CHECKING:
    from sightline_core.spec import Spec
    from sightline_core.yaml_document import Located, Path
    from sightline_eks.model.spec import EnvironmentSpec
    from sightline_eks.model.versions import Versions

CONFLICT = Code(
    "EKS002",
    "specs that cannot be deployed",
    "The fields have the right types, but contradict each other, another environment, or a limit of AWS.",
    fix="Follow the help of the finding.",
)
_DOCKER = IPv4Network("172.17.0.0/16")
_FOLDERS = {"bases"}
"""What the rendered folder has beside the environments."""

Problem = tuple["Path", str, str]
"""A place in the spec, the message and the help."""


def validate(specs: Sequence[Spec[EnvironmentSpec]], versions: Versions) -> None:
    """Add the mistakes of each spec, and those between specs, to their findings."""
    for spec in specs:
        value = spec.value
        _report(spec, *_check_network(value), *_check_nodes(value, versions), *_check_workloads(value))
    has_hub = any(spec.value.is_hub for spec in specs)
    for first, second in combinations(specs, 2):
        if has_hub:
            _report(second, *_check_overlap(first.value, second.value))
        _report(second, *_check_pair(first.value, second.value, first.document.span.file))


def apply_rules(rules: Sequence[Rule[..., Problem]], document: Located, *subjects: object) -> Iterator[Diagnostic]:
    """Call each rule with `subjects`, and yield its problems at their places in a spec."""
    for rule in rules:
        for path, message, fix in rule.check(*subjects):
            yield rule.report(Finding(message, document.span_of(path), help=fix))


def _report(spec: Spec[EnvironmentSpec], *problems: Problem) -> None:
    for path, message, fix in problems:
        spec.report(CONFLICT, message, spec.document.span_of(path), help=fix)


def _check_network(spec: EnvironmentSpec) -> Iterator[Problem]:
    if spec.network.vpc_id:
        return
    cidr, at = spec.network.cidr, ("network", "cidr")
    if not 16 <= cidr.prefixlen <= 20:
        yield at, f"unsupported size of the network {cidr}", "use a prefix from /16 to /20"
    if not any(cidr.subnet_of(network) for network in PRIVATE_NETWORKS):
        yield at, f"{cidr} is not a private network", f"use a part of {', '.join(map(str, PRIVATE_NETWORKS))}"
    for taken in filter(cidr.overlaps, (spec.network.service_cidr, _DOCKER)):
        yield at, f"{cidr} overlaps {taken}, which Kubernetes' Services or Docker use", "choose another network"
    zones = spec.zones
    if len(zones) != 3 or len(set(zones)) != 3 or not all(re.fullmatch(f"{spec.region}[a-z]", zone) for zone in zones):
        yield ("network", "zones"), f"three different zones of {spec.region} are required", f"write [{spec.region}a, …]"
    for index, service in enumerate(spec.network.endpoints):
        if not re.fullmatch("[a-z][a-z0-9.-]*", service) or service.startswith("com.amazonaws"):
            yield ("network", "endpoints", index), f"invalid service `{service}`", "write only its last part: sqs"


def _check_nodes(spec: EnvironmentSpec, versions: Versions) -> Iterator[Problem]:
    known = f"use one of {', '.join(versions.kubernetes)}, or add it to a table of versions"
    if spec.cluster.version not in versions.kubernetes:
        yield ("cluster", "version"), f"unknown version {spec.cluster.version}", known
    names = Counter(group.name for group in spec.node_groups)
    if "system" not in names:
        yield ("node_groups",), "no node group is called `system`", "add it: the add-ons run there"
    for index, group in enumerate(spec.node_groups):
        at = ("node_groups", index)
        if names[group.name] > 1:
            yield (*at, "name"), f"duplicate node group `{group.name}`", "rename or remove one"
        if group.min_size > group.max_size:
            yield (*at, "min_size"), f"`min_size` is above `max_size` ({group.max_size})", "raise `max_size`"
        if group.name == "system" and group.min_size < 2:
            yield (*at, "min_size"), "the add-ons need at least 2 system nodes", "use 2 or more"
        if group.version and group.version not in versions.kubernetes:
            yield (*at, "version"), f"unknown version {group.version}", known
    if spec.karpenter.expected_cpus > spec.karpenter.cpu_limit:
        yield ("karpenter", "expected_cpus"), "`expected_cpus` is above `cpu_limit`", "raise `cpu_limit`"
    if spec.karpenter.ami and not re.fullmatch("al2023@v[0-9]{8}", spec.karpenter.ami):
        yield ("karpenter", "ami"), f"invalid alias `{spec.karpenter.ami}`", "pin a version: al2023@vYYYYMMDD"


def _check_workloads(spec: EnvironmentSpec) -> Iterator[Problem]:
    if spec.name in _FOLDERS:
        yield ("name",), f"the name `{spec.name}` is reserved", "choose another one"
    if spec.production and not spec.is_hub and not spec.is_pinned:
        fix = "set `revision` to a full commit hash, or to a tag that ends with a version, such as v1.2.0"
        yield ("revision",), f"a production environment must not follow `{spec.revision}`", fix
    if spec.is_hub and (spec.shop or spec.applications):
        fix = "move them to another environment: the hub holds the keys to all"
        yield ("shop" if spec.shop else "applications",), "the hub runs no applications", fix
    if spec.shop and spec.shop.public and not spec.shop.host:
        yield ("shop", "public"), "a public shop needs a name", "set `shop.host`, and `network.dns_zone` to its zone"
    if spec.shop and spec.shop.host and not spec.shop.certificate and spec.shop.host not in list_published_hosts(spec):
        yield ("shop", "host"), f"{spec.shop.host} is not in `network.dns_zone`", "set `network.dns_zone` to its zone"


def _check_overlap(first: EnvironmentSpec, second: EnvironmentSpec) -> Iterator[Problem]:
    if first.network.cidr.overlaps(second.network.cidr):
        message = f"{second.network.cidr} overlaps {first.network.cidr} of `{first.name}`"
        yield ("network", "cidr"), message, "choose another network: the hub has routes to all"


def _check_pair(first: EnvironmentSpec, second: EnvironmentSpec, file: str) -> Iterator[Problem]:
    if first.name == second.name:
        yield ("name",), f"{file} has the name `{first.name}`, too", "rename one"
    if first.is_hub and second.is_hub:
        yield ("hub",), f"`{first.name}` is the hub already", "remove one of the two sections"
