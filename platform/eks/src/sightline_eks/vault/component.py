"""Derives the component `vault`.

The hub gets the servers, their jobs and all files for administrators. A spoke gets the account that reviews tokens.
With a Vault elsewhere, nothing runs in the clusters, and each environment gets a script for Vault's owner.
Each also gets `secrets.md`: the secrets that an administrator must put into Vault for it.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from sightline_core.json_output import dumps
from sightline_eks.model.component import Addresses, Component, Flow, Json, Namespace, Pods, Release
from sightline_eks.model.fleet import Environment, Fleet
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_eks.model.secret_injection import VAULT
from sightline_eks.model.subnets import HUB_PORTS
from sightline_eks.vault.derived_spec import list_images
from sightline_eks.vault.full_spec import complete
from sightline_eks.vault.pending_spec import drop_undeployed, format_spec
from sightline_eks.vault.secrets_page import format_secrets
from sightline_eks.vault.setup_script import format_script, script_path
from sightline_vault.aws import needs
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import CLUSTER_PORT, STATSD_PORT, Naming
from sightline_vault.network import declaration
from sightline_vault.render.output_files import build_reviewer, read_chart, render_observability
from sightline_vault.render.values import values
from sightline_vault.render.yaml_format import plain, spec_text

_DOCUMENTS = "observability/datadog/"


def derive(env: Environment, parts: Mapping[str, Sequence[Component]]) -> Iterator[Component]:
    """Yield the component; none if Vault's spec has errors, which `full_spec.validate` reports."""
    page = {f"{env.name}/secrets.md": format_secrets(env, parts[env.name])}
    if hub := env.fleet.external:
        yield Component(VAULT, files={script_path(env): format_script(env, hub, parts[env.name]), **page})
        return
    spec, _ = complete(env.fleet, parts)
    if spec is not None:
        part = _build_servers(env.fleet, spec) if env.spec.is_hub else _build_reviewer(spec)
        yield replace(part, files={**part.files, **page})


def _build_servers(fleet: Fleet, spec: VaultClusterSpec) -> Component:
    """Return the component. Its network policies already allow the environments that are not deployed yet."""
    folder = f"{fleet.hub.name}/{VAULT}"
    observability = render_observability(spec)
    files = {
        **{f"{folder}/{path}": text for path, text in _read_chart(fleet).items()},
        f"{folder}/cluster.yaml": format_spec(fleet, spec),
        f"{folder}/flows.json": dumps(declaration(spec)),
        f"{folder}/log-pipeline.json": observability["observability/logs/pipeline.json"],
        **{
            f"{fleet.hub.name}/datadog/{path.removeprefix(_DOCUMENTS)}": text
            for path, text in observability.items()
            if path.startswith(_DOCUMENTS)
        },
    }
    return Component(
        VAULT,
        Namespace(VAULT),
        Release(f"{folder}/chart", _build_values(fleet, spec), local=True),
        files=files,
        images=list_images(fleet),
        flows=tuple(_list_flows(fleet, spec)),
        needs=needs(spec),
        kinds=("rbac.authorization.k8s.io/ClusterRoleBinding",),
        own_policies=True,
    )


def _read_chart(fleet: Fleet) -> dict[str, str]:
    chart = read_chart()
    if not all(image.digest for image in list_images(fleet)):
        # The schema refuses images without a digest, and then no check could see the manifests.
        del chart["chart/values.schema.json"]
    return chart


def _build_values(fleet: Fleet, spec: VaultClusterSpec) -> Json:
    server, helper = list_images(fleet)
    unresolved = {key: image.name for key, image in (("image", server), ("helperImage", helper)) if not image.digest}
    return values(spec) | unresolved | {"specification": spec_text(drop_undeployed(fleet, spec))}


def _list_flows(fleet: Fleet, spec: VaultClusterSpec) -> Iterator[Flow]:
    """Yield the flows that security groups or other namespaces must allow; `flows.json` has all."""
    names, peers, port = Naming(spec), Peers(fleet.hub), HUB_PORTS["vault"]
    servers = Pods(f"{VAULT}-servers", VAULT, names.labels)
    yield Flow(peers.hub_service("vault"), servers, (port,), "clients in other clusters, and health checks")
    yield Flow(servers, servers, (port, CLUSTER_PORT), "Raft and request forwarding")
    yield Flow(servers, peers.api_server, (HTTPS,), "token reviews and pod labels")
    for env in fleet.spokes:
        api = Addresses(f"{env.name}-api-server", env.addresses.control_plane)
        yield Flow(servers, api, (HTTPS,), "token reviews")
    agents = Pods("datadog-agent", spec.network.datadog_namespace, spec.network.datadog_labels)
    jobs = {"snapshot": names.snapshot_labels, "drill": names.drill_labels, "kms-probe": names.probe_labels}
    for pods in (servers, *(Pods(f"{VAULT}-{name}", VAULT, labels) for name, labels in jobs.items())):
        yield Flow(pods, peers.endpoints, (HTTPS,), "KMS and S3")
        yield Flow(pods, agents, (f"{STATSD_PORT}/UDP",), "metrics")


def _build_reviewer(spec: VaultClusterSpec) -> Component:
    objects = tuple(plain(manifest) for manifest in build_reviewer(Naming(spec)) if manifest["kind"] != "Namespace")
    return Component(VAULT, Namespace(VAULT), manifests={"reviewer.yaml": objects})
