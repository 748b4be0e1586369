"""Rules for the ways into a cluster: load balancers, and the control plane's calls to webhooks."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import EMPTY, MODERN_TLS, SET, Want, expect, flag, one_of, require, unless_unset
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.checks.templates.security_groups import list_group_rules
from sightline_eks.model import fixed_settings
from sightline_eks.model.frontends import ALB_ANNOTATION
from sightline_eks.model.remote_hosts import is_in_zone
from sightline_eks.model.subnets import HUB_PORTS
from sightline_kube.flows.declarations import Declared, DeclaredPeer
from sightline_kube.flows.endpoints import read_topology
from sightline_kube.flows.ports import Ports
from sightline_kube.flows.reachability import Graph

if TYPE_CHECKING:
    from sightline_eks.checks.readers.environment_json import Summary
    from sightline_eks.checks.readers.rendered_env import Rendered

_NLB = "service.beta.kubernetes.io/aws-load-balancer-"
_CONTROL_PLANE = "control-plane"
_NO_PASSWORD = re.compile(r"\bhost\w*( +\S+){3,4} +trust\b|^ *user .*\bnopass\b(?! +\+ping$)", re.MULTILINE)
"""A line of PostgreSQL's pg_hba.conf or of Redis's ACL that admits clients from the network without a password."""
_PORT_VALUES = {
    "aws-load-balancer-controller": ("webhookBindPort", 9443),
    "cert-manager": ("webhook.securePort", 10250),
    "kyverno": ("admissionController.webhookServer.port", 9443),
    "metrics-server": ("containerPort", 10250),
    "vault-injector": ("injector.port", 8080),
}
"""The value with the port of a component's webhook, and the chart's default."""


@rule(
    "EKS216",
    "service is exposed",
    "Only the hub's two services have a load balancer, which is internal. An Ingress faces the internet only for a "
    "host that the spec makes public, redirects to TLS 1.2 or later, and has the stack's security group. Charts "
    "expose nothing, and the shop's stores ask for passwords.",
    fix="Restore the setting. `shop.public` in the spec makes the shop public.",
)
def check_exposure(env: Rendered) -> Iterator[Finding]:
    """Check Services, Ingresses, the annotations of Vault's Service, and such settings in Helm values."""
    summary = env.summary
    for service in env.of("Service"):
        yield from require(service, {"spec.externalIPs": EMPTY})
        if service["spec.type"].text == "LoadBalancer" and summary.is_hub:
            yield from _check_hub_service(
                service["metadata.annotations"], service["spec.loadBalancerSourceRanges"], summary
            )
            yield from expect(service["spec.loadBalancerClass"], fixed_settings.LOAD_BALANCER_CLASS)
            for port in service["spec.ports"]:
                yield from expect(port["port"], one_of(*HUB_PORTS.values()))
        else:
            yield from expect(service["spec.type"], one_of(None, "ClusterIP"))
    for values in (values["loadBalancer"] for name, values in env.values.items() if summary.components[name].local):
        if values and not env.expanded:
            yield from _check_hub_service(values["annotations"], values["sourceRanges"], summary)
    for ingress in env.of("Ingress"):
        yield from _check_ingress(ingress, summary)
    yield from _check_passwords(env)
    for node in env.settings:
        route = node.key.lower() in {"ingress", "ingressgrpc", "httproute", "grpcroute", "route"} and node["enabled"]
        if (
            route
            or node.text in {"LoadBalancer", "NodePort", "internet-facing"}
            or (node.key == "externalIPs" and node)
        ):
            yield flag(node, "exposes a chart's pods", "remove it, and use `kubectl port-forward`")


def _check_passwords(env: Rendered) -> Iterator[Finding]:
    for node in env.everything:
        if _NO_PASSWORD.search(node.text):
            yield Finding(f"{node} admits clients without a password", node.span, help="restore the line")


def _check_hub_service(annotations: Node, ranges: Node, summary: Summary) -> Iterator[Finding]:
    yield from expect(annotations.child(f"{_NLB}scheme"), "internal")
    yield from expect(
        annotations.child(f"{_NLB}security-groups"), one_of(*(f"{summary.stack}-{port}" for port in HUB_PORTS))
    )
    for cidr in ranges:
        if cidr.text.endswith(tuple(f"/{bits}" for bits in range(16))):
            yield flag(cidr, "is wider than an environment", "restore the networks of the environments")


