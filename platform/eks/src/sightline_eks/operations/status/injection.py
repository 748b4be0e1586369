"""Checks that webhooks have changed the pods that ask for it, and that Vault's agents have their secrets."""

from collections.abc import Iterator

from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_eks.component_registry import components_of
from sightline_eks.components import secret_sample
from sightline_eks.model.component import INJECTION, Json
from sightline_eks.model.secret_injection import ANNOTATION_PREFIX
from sightline_eks.operations.live_checks import fail
from sightline_eks.operations.readiness.model import Reason
from sightline_eks.operations.status.cluster_reader import ClusterReader, is_ready, name_object
from sightline_eks.operations.status.workloads import list_container_statuses

_WEBHOOK, _INIT, _SIDECAR = "vault.hashicorp.com", "vault-agent-init", "vault-agent"
_TRUE = {"1", "t", "true"}  # as Go's ParseBool
_DATADOG_LABEL = "admission.datadoghq.com/enabled"
_DATADOG_VARIABLE = "DD_EXTERNAL_ENV"
"""The webhook adds it in every mode (`pkg/clusteragent/admission/mutate/config`), and no user has a reason to."""


def check_injector(reader: ClusterReader) -> Iterator[Reason]:
    """Yield what keeps new pods from getting an agent."""
    configurations = reader.list_objects("MutatingWebhookConfiguration")
    webhooks = [hook for item in configurations for hook in pick_list(item, "webhooks") if hook["name"] == _WEBHOOK]
    if not webhooks:
        yield fail(f"the webhook {_WEBHOOK} is missing")
    elif not all(pick(webhook, "clientConfig", "caBundle") for webhook in webhooks):
        yield fail(f"the webhook {_WEBHOOK} has no CA")
    ((label, value),) = INJECTION.items()
    namespaces = reader.list_objects("Namespace")
    served = {name_object(item) for item in namespaces if pick(item, "metadata", "labels", label) == value}
    for part in components_of(reader.env):
        if part.namespace and part.namespace.injection and part.namespace.name not in served:
            yield fail(f"Namespace {part.namespace.name} is missing, or lacks the label {label}={value}")


def check_injected_pods(reader: ClusterReader) -> Iterator[Reason]:
    """Yield the pods that ask for secrets in vain. The sample must be ready, which it only is with its secret."""
    pods = [pod for pod in reader.list_pods() if _asks_for_agent(pod)]
    for pod in pods:
        yield from _check_agents(pod)
    if not any(is_ready(pod) for pod in pods if pod["metadata"]["namespace"] == secret_sample.NAME):
        yield fail(f"no pod of {secret_sample.NAME} has its secret")


def check_telemetry(reader: ClusterReader) -> Iterator[Reason]:
    """Yield the pods that were created while Datadog's webhook did not answer. It lets them start without it."""
    for pod in reader.list_pods():
        containers = pick_list(pod, "spec", "containers")
        variables = {variable["name"] for container in containers for variable in pick_list(container, "env")}
        if pick(pod, "metadata", "labels", _DATADOG_LABEL) == "true" and _DATADOG_VARIABLE not in variables:
            yield fail(f"Pod {name_object(pod)} missed Datadog's injection, which only a new pod gets")


def _asks_for_agent(pod: Json) -> bool:
    return pick_text(pod, "metadata", "annotations", f"{ANNOTATION_PREFIX}agent-inject").lower() in _TRUE


def _check_agents(pod: Json) -> Iterator[Reason]:
    names = {entry["name"] for key in ("initContainers", "containers") for entry in pick_list(pod, "spec", key)}
    statuses = {status["name"]: status for status in list_container_statuses(pod)}
    if not names & {_INIT, _SIDECAR}:
        yield fail(f"Pod {name_object(pod)} asks for a Vault agent, and has none")
    elif _INIT in names and pick(statuses, _INIT, "state", "terminated", "exitCode") != 0:
        yield fail(f"Pod {name_object(pod)} waits for its secrets in `{_INIT}`")
    elif _SIDECAR in names and not pick(statuses, _SIDECAR, "ready"):
        yield fail(f"Pod {name_object(pod)} gets no new secrets, as `{_SIDECAR}` does not run")
