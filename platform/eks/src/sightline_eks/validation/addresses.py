"""Finds names that pods cannot resolve, and ports that cannot be opened."""

from collections.abc import Iterator

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span
from sightline_eks.component_registry import components_of
from sightline_eks.model.fleet import Environment, Fleet
from sightline_eks.model.remote_hosts import find_host, find_port, is_in_zone
from sightline_eks.model.validation import CONFLICT

HIDDEN_NAME = Code(
    "EKS069",
    "name that pods cannot resolve",
    "CoreDNS answers for `cluster.local` itself, so no pod finds a name there that is outside its cluster. And the "
    "private zone answers for all names below it, so it hides those of AWS, Datadog, registries and charts.",
    fix="Use a domain that nothing else uses, such as platform.internal.",
)
_CLUSTER_ZONES = ("cluster.local", "svc")
_AWS_ZONES = ("amazonaws.com", "api.aws", "cloudfront.net")
"""The APIs, and where public registries keep their layers."""
_PUBLIC_TUF = "tuf-repo-cdn.sigstore.dev"


def check_addresses(fleet: Fleet) -> Iterator[Diagnostic]:
    """Check the registry's port, the hosts of the registry and of Git, and the DNS zones."""
    if find_port(fleet.shared.registry) is None:
        yield Diagnostic.error(CONFLICT, "invalid port", fleet.locate_shared("registry"), "use one from 1 to 65535")
    for name, span in _list_names(fleet):
        if any(is_in_zone(name, zone) for zone in _CLUSTER_ZONES):
            message = f"{name} is in the domain that each cluster has for its own Services"
            yield Diagnostic.error(HIDDEN_NAME, message, span, "use a name that resolves outside of a cluster")
    if zone := fleet.internal_domain:
        hosts = {find_host(address) for env in fleet.environments for address in _list_needed(env)}
        hidden = sorted(host for host in hosts if is_in_zone(host, zone))
        hidden += [f"names of {other}" for other in (*_AWS_ZONES, fleet.shared.datadog_site) if is_in_zone(zone, other)]
        if hidden:
            span, fix = fleet.locate_shared("internal_domain"), "use a domain that nothing else uses"
            yield Diagnostic.error(HIDDEN_NAME, f"the private zone {zone} hides {', '.join(hidden)}", span, fix)


def _list_names(fleet: Fleet) -> Iterator[tuple[str, Span]]:
    """Yield the names in the specs that must mean the same in all clusters."""
    yield find_host(fleet.shared.repository), fleet.locate_shared("repository")
    yield find_host(fleet.shared.registry), fleet.locate_shared("registry")
    if fleet.internal_domain:
        yield fleet.internal_domain, fleet.locate_shared("internal_domain")
    for env in fleet.environments:
        for index, app in enumerate(env.spec.applications):
            if app.repository:
                yield find_host(app.repository), env.document.span_of(("applications", index, "repository"))
        if env.spec.network.dns_zone:
            yield env.spec.network.dns_zone, env.document.span_of(("network", "dns_zone"))


def _list_needed(env: Environment) -> Iterator[str]:
    """Yield the addresses of nodes, images, charts and the signing policy. EKS042 covers those of the section `hub`."""
    yield "ec2.internal" if env.spec.region == "us-east-1" else f"{env.spec.region}.compute.internal"
    yield from (app.repository for app in env.spec.applications if app.repository)
    for part in components_of(env):
        yield from (image.repository for image in part.images)
        if part.release and not part.release.local:
            yield env.spec.addons.list_charts(env.fleet.versions)[part.release.chart].repository
    if env.policy:
        tuf = env.policy.spec.admission.tuf
        yield tuf.mirror if tuf else _PUBLIC_TUF
        yield from (pattern for rule in env.policy.spec.rules for pattern in rule.images)
