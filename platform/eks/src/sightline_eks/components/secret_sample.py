"""A pod that gets a secret from Vault and logs each new version of it: a test of the whole path, and an example."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.model.component import Component, Json, Namespace, Pods, Secret, VaultRole
from sightline_eks.model.secret_injection import SECRETS_FOLDER, build_annotations, build_token_volume, secret_path
from sightline_kube.builders import CONTAINER_SECURITY, build_object, build_pod_security, build_service_account

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

NAME = "secret-sample"
_PODS = Pods(NAME, NAME, {"app.kubernetes.io/name": NAME})
_SECRET = Secret(NAME, ("greeting",), "any text; the sample logs the number of each version that it gets", random=True)
_ROLE = VaultRole(NAME, (_PODS,), (NAME,), (_SECRET,))
_FILE = "greeting"
_SCRIPT = f"""\
trap exit TERM
while true; do
  version=$(head -n 1 {SECRETS_FOLDER}/{_FILE})
  [ "$version" = "$seen" ] || echo "got the secret: $version"
  seen=$version
  sleep 5 & wait
done
"""


def build(env: Environment) -> Iterator[Component]:
    """Yield the sample, except in the hub, which has no injector."""
    if env.spec.is_hub:
        return
    spec = {"replicas": 1, "selector": {"matchLabels": dict(_PODS.labels)}, "template": _build_pod(env)}
    objects = (
        build_service_account(NAME, NAME, _PODS.labels),
        build_object("apps/v1", "Deployment", NAME, NAME, _PODS.labels, spec=spec),
    )
    yield Component(
        NAME,
        Namespace(NAME, injection=True),
        manifests={"sample.yaml": objects},
        images=(env.fleet.image("vault"),),
        vault_roles=(_ROLE,),
    )


def _build_pod(env: Environment) -> Json:
    template = (
        f'{{{{ with secret "{secret_path(env, _SECRET)}" -}}}}\n'
        "version {{ .Data.metadata.version }}\n{{ .Data.data.greeting }}\n{{ end -}}"
    )
    # The agent's image is on the node already, and has a shell.
    image = env.fleet.image("vault")
    tags = {"env": env.name, "service": NAME, "version": image.tag}
    has_secret = {"exec": {"command": ["test", "-s", f"{SECRETS_FOLDER}/{_FILE}"]}, "periodSeconds": 30}
    container = {
        "name": "sample",
        "image": str(image),
        "command": ["/bin/sh", "-c", _SCRIPT],
        "readinessProbe": has_secret,
        "resources": {"requests": {"cpu": "5m", "memory": "16Mi"}, "limits": {"memory": "32Mi"}},
        "securityContext": CONTAINER_SECURITY,
    }
    return {
        "metadata": {
            "labels": {**_PODS.labels, **{f"tags.datadoghq.com/{key}": value for key, value in tags.items()}},
            "annotations": build_annotations(env, _ROLE, {_FILE: template}),
        },
        "spec": {
            "serviceAccountName": NAME,
            "automountServiceAccountToken": False,
            "enableServiceLinks": False,
            "securityContext": build_pod_security(65532),
            "containers": [container],
            "volumes": [build_token_volume()],
        },
    }
