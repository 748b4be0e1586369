"""The DatadogAgent, from which the operator makes the nodes' agents, the Cluster Agent and the runners.

https://github.com/DataDog/datadog-operator/blob/v1.29.0/docs/configuration.v2alpha1.md

Each agent reads the API key from Vault with its built-in secret backend.
https://github.com/DataDog/datadog-agent/blob/main/cmd/secret-generic-connector/backend/hashicorp/vault.go
"""

from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.components.datadog import checks
from sightline_eks.components.datadog.pods import AGENTS, ALL_AGENTS, CLUSTER_AGENTS, NAME, OTLP_PORTS, RUNNERS
from sightline_eks.components.datadog.sockets import APM_SOCKET, DOGSTATSD_SOCKET
from sightline_eks.model import fixed_settings
from sightline_eks.model.component import ON_SYSTEM_NODES, Json, Pods, Secret, VaultRole
from sightline_eks.model.secret_injection import (
    TOKEN_FILE,
    TOKEN_VOLUME,
    build_token_volume,
    secret_path,
    vault_address,
    vault_layout,
)
from sightline_kube.builders import build_object

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, ImageRef

AGENT_IMAGE, CLUSTER_AGENT_IMAGE = "datadog-agent", "datadog-cluster-agent"
ON_ALL_NODES: Json = {"tolerations": [{"operator": "Exists"}], "priorityClassName": "system-node-critical"}
_ON, _OFF = {"enabled": True}, {"enabled": False}
_BILLED = (
    "cspm",
    "cws",
    "dynamicInstrumentation",
    "gpu",
    "liveProcessCollection",
    "npm",
    "prometheusScrape",
    "sbom",
    "usm",
)
"""Each of these is off whatever the operator's default, as it would add to the bill."""
_ANNOTATIONS = {
    # Pods cannot reach the instance metadata. Under its instance ID, Datadog's AWS integration bills a host only once.
    "agent.datadoghq.com/cluster-provider": "eks-ec2-use-hostname-from-file",
    # Otherwise the agents get `nodes/proxy`, with which they could run commands in every pod.
    "agent.datadoghq.com/fine-grained-kubelet-authorization-enabled": "true",
    "argocd.argoproj.io/sync-options": "SkipDryRunOnMissingResource=true",
}

API_KEY = Secret("datadog", ("api_key",), "an API key of your Datadog organisation")
ROLE = VaultRole(f"{NAME}-agent", ALL_AGENTS, tuple(agent.name for agent in ALL_AGENTS), (API_KEY,))
_CA, _CA_FOLDER, _CA_FILE = "vault-ca", "/etc/vault-ca", "ca.crt"
_TOKEN_FOLDER = "/var/run/secrets/vault"  # noqa: S105 - a path

VOLUMES: tuple[Json, ...] = (build_token_volume(), {"name": _CA, "configMap": {"name": _CA}})
MOUNTS: tuple[Json, ...] = (
    {"name": TOKEN_VOLUME, "mountPath": _TOKEN_FOLDER, "readOnly": True},
    {"name": _CA, "mountPath": _CA_FOLDER, "readOnly": True},
)


def build_agent(env: Environment) -> Json:
    """Return the DatadogAgent of an environment."""
    overrides = {
        "nodeAgent": _override_node_agent(env),
        "clusterAgent": _override_cluster_agent(env),
        "clusterChecksRunner": _override_runners(env),
    }
    return {
        "apiVersion": "datadoghq.com/v2alpha1",
        "kind": "DatadogAgent",
        "metadata": {"name": NAME, "namespace": NAME, "annotations": _ANNOTATIONS},
        "spec": {"global": _configure_all(env), "features": _list_features(), "override": overrides},
    }


def _configure_all(env: Environment) -> Json:
    shared = env.fleet.shared
    return {
        "clusterName": env.name,
        "site": shared.datadog_site,
        "tags": [f"env:{env.name}", f"region:{env.spec.region}"],
        "nodeLabelsAsTags": {"topology.kubernetes.io/zone": "availability-zone"},
        **_configure_backend(env),
        "kubelet": {"tlsVerify": True},
        # The driver has its own chart: the operator's would be neither pinned nor limited.
        "csi": {"enabled": True, "autoManage": False},
        "localService": {"nameOverride": AGENTS.name},
        "networkPolicy": {"create": False},
        "env": [{"name": "DD_CLOUD_PROVIDER_METADATA", "value": "[]"}],
    }


