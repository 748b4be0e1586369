"""The files that `sightline vault render` writes. Each part returns the content of its files by relative path."""

from pathlib import Path
from typing import Any

from sightline_aws import cloudformation
from sightline_aws.iam import role_policy, trust_policy
from sightline_aws.names import identifier
from sightline_aws.needs import render as as_json
from sightline_aws.policies import Arns, bucket_policy, key_policy
from sightline_core.json_output import dumps
from sightline_kube.builders import build_object, build_service_account
from sightline_vault.aws import needs
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import Naming
from sightline_vault.network import declaration, network_policies
from sightline_vault.render import server
from sightline_vault.render.values import values
from sightline_vault.render.yaml_format import yaml_text

MANIFEST = ".sightline-vault"
"""The list of the written files."""
_HEAD = "# Rendered by `sightline vault render`: edit the cluster spec instead.\n"
_PROFILE = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "audit", "warn")}
_PACKAGE = Path(__file__).resolve().parents[1]
_CHARTS = (_PACKAGE / "chart", _PACKAGE.parents[1] / "chart")
"""The chart in an installed package, and in a checkout."""


def render_all(spec: VaultClusterSpec) -> dict[str, str]:
    """Return the files of all parts, sorted by path.

    Raises:
        ValueError: Two parts write the same path.
    """
    rendered: dict[str, str] = {}
    for part in (render_kubernetes, render_aws, render_network, render_observability):
        files = part(spec)
        if duplicates := rendered.keys() & files.keys():
            raise ValueError(f"two parts write {', '.join(sorted(duplicates))}")
        rendered |= files
    return dict(sorted(rendered.items()))


def render_kubernetes(spec: VaultClusterSpec) -> dict[str, str]:
    """Return `namespace.yaml`, `values.yaml` and the files below `chart/`, `clusters/` and `servers/`.

    The servers' configuration is in the values. It is also rendered as files, for review and `vault operator diagnose`.
    """
    names = Naming(spec)
    reviewer = yaml_text(*build_reviewer(names))
    return {
        # Not part of the chart, so that it is kept when the release is uninstalled.
        "namespace.yaml": yaml_text(_build_namespace(names)),
        "values.yaml": _HEAD + yaml_text(values(spec)),
        **read_chart(),
        **{f"clusters/{cluster.name}/reviewer.yaml": reviewer for cluster in spec.clusters if not cluster.local},
        **{f"servers/{pod}.json": server.text(spec, ordinal) for ordinal, pod in enumerate(names.pods)},
    }


def render_aws(spec: VaultClusterSpec) -> dict[str, str]:
    """Return the files below `aws/`: a CloudFormation template, and for other tools, policies with placeholders."""
    required = needs(spec)
    arns = Arns.unknown(required, spec.region)
    files = {
        "aws/needs.json": as_json(required),
        "aws/cloudformation.json": cloudformation.render(required, spec.region),
    }
    for key in required.keys:
        # An alias may have slashes, and be too long for a file.
        name = identifier(key.name) if "/" in key.name or len(key.name) > 200 else key.name
        files[f"aws/keys/{name}.json"] = dumps(key_policy(required, key, arns))
    for bucket in required.buckets:
        files[f"aws/buckets/{bucket.name}.json"] = dumps(bucket_policy(required, bucket, arns))
    for role in required.roles:
        files[f"aws/roles/{role.name}.json"] = dumps(role_policy(role, arns.resources))
        files[f"aws/roles/{role.name}.trust.json"] = dumps(trust_policy(role, "${account}", "${cluster}"))
    return files


def render_network(spec: VaultClusterSpec) -> dict[str, str]:
    """Return the network policies, and the declared flows for `sightline kube flows`, below `network/`."""
    policies = {"apiVersion": "v1", "kind": "List", "items": list(network_policies(spec))}
    return {"network/policies.json": dumps(policies), "network/flows.json": dumps(declaration(spec))}


def render_observability(spec: VaultClusterSpec) -> dict[str, str]:
    """Return the monitors, SLOs, dashboard, log pipeline and Datadog Agent configuration, below `observability/`.

    `sightline datadog push` applies the documents in `observability/datadog`.
    """
    # Imported here, as they are slow to import and `lint` needs them only for a rendered folder.
    from sightline_datadog.document_files import file_name, to_json
    from sightline_slo.compiler import compile_builtin_specs
    from sightline_vault.observability import dashboard, datadog_agent, monitors, slos
    from sightline_vault.observability.datadog_agent import pipeline

    slo_specs = yaml_text(slos.slos(spec))
    compiled = compile_builtin_specs({"slos.yaml": slo_specs})
    documents = [*monitors.documents(spec), *compiled.documents, dashboard.document(spec)]
    return {
        **{f"observability/datadog/{file_name(document)}": to_json(document) for document in documents},
        "observability/slos.yaml": slo_specs,
        "observability/logs/pipeline.json": dumps(pipeline(spec)),
        "observability/agent/helm-values.json": dumps(datadog_agent.helm_values(spec)),
        "observability/agent/operator-patch.json": dumps(datadog_agent.operator_patch(spec)),
        "observability/agent/annotations.json": dumps(datadog_agent.pod_annotations(spec)),
        "observability/agent/token-agent.json": dumps(datadog_agent.token_agent(spec)),
    }


def read_chart() -> dict[str, str]:
    """Return the files below `chart/`."""
    chart = next(folder for folder in _CHARTS if folder.is_dir())
    files = [chart / "Chart.yaml", *chart.glob("values*"), *chart.glob("templates/[!.]*")]
    return {f"chart/{file.relative_to(chart).as_posix()}": file.read_text(encoding="utf-8") for file in files}


def _build_namespace(names: Naming) -> dict[str, Any]:
    return build_object("v1", "Namespace", names.spec.namespace, labels={**names.common_labels, **_PROFILE})


def build_reviewer(names: Naming) -> list[dict[str, Any]]:
    """Return the objects for another cluster: an account that may only review tokens, and its token.

    The token is in a Secret, as only such a token does not expire. Its namespace gets no labels, as it may exist.
    """
    account, namespace, rbac = names.reviewer_account, names.spec.namespace, "rbac.authorization.k8s.io"
    labels = names.common_labels
    binding = build_object(f"{rbac}/v1", "ClusterRoleBinding", f"{namespace}-{account}", labels=labels)
    binding["roleRef"] = {"apiGroup": rbac, "kind": "ClusterRole", "name": "system:auth-delegator"}
    binding["subjects"] = [{"kind": "ServiceAccount", "name": account, "namespace": namespace}]
    token = build_object("v1", "Secret", account, namespace, labels, type="kubernetes.io/service-account-token")
    token["metadata"]["annotations"] = {"kubernetes.io/service-account.name": account}
    return [
        build_object("v1", "Namespace", namespace),
        build_service_account(account, namespace, labels),
        binding,
        token,
    ]
