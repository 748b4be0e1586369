"""The AnalysisTemplate for Argo Rollouts, and the server that it calls.

The contract is that of `analysis/analysis.go` and `metricproviders/webmetric` in Argo Rollouts 1.9.1.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from hashlib import sha256

from sightline_kube.builders import CONTAINER_SECURITY, Json, build_object, build_pod_security
from sightline_kube.network_policies import build_network_policy, build_pod_peer, build_ports
from sightline_slo.canary.model import MINUTE_S, Verdict
from sightline_slo.canary.server import HEALTH_PATH, MEMORY_LIMIT, OPTIONAL_ARGUMENTS, VERDICT_PATH, count_looks

NAME = "sightline-canary"
PORT = 4292
_LABELS = {"app.kubernetes.io/name": NAME}
_USER = 10001
_SPECS_FOLDER = "/specs"
_SPECS_FILE = "slos.yaml"
_RETRY_S = 10
"""Argo Rollouts repeats a measurement so long after an error."""
_MAX_OUTAGE_S = 5 * MINUTE_S


@dataclass(frozen=True, slots=True)
class Installation:
    """Where the analysis runs.

    Attributes:
        wait_s: how long a rollout waits for a verdict before it pauses.
        arguments: the options of `sightline canary serve`.
        specs: the text of the specs for Prometheus; empty for Datadog.
        variables: the server's variables that are not secret.
        pass_on_timeout: the default of the template's argument of this name.
    """

    namespace: str
    image: str
    wait_s: int
    controller_namespace: str = "argo-rollouts"
    arguments: Sequence[str] = ()
    specs: str = ""
    variables: Mapping[str, str] = field(default_factory=dict)
    pass_on_timeout: bool = False


def build_manifests(installation: Installation) -> list[Json]:
    """Return all objects but the Secret with the keys."""
    namespace = installation.namespace
    controller = {"from": [build_pod_peer({}, installation.controller_namespace)], "ports": build_ports(PORT)}
    objects = [
        build_object(
            "argoproj.io/v1alpha1", "AnalysisTemplate", NAME, namespace, _LABELS, spec=build_analysis(installation)
        ),
        build_deployment(installation),
        build_service(installation),
        build_network_policy(NAME, namespace, _LABELS, ingress=[controller], labels=_LABELS),
    ]
    if installation.specs:
        objects.append(
            build_object("v1", "ConfigMap", NAME, namespace, _LABELS, data={_SPECS_FILE: installation.specs})
        )
    return objects


def build_service(installation: Installation) -> Json:
    """Return the server's Service."""
    # Each replica remembers when a step first asked it.
    spec = {"selector": _LABELS, "ports": [{"name": "http", "port": PORT}], "sessionAffinity": "ClientIP"}
    return build_object("v1", "Service", NAME, installation.namespace, _LABELS, spec=spec)


def build_analysis(installation: Installation) -> Json:
    """Return the spec of the AnalysisTemplate."""
    looks = count_looks(installation.wait_s)
    address = f"http://{NAME}.{installation.namespace}.svc:{PORT}"
    defaults = dict.fromkeys(OPTIONAL_ARGUMENTS, "")
    if installation.pass_on_timeout:
        defaults["pass-on-timeout"] = "true"
    query = "&".join(f"{name}={{{{args.{name}}}}}" for name in ("service", "version", *defaults))
    url = f"{address}{VERDICT_PATH}?{query}"
    metric = {
        "name": "slos",
        "interval": "1m",
        "count": looks,
        # A measurement for which neither condition holds is inconclusive. The first other one ends the run.
        "successCondition": f'result.verdict in ["{Verdict.NO_WORSE}", "{Verdict.NO_HARM_FOUND}"]',
        "failureCondition": f'result.verdict == "{Verdict.WORSE}"',
        "consecutiveSuccessLimit": 1,
        "failureLimit": 0,
        "inconclusiveLimit": looks - 1,
        "consecutiveErrorLimit": min(installation.wait_s, _MAX_OUTAGE_S) // _RETRY_S,
        "provider": {"web": {"url": url, "jsonPath": "{$.data}", "timeoutSeconds": MINUTE_S}},
    }
    optional = [{"name": name, "value": value} for name, value in defaults.items()]
    return {"args": [{"name": "service"}, {"name": "version"}, *optional], "metrics": [metric]}


def build_deployment(installation: Installation) -> Json:
    """Return the server, which takes its keys from the Secret of its name."""
    arguments = [f"--listen=0.0.0.0:{PORT}", *installation.arguments]
    if installation.specs:
        arguments.append(f"--specs={_SPECS_FOLDER}/{_SPECS_FILE}")
    container: Json = {
        "name": "canary",
        "image": installation.image,
        "command": ["sightline", "canary", "serve"],
        # Kubernetes would replace $(NAME) by a variable, which may be a key.
        "args": [argument.replace("$", "$$") for argument in arguments],
        "env": [{"name": name, "value": value.replace("$", "$$")} for name, value in installation.variables.items()],
        # Without Datadog's keys, the server would ask a local backend. Prometheus may need none.
        "envFrom": [{"secretRef": {"name": NAME, "optional": bool(installation.specs)}}],
        "ports": [{"name": "http", "containerPort": PORT}],
        "readinessProbe": {"httpGet": {"path": HEALTH_PATH, "port": PORT}},
        "livenessProbe": {"httpGet": {"path": HEALTH_PATH, "port": PORT}, "initialDelaySeconds": 30},
        "resources": {"requests": {"cpu": "50m", "memory": "128Mi"}, "limits": {"memory": MEMORY_LIMIT}},
        "securityContext": CONTAINER_SECURITY,
    }
    pod: Json = {
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "securityContext": build_pod_security(_USER),
        "containers": [container],
    }
    metadata: Json = {"labels": _LABELS}
    if installation.specs:
        container["volumeMounts"] = [{"name": "specs", "mountPath": _SPECS_FOLDER, "readOnly": True}]
        pod["volumes"] = [{"name": "specs", "configMap": {"name": NAME}}]
        # The server reads its specs once, so a change must restart it.
        metadata["annotations"] = {"checksum/specs": sha256(installation.specs.encode()).hexdigest()}
    spec = {"selector": {"matchLabels": _LABELS}, "template": {"metadata": metadata, "spec": pod}}
    return build_object("apps/v1", "Deployment", NAME, installation.namespace, _LABELS, spec=spec)
