"""Rules for selectors and ports without a match."""

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Related
from sightline_core.lookup_indexes import group_by
from sightline_core.rules import Finding, rule
from sightline_core.suggestions import KnownNames, did_you_mean, suggestion
from sightline_core.typed_values import Path, dig, mapping
from sightline_kube.label_selectors import PodIndex, equals, matches
from sightline_kube.pods import templates

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle


SELECTORS: Mapping[str, Path] = {
    "Service": ("spec", "selector"),
    "PodDisruptionBudget": ("spec", "selector"),
    "NetworkPolicy": ("spec", "podSelector"),
}


@rule(
    "KUBE015",
    "selector without a match",
    "The selector of a Service, disruption budget or network policy matches no pod in its namespace, "
    "so it has no effect. Namespaces without pods are not checked.",
    fix="Use the labels of the pod template.",
)
def check_selects_nothing(bundle: Bundle) -> Iterator[Finding]:
    """Report selectors that match no pod, if the manifests have pods in the namespace."""
    pods = PodIndex(templates(bundle))
    labels = {
        namespace: KnownNames(f"{key}: {value}" for pod in group for key, value in pod.labels.items())
        for namespace, group in group_by(templates(bundle), lambda pod: pod.namespace).items()
    }
    for manifest in bundle.of(*SELECTORS):
        path, namespace, is_service = SELECTORS[manifest.kind], manifest.effective_namespace, manifest.kind == "Service"
        selector, there = manifest.mapping(*path), labels.get(namespace)
        selected = pods.select_behind(manifest) if is_service else pods.select(namespace, selector)
        if there is None or not selector or any(selected):
            continue
        wanted = mapping(selector.get("matchLabels", selector if is_service else {}))
        odd = next((f"{key}: {value}" for key, value in wanted.items() if f"{key}: {value}" not in there), "")
        close = did_you_mean(odd, there) if odd else None
        yield Finding(
            f"{manifest} selects no pod of namespace {manifest.effective_namespace}",
            manifest.at(*path),
            f"no pod has `{odd}`" if odd else "no pod matches",
            f"did you mean `{close}`?" if close else "use the labels of the pod template",
            subject=manifest,
        )


KINDS = frozenset({"Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Rollout"})


@rule(
    "KUBE016",
    "workload does not select its pods",
    "The selector of the workload does not match the labels of its pod template. The API server rejects it.",
    fix="Use the same labels in both. A selector cannot be changed later.",
)
def check_own_selector(bundle: Bundle) -> Iterator[Finding]:
    """Report workloads whose selector is missing or does not match their own pods."""
    for pod in templates(bundle):
        manifest = pod.owner
        if manifest.kind not in KINDS:
            continue
        selector = manifest.get("spec", "selector")
        takes = equals if manifest.kind == "ReplicationController" else matches
        if selector is None and manifest.kind != "ReplicationController":
            yield Finding(
                f"{manifest} has no selector", manifest.key_at("spec"), help="add `spec.selector`", subject=manifest
            )
        elif selector is not None and not takes(selector, pod.labels):
            yield Finding(
                f"{manifest} does not select its own pods",
                manifest.at("spec", "selector"),
                help="use the labels of the pod template",
                related=(Related(pod.at("metadata", "labels"), "the pods' labels"),),
                subject=manifest,
            )


@rule(
    "KUBE019",
    "unknown target port",
    "The Service refers to a named port that its pods do not have, so connections are refused.",
    fix="Name the port in the container, or use its number.",
)
def check_service_port(bundle: Bundle) -> Iterator[Finding]:
    """Report named target ports that no pod of the Service declares. Numbers need no declaration."""
    pods = PodIndex(templates(bundle))
    for service in bundle.of("Service"):
        behind = list(pods.select_behind(service))
        names = {name for pod in behind for name, _, _ in pod.ports() if name}
        for index, port in enumerate(service.items("spec", "ports")):
            target = dig(port, ("targetPort",))
            if behind and isinstance(target, str) and not target.isdigit() and target not in names:
                yield Finding(
                    f"unknown target port `{target}` of {service}",
                    service.at("spec", "ports", index, "targetPort"),
                    f"the pods have {', '.join(sorted(names)) or 'no named port'}",
                    suggestion(target, names, "name the port in the container, or use its number"),
                    subject=service,
                )
