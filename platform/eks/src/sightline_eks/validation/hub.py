"""Finds the mistakes around a hub elsewhere, and environments that share an account."""

from collections.abc import Iterator
from ipaddress import IPv4Address, IPv4Network
from typing import TYPE_CHECKING

import click

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span
from sightline_eks.model.external_hub import OWNERS_FOLDER, SECTIONS, ExternalArgoCd, ExternalVault
from sightline_eks.model.subnets import is_public
from sightline_eks.model.validation import CONFLICT
from sightline_kube.network_policies import list_public_networks
from sightline_secops.commands import watch

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, Fleet

UNREACHABLE = Code(
    "EKS004",
    "hub that a cluster cannot reach",
    "Security groups and network policies let pods reach a Vault or a principal elsewhere only in its `networks`, and "
    "a new VPC reaches a private network only by `network.routes`. Without them, no application starts.",
    fix="List the networks that the name resolves to, and add a route to each private one.",
)
SHARED_ACCOUNT = Code(
    "EKS005",
    "environments in one account",
    "They share quotas, and whoever administers the account or deploys one stack controls both clusters. The roles of "
    "the add-ons are limited to their own cluster's resources, and each budget counts the costs with its stack's tag.",
    fix="Give each environment its own account, or accept the limits in `docs/eks/existing.md`.",
)


def validate_hub(fleet: Fleet) -> Iterator[Diagnostic]:
    """Yield the findings of all environments."""
    yield from _check_accounts(fleet)
    yield from _check_secops(fleet)
    if fleet.external is None:
        return
    document = fleet.external.document
    for env in fleet.environments:
        yield from _check_environment(env)
        yield from _check_canary(env)
    for name, section in SECTIONS.items():
        service = fleet.external.find_service(name)
        yield from _check_address(service, document.span_of((section, "address")))
        for index, network in enumerate(service.networks):
            span = document.span_of((section, "networks", index))
            if network.prefixlen:
                for env in fleet.environments:
                    yield from _check_route(env, network, span)
            elif len(service.networks) > 1:
                fix = "remove it, or the other networks"
                yield Diagnostic.error(UNREACHABLE, f"{network} means any public address, and stands alone", span, fix)


def _check_accounts(fleet: Fleet) -> Iterator[Diagnostic]:
    first_in_account: dict[str, Environment] = {}
    for env in fleet.environments:
        first = first_in_account.setdefault(env.spec.account, env)
        if first is not env:
            message = f"`{first.name}` is in this account, too"
            fix = "this works, but its administrators control both clusters: separate accounts are safer"
            yield Diagnostic.warning(SHARED_ACCOUNT, message, env.document.span_of(("account",)), fix)


def _check_canary(env: Environment) -> Iterator[Diagnostic]:
    fleet = env.fleet
    for index, app in enumerate(env.spec.applications):
        if app.canary and not (fleet.shared.registry and fleet.shared.release):
            span = env.document.span_of(("applications", index, "canary"))
            fix = f"set `registry` and `release` in {fleet.locate_shared('registry').file}, or remove `canary`"
            yield Diagnostic.error(CONFLICT, "the canary's judge needs Sightline's image", span, fix)


def _check_secops(fleet: Fleet) -> Iterator[Diagnostic]:
    first_in_account: dict[str, Environment] = {}
    for env in fleet.environments:
        if (settings := env.spec.secops) is None:
            continue
        span = env.document.key_span(("secops",))
        if not (fleet.shared.registry and fleet.shared.release):
            fix = f"set `registry` and `release` in {fleet.locate_shared('registry').file}, or remove `secops`"
            yield Diagnostic.error(CONFLICT, "the detector needs Sightline's image", span, fix)
        try:
            watch.command.make_context("watch", ["-", *settings.options], help_option_names=[])
        except click.UsageError as error:
            yield Diagnostic.error(CONFLICT, error.format_message(), span, "see `sightline secops watch --help`")
        created = {other.audit_bucket for other in fleet.environments if other.spec.secops}
        if settings.trail and settings.trail.bucket in created:
            fix = "name the bucket of another trail, or remove `trail`"
            yield Diagnostic.error(CONFLICT, f"`secops` itself creates the bucket `{settings.trail.bucket}`", span, fix)
        if (first := first_in_account.setdefault(env.spec.account, env)) is not env:
            message = f"the detector of `{first.name}` also raises this account's incidents in CloudTrail"
            yield Diagnostic.warning(SHARED_ACCOUNT, message, span, "give both one `trail`: AWS bills a second one")


def _check_environment(env: Environment) -> Iterator[Diagnostic]:
    shared = env.fleet.shared
    if env.name == OWNERS_FOLDER:
        fix = "choose another one: that rendered folder is for the owners of Vault and Argo CD"
        yield Diagnostic.error(CONFLICT, f"the name `{env.name}` is reserved", env.document.span_of(("name",)), fix)
    if env.spec.shop and not (shared.registry and shared.release):
        fix = f"set `registry` and `release` in {env.fleet.locate_shared('registry').file}, or remove `shop`"
        yield Diagnostic.error(CONFLICT, "the shop needs Sightline's images", env.document.key_span(("shop",)), fix)


def _check_address(service: ExternalVault | ExternalArgoCd, span: Span) -> Iterator[Diagnostic]:
    host = service.address.host
    if host.endswith((".svc", ".cluster.local")):
        fix = "use the name of its load balancer"
        yield Diagnostic.error(UNREACHABLE, f"{host} resolves only inside its own cluster", span, fix)
    if service.address.is_numeric:
        networks = service.networks if service.networks[0].prefixlen else list_public_networks()
        if not any(IPv4Address(host) in network for network in networks):
            yield Diagnostic.warning(UNREACHABLE, f"`networks` does not allow {host}", span, f"list {host}/32 there")


def _check_route(env: Environment, target: IPv4Network, span: Span) -> Iterator[Diagnostic]:
    network = env.spec.network
    if target.overlaps(network.service_cidr):
        message = f"{target} overlaps the Services of `{env.name}`, {network.service_cidr}"
        yield Diagnostic.error(UNREACHABLE, message, span, "narrow it, or change `network.service_cidr`")
    elif network.vpc_id:
        # Its routes are not in the spec; `preflight` reads them.
        return
    elif target.overlaps(network.cidr):
        message = f"{target} overlaps the new VPC of `{env.name}`, {network.cidr}"
        yield Diagnostic.error(UNREACHABLE, message, span, "narrow it, or change `network.cidr`")
    elif not is_public(target) and not network.has_route_to(target):
        fix = f"add it to `network.routes` in {env.document.span.file}, with your transit gateway"
        yield Diagnostic.warning(UNREACHABLE, f"`{env.name}` has no route to the private network {target}", span, fix)
