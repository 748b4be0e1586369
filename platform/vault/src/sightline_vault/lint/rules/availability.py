"""Rules about replicas, disruption budgets, nodes, zones and updates."""

from collections.abc import Iterable, Iterator

from sightline_core.quantities import count_of
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import dig, items
from sightline_kube.label_selectors import matches
from sightline_kube.rules.availability import count_pods
from sightline_vault.lint.lint_input import LintInput
from sightline_vault.lint.server_finder import Server

_CLUSTER_SIZES = (3, 5, 7)


@rule(
    "VLT127",
    "wrong number of servers",
    "Raft requires 3, 5 or 7 servers. An even number does not tolerate more failures.",
    fix="Set `replicas` to 3, 5 or 7.",
)
def check_quorum(inputs: LintInput) -> Iterator[Finding]:
    """Check the number of replicas."""
    for server in inputs.servers:
        if server.manifest.kind == "StatefulSet" and server.replicas not in _CLUSTER_SIZES:
            text = f"{server.manifest} has {count_of(server.replicas, 'server')}"
            span = server.manifest.at("spec", "replicas")
            yield Finding(text, span, help="set `replicas` to 3, 5 or 7", subject=server.manifest)


@rule(
    "VLT128",
    "disruption budget breaks the quorum",
    "No disruption budget protects the quorum, or it allows too many servers to be down. Draining "
    "nodes could stop the cluster.",
    fix="Set `maxUnavailable` to 1 for 3 servers, 2 for 5.",
)
def check_budget(inputs: LintInput) -> Iterator[Finding]:
    """Check that there is a disruption budget of at most floor((n - 1) / 2)."""
    for server in inputs.servers:
        spare = (server.replicas - 1) // 2
        if server.manifest.kind != "StatefulSet" or not spare:
            continue
        help_text = f"set `maxUnavailable` to {spare} at most"
        budgets = [
            budget
            for budget in inputs.bundle.in_namespace("PodDisruptionBudget", server.pod.namespace)
            if matches(budget.get("spec", "selector"), server.pod.labels)
        ]
        if not budgets:
            text = f"no PodDisruptionBudget for {server.manifest}"
            yield Finding(text, server.manifest.head, help=help_text, subject=server.manifest)
        for budget in budgets:
            down = count_pods(budget.get("spec", "maxUnavailable"), server.replicas)
            least = budget.get("spec", "minAvailable")
            if least is not None:
                down = server.replicas - count_pods(least, server.replicas)
            if down > spare:
                name = "maxUnavailable" if least is None else "minAvailable"
                text = f"{budget} allows {down} of {server.replicas} servers to be down, the quorum only {spare}"
                yield Finding(text, budget.at("spec", name), help=help_text, subject=budget)


@rule(
    "VLT129",
    "several servers on one node",
    "Two servers can run on the same node, and fail together.",
    fix="Require a `podAntiAffinity` for `kubernetes.io/hostname`.",
)
def check_hosts(inputs: LintInput) -> Iterator[Finding]:
    """Check that a required anti-affinity or topology spread constraint puts each server on its own node."""
    for server in inputs.servers:
        if server.replicas > 1 and not _spread_over_nodes(server):
            help_text = "require a `podAntiAffinity` over kubernetes.io/hostname"
            text = f"several servers of {server.manifest} can run on one node"
            yield Finding(text, server.pod.at("spec", "affinity"), help=help_text, subject=server.manifest)


def _spread_over_nodes(server: Server) -> bool:
    where = ("spec", "affinity", "podAntiAffinity", "requiredDuringSchedulingIgnoredDuringExecution")
    kept = [
        constraint
        for constraint in items(server.pod.get("spec", "topologySpreadConstraints"))
        if dig(constraint, ("whenUnsatisfiable",)) == "DoNotSchedule"
    ]
    return _has_topology([*items(server.pod.get(*where)), *kept], "kubernetes.io/hostname", server)


def _has_topology(terms: Iterable[object], key: str, server: Server) -> bool:
    return any(
        dig(term, ("topologyKey",)) == key and matches(dig(term, ("labelSelector",)), server.pod.labels)
        for term in terms
    )


@rule(
    "VLT130",
    "servers not spread over zones",
    "The servers can run in the same zone, and fail together.",
    fix="Add `topologySpreadConstraints` for `topology.kubernetes.io/zone`.",
)
def check_zones(inputs: LintInput) -> Iterator[Finding]:
    """Check that there is a topology spread constraint for zones."""
    for server in inputs.servers:
        constraints = items(server.pod.get("spec", "topologySpreadConstraints"))
        if server.replicas > 1 and not _has_topology(constraints, "topology.kubernetes.io/zone", server):
            help_text = "add `topologySpreadConstraints` over topology.kubernetes.io/zone"
            text = f"all servers of {server.manifest} can run in one zone"
            yield Finding(
                text, server.pod.at("spec", "topologySpreadConstraints"), help=help_text, subject=server.manifest
            )


@rule(
    "VLT139",
    "uncontrolled restarts",
    "Kubernetes restarts the servers in any order, which can cause several changes of the leader.",
    fix="Use a StatefulSet with `updateStrategy: {type: OnDelete}`, and run `sightline vault rollout`.",
)
def check_update(inputs: LintInput) -> Iterator[Finding]:
    """Check that the servers are a StatefulSet with the update strategy OnDelete."""
    help_text = "use a StatefulSet, set `updateStrategy: {type: OnDelete}`, and run `sightline vault rollout`"
    for server in inputs.servers:
        manifest = server.manifest
        if manifest.kind in {"Deployment", "DaemonSet", "ReplicaSet"}:
            yield Finding(
                f"{manifest} is not a StatefulSet",
                manifest.key_at("kind"),
                help=help_text,
                subject=manifest,
            )
        elif manifest.kind == "StatefulSet" and manifest.get("spec", "updateStrategy", "type") != "OnDelete":
            text, span = f"{manifest} restarts its servers in any order", manifest.key_at("spec", "updateStrategy")
            yield Finding(text, span, help=help_text, subject=manifest)