def _check_ingress(ingress: Node, summary: Summary) -> Iterator[Finding]:
    hosts, annotations = [entry["host"] for entry in ingress["spec.rules"]], ingress["metadata.annotations"]
    public = bool(hosts) and all(host.text in summary.public_hosts for host in hosts)
    in_zone = Want(f"in {summary.dns_zone}", lambda node: is_in_zone(node.text, summary.dns_zone))
    modern = Want(MODERN_TLS.text, unless_unset(MODERN_TLS).holds)
    schemes, groups = ["internal"], [f"{summary.stack}-ingress"]
    if public:
        schemes.append("internet-facing")
        groups.append(f"{summary.stack}-ingress-public")
    declared = summary.ingress_groups or {}
    groups = [f"{summary.stack}-{declared[host.text]}" for host in hosts if host.text in declared] or groups
    wanted = {
        "scheme": one_of(None, *schemes),
        "security-groups": one_of(*groups),
        "ssl-redirect": "443",
        "listen-ports": Want("a list with HTTPS on 443", lambda node: '"HTTPS":443' in node.text.replace(" ", "")),
        "ssl-policy": modern,
    }
    for name, want in wanted.items():
        yield from expect(annotations.child(ALB_ANNOTATION + name), want)
    ingress_class = summary.vpc.ingress_class(public=public)
    yield from require(ingress["spec"], {"ingressClassName": ingress_class, "defaultBackend": EMPTY, "tls": SET})
    for host in hosts:
        if host.text not in declared:
            yield from expect(host, in_zone)
    if public and ingress["metadata.namespace"].text not in summary.injected:
        yield flag(ingress["metadata.namespace"], "has no public application", "remove the Ingress")


@rule(
    "EKS217",
    "webhook is unreachable",
    "The control plane cannot call a webhook or an aggregated API: a security group or a network policy blocks its "
    "port, or the chart listens on another. The API server then refuses all that the webhook must admit.",
    fix="Declare the port in the component's `webhooks`, and run `sightline eks render`.",
)
def check_webhooks(env: Rendered) -> Iterator[Finding]:
    """Follow each webhook through the egress of the control plane, the ingress of the nodes and the policies."""
    summary = env.summary
    rules = list(list_group_rules(env.template, env)) if env.template else None
    peers = [DeclaredPeer(hook.name, hook.pods.namespace, hook.pods.labels) for hook in summary.webhooks]
    source = DeclaredPeer(f"{_CONTROL_PLANE} subnets", networks=summary.addresses.control_plane)
    graph = Graph(read_topology(env.bundle, Declared((source, *peers)))[0])
    ends = graph.topology.endpoints
    for index, webhook in enumerate(summary.webhooks):
        sides = {(_CONTROL_PLANE, "egress", "nodes"), ("nodes", "ingress", _CONTROL_PLANE)} if rules is not None else ()
        blocked = [
            f"the {side[1]} of the security group `{side[0]}`"
            for side in sorted(sides)
            if not any(group_rule.allows(*side, webhook.port) for group_rule in rules or ())
        ]
        port = Ports.of([("TCP", webhook.port, webhook.port)])
        pairs = [
            (one, other) for one in ends if source.name in one.names for other in ends if webhook.name in other.names
        ]
        if not all(graph.reach(*pair).ingress.ports & port for pair in pairs):
            blocked.append(f"the network policies of `{webhook.pods.namespace}`")
        if blocked:
            message = f"port {webhook.port} of the webhook {webhook.name} is blocked by {' and '.join(blocked)}"
            yield Finding(
                message, env.declared.child("webhooks", index, "port").span, help="run `sightline eks render`"
            )
    for name, (path, default) in _PORT_VALUES.items():
        if name in env.values:
            ports = {
                hook.port for hook in summary.webhooks if hook.pods.namespace == summary.components[name].namespace
            }
            unset = [None] if default in ports else []
            yield from expect(env.values[name][path], one_of(*sorted(ports), *unset))