def _list_features() -> Json:
    # Network policies do not guard a host port.
    otlp = {name: {**_ON, "endpoint": f"0.0.0.0:{port}", "hostPortConfig": _OFF} for name, port in OTLP_PORTS.items()}
    return {
        "apm": {
            **_ON,
            "unixDomainSocketConfig": {**_ON, "path": APM_SOCKET},
            "hostPortConfig": _OFF,
            "instrumentation": _OFF,
        },
        "dogstatsd": {
            "unixDomainSocketConfig": {**_ON, "path": DOGSTATSD_SOCKET},
            "hostPortConfig": _OFF,
            # Vault sends by UDP, to the agents' Service.
            "nonLocalTraffic": True,
            # With the tags of its pod, a business metric that another replica sends again would count twice.
            "originDetectionEnabled": False,
        },
        "otlp": {"receiver": {"protocols": otlp}},
        "logCollection": {**_ON, "containerCollectAll": True},
        "clusterChecks": {**_ON, "useClusterChecksRunners": True},
        "kubeStateMetricsCore": _ON,
        "eventCollection": {"collectKubernetesEvents": True},
        "orchestratorExplorer": {**_ON, "scrubContainers": True},
        "admissionController": {
            **_ON,
            **fixed_settings.DATADOG_WEBHOOK,
            "agentCommunicationMode": "csi",
            "validation": _OFF,
        },
        # `checks` has the API server, with the options that its SLOs need.
        "controlPlaneMonitoring": _OFF,
        # What runs in the cluster is decided in Git.
        "remoteConfiguration": _OFF,
        "processDiscovery": _OFF,
        "serviceDiscovery": _OFF,
        "asm": dict.fromkeys(("iast", "sca", "threats"), _OFF),
        **dict.fromkeys(_BILLED, _OFF),
    }


def _override_node_agent(env: Environment) -> Json:
    variables = {
        # This replaces the operator's list, `kubernetes_state`. The others would have neither a password nor a flow.
        "DD_IGNORE_AUTOCONF": "kubernetes_state external_dns redisdb",
        "DD_CONTAINER_EXCLUDE_LOGS": f"kube_namespace:^{NAME}$",
    }
    containers = {
        "agent": _configure_container("100m", "256Mi", "512Mi"),
        "trace-agent": _configure_container("25m", "64Mi", "256Mi"),
        **_limit_init_containers("init-volume", "init-config"),
    }
    return {
        **_override(env.fleet.image(AGENT_IMAGE), containers),
        **ON_ALL_NODES,
        "env": [{"name": name, "value": value} for name, value in variables.items()],
        "extraConfd": {"configDataMap": checks.render_node_checks(env)},
    }


def _override_cluster_agent(env: Environment) -> Json:
    containers = {"cluster-agent": _configure_container("50m", "192Mi", "512Mi")}
    return {
        **_override(env.fleet.image(CLUSTER_AGENT_IMAGE), containers),
        **_replicate(CLUSTER_AGENTS),
        "extraConfd": {"configDataMap": checks.render_cluster_checks(env)},
    }


def _override_runners(env: Environment) -> Json:
    containers = {"agent": _configure_container("50m", "256Mi", "768Mi"), **_limit_init_containers("init-config")}
    return _override(env.fleet.image(AGENT_IMAGE), containers) | _replicate(RUNNERS)


def _override(image: ImageRef, containers: Json) -> Json:
    # The operator cuts a name at its second colon, so it would lose the digest of NAME:TAG@DIGEST. It reads `tag` only
    # to learn the version.
    name = f"{image.repository}@{image.digest}" if image.digest else image.name
    return {"image": {"name": name, "tag": image.tag}, "volumes": list(VOLUMES), "containers": containers}


def _replicate(pods: Pods) -> Json:
    return {
        "replicas": 2,
        "createPodDisruptionBudget": True,
        "topologySpreadConstraints": _addon.spread(pods),
        **ON_SYSTEM_NODES,
    }


def _configure_container(cpu: str, memory: str, limit: str) -> Json:
    resources = _addon.reserve(cpu=cpu, memory=memory, memory_limit=limit)
    return {"resources": resources, "volumeMounts": list(MOUNTS)}


def _limit_init_containers(*names: str) -> Json:
    return {name: {"resources": _addon.reserve(cpu="10m", memory="32Mi", memory_limit="128Mi")} for name in names}


def _configure_backend(env: Environment) -> Json:
    """Return the fields of the DatadogAgent's `global`. The agents take over a new key within an hour."""
    layout, external = vault_layout(env), env.fleet.external
    login = {
        # The backend has no type `jwt`. This one sends `role` and `jwt`, which is the login of both methods.
        "vault_auth_type": "kubernetes",
        "vault_kubernetes_role": ROLE.name,
        # Despite its name, this is the whole path of the login.
        "vault_kubernetes_mount_path": layout.qualify(f"{layout.auth_path}/login"),
        "vault_kubernetes_jwt_path": f"{_TOKEN_FOLDER}/{TOKEN_FILE}",
    }
    config = {
        "vault_address": vault_address(env),
        "vault_tls_config": {"ca_cert": f"{_CA_FOLDER}/{_CA_FILE}"},
        "vault_session": login,
    }
    if external and not external.vault.ca:
        del config["vault_tls_config"]
    # The form `PATH;KEY` would need the right to list Vault's mounts.
    handle = f"ENC[vault://{layout.qualify(secret_path(env, API_KEY))}#/data/{API_KEY.keys[0]}]"
    return {
        "credentials": {"apiKey": handle},
        "secretBackend": {"type": "hashicorp.vault", "config": config, "refreshInterval": 3600},
    }


def build_authority(env: Environment) -> Json:
    """Return the ConfigMap with the CA of Vault's certificate, which is empty if that is pending or public."""
    return build_object("v1", "ConfigMap", _CA, NAME, data={_CA_FILE: env.fleet.ca})
