"""Rules for disruption budgets and the spread of replicas."""

from collections.abc import Iterator

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import items
from sightline_kube.label_selectors import PodIndex
from sightline_kube.manifests import Bundle, Manifest
from sightline_kube.pods import PodTemplate, templates
from sightline_kube.replicas import count_replicas

_REPLICATED = {"Deployment", "StatefulSet", "Rollout"}


@rule(
    "KUBE017",
    "disruption budget blocks all evictions",
    "The disruption budget never allows an eviction, so nodes with these pods cannot be drained.",
    fix="Set `maxUnavailable: 1`, and run more than one replica.",
)
def check_budget_allows(bundle: Bundle) -> Iterator[Finding]:
    """Report budgets that never allow an eviction."""
    pods = PodIndex(templates(bundle))
    for budget in bundle.of("PodDisruptionBudget"):
        count = replicas(bundle, pods, budget)
        least, most = budget.get("spec", "minAvailable"), budget.get("spec", "maxUnavailable")
        # Kubernetes rounds both percentages up: 1 % of 3 pods is one pod.
        if most is not None and count_pods(most, count or 1) == 0:
            yield _finding(budget, "maxUnavailable", "allows no disruption")
        elif count and least is not None and count_pods(least, count) >= count:
            yield _finding(budget, "minAvailable", f"requires all {count} pods and allows no disruption")


def replicas(bundle: Bundle, pods: PodIndex[PodTemplate], budget: Manifest) -> int:
    """Return the number of pods that a budget selects; 0 if it is unknown."""
    total = 0
    for pod in pods.select(budget.effective_namespace, budget.get("spec", "selector")):
        if pod.owner.kind in _REPLICATED:
            count = pod.owner.get("spec", "replicas")
            total += count if isinstance(count, int) else count_replicas(bundle, pod.owner)
    return total


def count_pods(value: object, count: int) -> int:
    """Return a budget's number or percentage of `count` pods as a number, rounded up."""
    if isinstance(value, str) and value.endswith("%") and value[:-1].isdigit():
        return -(-int(value[:-1]) * count // 100)
    return value if isinstance(value, int) else 1


def _finding(budget: Manifest, field: str, what: str) -> Finding:
    return Finding(
        f"{budget} {what}",
        budget.at("spec", field),
        "nodes with these pods cannot be drained",
        "set `maxUnavailable: 1`, and run more than one pod",
        subject=budget,
    )


@rule(
    "KUBE018",
    "replicas not spread",
    "All replicas can run on the same node or in the same zone, and fail together.",
    fix=(
        "Add `topologySpreadConstraints` for `topology.kubernetes.io/zone` and `kubernetes.io/hostname`, "
        "or a `podAntiAffinity`."
    ),
    severity=Severity.WARNING,
)
def check_spread(bundle: Bundle) -> Iterator[Finding]:
    """Report workloads with several replicas but without a spread or anti-affinity."""
    for pod in templates(bundle):
        count = pod.owner.get("spec", "replicas")
        if pod.owner.kind not in _REPLICATED or not isinstance(count, int) or count < 2:
            continue
        if not items(pod.get("spec", "topologySpreadConstraints")) and not pod.get(
            "spec", "affinity", "podAntiAffinity"
        ):
            yield Finding(
                f"all {count} pods of {pod.owner} can run on one node",
                pod.owner.at("spec", "replicas"),
                help="add `topologySpreadConstraints` over topology.kubernetes.io/zone and kubernetes.io/hostname",
                subject=pod.owner,
            )
