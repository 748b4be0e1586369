"""The rule that compares an application's policies, Services and settings with its declared connections."""

import re
from collections.abc import Iterator
from dataclasses import replace

from sightline_core.diagnostics import Severity, Span
from sightline_core.rules import Finding, rule
from sightline_eks.checks.applications.backends import list_backends
from sightline_eks.checks.applications.folder import Folder
from sightline_eks.checks.expectations import flag
from sightline_eks.checks.manifests.workloads import resolve_port
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model.flow_peers import HTTPS
from sightline_kube.flows.declarations import Declared
from sightline_kube.flows.endpoints import Addresses, Pod, read_topology
from sightline_kube.flows.networks import inside
from sightline_kube.flows.policies import DIRECTIONS, Policy
from sightline_kube.flows.ports import Ports
from sightline_kube.flows.reachability import INGRESS, Graph
from sightline_kube.label_selectors import PodIndex
from sightline_kube.pods import templates

_ALWAYS_OPEN = Ports.of([("TCP", HTTPS, HTTPS), ("TCP", 53, 53), ("UDP", 53, 53)])
"""What needs a policy, but no rule of a security group."""
_DATA_STORE = re.compile(
    r"\.(rds|cache|docdb|redshift|(?:kafka|memorydb)\.[a-z0-9-]+)\.amazonaws\.com(?::([0-9]{1,5}))?"
)


@rule(
    "EKS255",
    "traffic that is not declared",
    "A policy or a setting names a server outside the cluster that `connections` lacks, so the nodes' security group "
    "has no rule for it. Or nothing may reach a Service: the namespace denies all traffic, also between its own pods.",
    fix="Add the server to `connections`. Between pods, add a NetworkPolicy with both an egress and an ingress rule.",
    severity=Severity.WARNING,
)
def check_traffic(folder: Folder) -> Iterator[Finding]:
    """Follow the folder's policies on top of the namespace's default deny."""
    topology, _ = read_topology(folder.bundle, Declared(()))
    deny = Policy("default-deny", folder.app.name, {}, DIRECTIONS, (), (), folder.env.document.span)
    graph = Graph(replace(topology, policies=(*topology.policies, deny)))
    pods = [end for end in topology.endpoints if isinstance(end, Pod) and not end.stranger]
    pods = [pod for pod in pods if pod.namespace == folder.app.name]
    yield from _check_egress(folder, graph, pods)
    yield from _check_services(folder, graph, pods)
    yield from _check_settings(folder)


def _check_egress(folder: Folder, graph: Graph, pods: list[Pod]) -> Iterator[Finding]:
    findings: dict[Span, Finding] = {}
    for target in (end for end in graph.topology.endpoints if isinstance(end, Addresses)):
        declared = _ALWAYS_OPEN
        for connection in folder.app.connections:
            networks = connection.list_networks(folder.env.spec.network)
            if any(inside(target.network, network) for network in networks):
                declared |= Ports.of([(connection.protocol, connection.port, connection.port)])
        for grant in (grant for pod in pods for grant in graph.reach(pod, target).egress.grants):
            if (ports := grant.ports - declared) and grant.rule.span not in findings:
                shown = ports if grant.rule.ports else grant.ports
                message = f"NetworkPolicy/{grant.policy.name} allows {shown} to {target.network}, which is not declared"
                fix = f"add the server to the `connections` of `{folder.app.name}` in {folder.env.name}"
                findings[grant.rule.span] = Finding(message, grant.rule.span, help=f"{fix}, or narrow the rule")
    yield from findings.values()


def _check_services(folder: Folder, graph: Graph, pods: list[Pod]) -> Iterator[Finding]:
    index = PodIndex(templates(folder.bundle))
    backends = {backend.name.text for backend in list_backends(folder)}
    backends |= {one["spec.strategy.canary.trafficRouting.alb.rootService"].text for one in folder.of("Rollout")}
    for service in folder.bundle.in_namespace("Service", folder.app.name):
        for template in () if service.name in backends else index.select_behind(service):
            ports = Ports.of(
                (port["protocol"].text or "TCP", number, number)
                for port in Node.of_object(service)["spec.ports"]
                if (number := resolve_port(port, template))
            )
            target = next(pod for pod in pods if pod.labels == template.labels)
            is_reached = any(graph.reach(source, target).ports & ports for source in pods)
            called = folder.env.spec.addons.list_reached_ports(folder.app.name)
            is_reached |= bool(ports & Ports.of(("TCP", number, number) for number in called))
            if ports and not is_reached and not _admits_others(graph, target):
                fix = "add an Ingress, or a NetworkPolicy for the egress of its clients and the ingress of its pods"
                yield Finding(f"no NetworkPolicy allows traffic to {service}", service.head, help=fix)


def _admits_others(graph: Graph, pod: Pod) -> bool:
    """Whether a rule names clients outside the namespace, whose own policies are not known."""
    rules = (ingress for policy in graph.policies.get((INGRESS, pod), ()) for ingress in policy.ingress)
    return any(peer.block or peer.namespaces is not None for ingress in rules for peer in ingress.peers)


def _check_settings(folder: Folder) -> Iterator[Finding]:
    ports = {connection.port for connection in folder.app.connections}
    for node in (node for manifest in folder.bundle.manifests for node in Node.of_object(manifest).walk()):
        for service, port in _DATA_STORE.findall(node.text):
            if not ports or (port and int(port) not in ports):
                fix = f"add it to the `connections` of `{folder.app.name}` in {folder.env.name}"
                yield flag(node, f"names a server of {service}.amazonaws.com without a connection", fix)
