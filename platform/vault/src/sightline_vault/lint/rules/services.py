"""Rules about the Services of the servers: their DNS names, the leader's Service, and access from outside."""

import re
from collections.abc import Iterator, Mapping

from sightline_core.diagnostics import Severity, Span
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import dig, items
from sightline_kube.manifests import Manifest
from sightline_vault.lint.lint_input import Accepted, LintInput
from sightline_vault.lint.server_finder import STATE_LABELS, Server, find_services, is_headless
from sightline_vault.model.derived_names import Naming


@rule(
    "VLT153",
    "servers have no DNS names to join by",
    "Servers join by the names of their pods. Such a name requires the StatefulSet's `serviceName` and a headless "
    "Service, and only exists before the pod is ready with `publishNotReadyAddresses`. A server only becomes ready "
    "after it has joined.",
    fix="Set `clusterIP: None` and `publishNotReadyAddresses: true` on the Service that `serviceName` names.",
)
def check_headless_service(inputs: LintInput) -> Iterator[Finding]:
    """Check the Service in the names that servers use for each other. Services may all be in other manifests."""
    with_services = {id(server) for server, _ in find_services(inputs.bundle, inputs.servers)}
    for server in inputs.servers:
        manifest, own = server.manifest, server.manifest.get("spec", "serviceName")
        for name in _find_pod_domains(server):
            service = inputs.bundle.find("Service", server.pod.namespace, name)
            if name != own:
                text = f"servers join by names in `{name}`, which is not the `serviceName` of {manifest}"
                yield Finding(text, manifest.key_at("spec", "serviceName"), help="use the same name", subject=manifest)
            elif service is None and id(server) in with_services:
                text, span = f"no Service/{name}, by whose names servers join", manifest.at("spec", "serviceName")
                yield Finding(text, span, help="add it, with `clusterIP: None`", subject=manifest)
            elif service and not is_headless(service):
                text = f"{service} is not headless, so the servers have no DNS names to join by"
                yield Finding(text, service.head, help="set `clusterIP: None`", subject=service)
            elif service and service.get("spec", "publishNotReadyAddresses") is not True:
                yield Finding(
                    f"{service} has no DNS names for servers that are not ready, so they cannot join",
                    service.key_at("spec", "publishNotReadyAddresses"),
                    help="set `publishNotReadyAddresses: true`",
                    subject=service,
                )


def _find_pod_domains(server: Server) -> list[str]:
    """Return SERVICE of each address `POD.SERVICE…` in the cluster, where POD is a server or a placeholder."""
    addresses = [(server.env("VAULT_CLUSTER_ADDR", "BAO_CLUSTER_ADDR") or ("",))[0]]
    for config in server.configurations:
        addresses += [config.value("cluster_addr")[0], *(join.get("leader_api_addr") for join, _ in config.joins)]
    pod = rf"{re.escape(server.manifest.name)}-\d+|\$[({{]?\w+[)}}]?|HOSTNAME"
    form = re.compile(rf"https?://(?:{pod})\.([a-z0-9-]+)(?:\.[^.:/]+(?:\.svc[^:/]*)?)?(?::\d+)?/?")
    matches = [match for address in addresses if (match := form.fullmatch(str(address)))]
    own, space = server.manifest.get("spec", "serviceName"), server.pod.namespace
    # `vault-0.example.com` is not a name of Kubernetes.
    inside = re.compile(rf"\.svc\b|\.{re.escape(space)}(:|/|$)|//[^.]+\.[^.]+$")
    return sorted({match[1] for match in matches if match[1] == own or inside.search(match[0])})


@rule(
    "VLT158",
    "Service for a label that no server sets",
    "The Service selects servers by a label such as `vault-active`, but they only set it with the Kubernetes service "
    "registration. The Service has no endpoints.",
    fix='Add `service_registration "kubernetes" {}` to the configuration.',
)
def check_registration(inputs: LintInput) -> Iterator[Finding]:
    """Check that the servers of such a Service have the registration."""
    for server, service in find_services(inputs.bundle, inputs.servers):
        labels = sorted((service.mapping("spec", "selector").keys() - server.pod.labels.keys()) & STATE_LABELS)
        unregistered = any(
            not config.broken
            and not any(block.label == "kubernetes" for block in config.blocks("service_registration"))
            for config in server.configurations
        )
        if labels and unregistered:
            yield Finding(
                f"{service} selects `{labels[0]}`, which the servers of {server.manifest} do not set",
                service.key_at("spec", "selector", labels[0]),
                help='add `service_registration "kubernetes" {}` to their configuration',
                subject=service,
            )


