"""The detector's pod and volume. It fetches Datadog's API key itself, since the hub has no injector."""

from collections.abc import Sequence

from sightline_eks.components._addon import reserve
from sightline_eks.components._vault_reader import KEY_FOLDER, KEY_MOUNT, build_key_reader, list_volumes
from sightline_eks.components.datadog.agent import API_KEY
from sightline_eks.model.component import STORAGE_CLASS, Json, Pods, VaultRole
from sightline_eks.model.fleet import Environment
from sightline_eks.model.spec import Secops
from sightline_kube.builders import CONTAINER_SECURITY, build_object, build_pod_security, build_service_account

NAME = "secops"
PODS = Pods(NAME, NAME, {"app.kubernetes.io/name": NAME})
ROLE = VaultRole(NAME, (PODS,), (NAME,), (API_KEY,))
_USER = 65532
_STATE_FOLDER = "/var/lib/secops"
STATE = f"{_STATE_FOLDER}/state"
_KEY_FILE = f"{KEY_FOLDER}/api-key"


def build_objects(env: Environment, settings: Secops, inputs: Sequence[str]) -> tuple[Json, ...]:
    """Return a ServiceAccount and a StatefulSet of one pod, whose volume outlives it."""
    memory = f"{settings.memory_gib}Gi"
    variables = {"AWS_REGION": env.spec.region, "DD_ENV": env.name, "DD_SITE": env.fleet.shared.datadog_site}
    variables["TMPDIR"] = _STATE_FOLDER
    options = ["--since=21d", f"--state={STATE}", "--datadog", f"--max-profile-memory={settings.memory_gib * 512}Mi"]
    detector = {
        "name": "detector",
        "image": str(env.fleet.own_image(NAME)),
        "command": ["/bin/sh", "-c", f'DD_API_KEY=$(cat {_KEY_FILE}) exec sightline "$@"', "sightline"],
        "args": ["secops", "watch", *inputs, *options, *settings.options],
        "resources": reserve(cpu="250m", memory=memory, memory_limit=memory),
        "env": [{"name": name, "value": value} for name, value in variables.items()],
        "securityContext": CONTAINER_SECURITY,
        "volumeMounts": [{"name": "state", "mountPath": _STATE_FOLDER}, KEY_MOUNT],
    }
    pod = {
        "serviceAccountName": NAME,
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "terminationGracePeriodSeconds": 120,
        "securityContext": build_pod_security(_USER, fs_group=_USER, persistent=True),
        "initContainers": [build_key_reader(env, ROLE, {_KEY_FILE: API_KEY})],
        "containers": [detector],
        "volumes": list_volumes(),
    }
    size = {"requests": {"storage": "20Gi"}}
    claim = {"accessModes": ["ReadWriteOncePod"], "storageClassName": STORAGE_CLASS, "resources": size}
    spec = {
        "replicas": 1,
        # Otherwise a pod that has never started, such as before Vault's CA is known, would block its own update.
        "podManagementPolicy": "Parallel",
        "selector": {"matchLabels": dict(PODS.labels)},
        "template": {"metadata": {"labels": dict(PODS.labels)}, "spec": pod},
        "volumeClaimTemplates": [build_object("v1", "PersistentVolumeClaim", "state", spec=claim)],
    }
    stateful_set = build_object("apps/v1", "StatefulSet", NAME, NAME, PODS.labels, spec=spec)
    return build_service_account(NAME, NAME, PODS.labels), stateful_set
