"""Checks of what can connect to what."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.operations.clusters import (
    list_clusters,
    list_eks_clusters,
    list_environments,
    report_findings,
)
from sightline_compliance.project.model import Project
from sightline_core.typed_values import pick, pick_text

if TYPE_CHECKING:
    from sightline_eks.checks.readers.environment_json import Summary
    from sightline_kube.manifests import Bundle


@check(
    "network-policies",
    "Configuration: network policies restrict every pod, to exactly the declared flows where those are given",
    controls={
        "iso27001:A.8.20": "Traffic to and from every pod is filtered.",
        "iso27001:A.8.22": "Workloads are separated from each other, except for listed flows.",
    },
    fix="Deny all traffic by default, and allow each flow; `sightline kube flows` prints what is allowed.",
)
def check_policies(project: Project) -> Result:
    """Report unrestricted pods and undeclared flows; without declared flows, also rules that allow everything."""
    clusters, plain = list_clusters(project), project.operations.clusters
    undeclared = [cluster for cluster in clusters if cluster.environment is None and not plain[cluster.name].flows]
    problems = [problem for cluster in undeclared for problem in _find_open_rules(cluster.bundle)]
    return report_findings("network-policies", clusters, problems, without_declared_flows=[c.name for c in undeclared])


@check(
    "network-exposure",
    "Configuration: the API server is private, and security groups and load balancers admit only declared traffic",
    controls={
        "iso27001:A.8.20": "The boundary of each VPC admits only declared traffic.",
        "iso27001:A.8.21": "Endpoints, DNS and load balancers have the protection that was specified for them.",
        "iso27001:A.5.23": "The customer's part of the cloud network is configured securely.",
    },
    fix="Change the spec instead of the rendered files, and render again.",
)
def check_exposure(project: Project) -> Result:
    """Report the findings about endpoints, security groups and load balancers."""
    return report_findings("network-exposure", list_eks_clusters(project))


@check(
    "environment-separation",
    "Configuration: production shares no AWS account, addresses or route with other environments",
    controls={
        "iso27001:A.8.31": "Production has its own account, cluster and network.",
        "iso27001:A.8.22": "No route leads from other environments to production.",
        "ssdf:PO.5.1": "The environments in which software is tested are separated from production.",
    },
    fix="Give production an account and a network of its own, which only the hub is peered with.",
)
def check_separation(project: Project) -> Result:
    """Report routes between environments, and accounts and addresses that production shares."""
    summaries = [environment.summary for environment in list_environments(project)]
    facts = {
        name: {"account": summary.accounts.get(name), "network": str(network)}
        for summary in summaries
        for name, network in summary.networks.items()
    }
    clusters = list_eks_clusters(project)
    return report_findings("environment-separation", clusters, _find_shared(summaries), environments=facts)


def _find_open_rules(bundle: Bundle) -> Iterator[str]:
    for policy in bundle.of("NetworkPolicy"):
        for direction, peers in (("ingress", "from"), ("egress", "to")):
            for index in range(len(policy.items("spec", direction))):
                rule = policy.mapping("spec", direction, index)
                named = policy.items("spec", direction, index, peers)
                if not rule.get("ports") and (not named or any(map(_is_everybody, named))):
                    yield f"{policy.at('spec', direction, index)}: {policy} allows all {direction}"


def _is_everybody(peer: object) -> bool:
    """Whether a peer is every address, or every pod of every namespace."""
    is_any_address = pick_text(peer, "ipBlock", "cidr").endswith("/0") and not pick(peer, "ipBlock", "except")
    return is_any_address or (pick(peer, "namespaceSelector") == {} and not pick(peer, "podSelector"))


def _find_shared(summaries: Sequence[Summary]) -> Iterator[str]:
    production = [env for env in summaries if env.production]
    if not production:
        yield "no environment is production"
    for summary in production:
        # An environment that was not examined may be anything, so it counts as not production.
        others = sorted(summary.networks.keys() - {summary.hub, *(env.name for env in production)})
        if not others:
            yield f"{summary.name}: there is no environment for development or tests"
        for other in others:
            if summary.accounts.get(other, summary.account) == summary.account:
                yield f"{summary.name} and {other} share the account {summary.account}"
            if summary.networks[other].overlaps(summary.networks[summary.name]):
                yield f"the networks of {summary.name} and {other} overlap"