_AWS = "service.beta.kubernetes.io/aws-load-balancer"
_SCHEMES = (f"{_AWS}-scheme", "alb.ingress.kubernetes.io/scheme")
_INTERNAL = re.compile(r"(load-balancer-|lb-)internal$|internal-load-balancer$")
_INTERNAL_BY_DEFAULT = ("service.k8s.aws/nlb", "eks.amazonaws.com/nlb", "networking.gke.io/l4-regional-internal")


@rule(
    "VLT161",
    "public load balancer",
    "A load balancer of the servers is not marked as internal, so cloud providers give it a public address.",
    fix="Make it internal, on AWS by the annotation `service.beta.kubernetes.io/aws-load-balancer-scheme: internal`.",
)
def check_public_access(inputs: LintInput) -> Iterator[Finding]:
    """Find public load balancers in manifests, or else in specs."""
    help_text = "make it internal by the provider's annotation"
    for manifest, span in _find_entrances(inputs):
        if _is_public(manifest):
            yield Finding(f"{manifest} exposes the servers to the internet", span, help=help_text, subject=manifest)
    for model in () if inputs.servers else inputs.models:
        if model.spec.load_balancer and _find_scheme(model.spec.load_balancer.annotations) == "internet-facing":
            span = model.document.span_of(("load_balancer", "annotations"))
            yield Finding("the load balancer exposes the servers to the internet", span, help=help_text)


@rule(
    "VLT162",
    "servers reachable from outside of the cluster",
    "An internal load balancer, a node port or an Ingress leads to the servers, and no cluster spec asks for it.",
    fix="Remove it, declare it as `load_balancer` in the spec, or suppress the finding with the reason.",
    severity=Severity.WARNING,
)
def check_outside_access(inputs: LintInput) -> Iterator[Finding]:
    """Find all other ways into the cluster."""
    asked = {
        ("", "Service", model.spec.namespace, Naming(model.spec).external)
        for model in inputs.models
        if model.spec.load_balancer
    }
    for manifest, span in _find_entrances(inputs):
        if not _is_public(manifest):
            kind = Accepted if manifest.key in asked and manifest.get("spec", "type") == "LoadBalancer" else Finding
            text = f"{manifest} makes the servers reachable from outside of the cluster"
            yield kind(text, span, help="remove it, or declare `load_balancer` in the spec", subject=manifest)


def _find_entrances(inputs: LintInput) -> Iterator[tuple[Manifest, Span]]:
    services = {service.key[2:]: service for _, service in find_services(inputs.bundle, inputs.servers)}
    for service in services.values():
        if service.get("spec", "type") in ("LoadBalancer", "NodePort"):
            yield service, service.at("spec", "type")
    for ingress in inputs.bundle.of("Ingress"):
        paths = [path for entry in ingress.items("spec", "rules") for path in items(dig(entry, ("http", "paths")))]
        backends = [ingress.get("spec", "defaultBackend"), *(dig(path, ("backend",)) for path in paths)]
        if any(
            (ingress.effective_namespace, str(dig(backend, ("service", "name")))) in services for backend in backends
        ):
            yield ingress, ingress.head


def _find_scheme(annotations: Mapping[str, str]) -> str:
    return next((annotations[key].lower() for key in _SCHEMES if key in annotations), "")


def _is_public(manifest: Manifest) -> bool:
    annotations = manifest.annotations
    if (scheme := _find_scheme(annotations)) or manifest.get("spec", "type") != "LoadBalancer":
        return scheme == "internet-facing"
    # The AWS Load Balancer Controller, which the type or the class selects, makes internal ones by default.
    return not (
        any(_INTERNAL.search(key) and value.lower() != "false" for key, value in annotations.items())
        or any(
            key.endswith("/load-balancer-type") and value.lower() == "internal" for key, value in annotations.items()
        )
        or annotations.get(f"{_AWS}-type") in {"external", "nlb-ip"}
        or manifest.get("spec", "loadBalancerClass") in _INTERNAL_BY_DEFAULT
    )
