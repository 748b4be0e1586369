"""Renders what is installed in Kubernetes: the namespace, the chart and its values, and the token reviewers.

The servers' configuration is in the values. It is also rendered as files, for review and `vault operator diagnose`.
"""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_vault.model.naming import Naming
from sightline_vault.render import server
from sightline_vault.render.documents import yaml_text
from sightline_vault.render.values import values

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_vault.model.cluster import VaultClusterSpec

_HEAD = "# Rendered by `sightline vault render`: edit the cluster spec instead.\n"
_PROFILE = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "audit", "warn")}
_PACKAGE = Path(__file__).resolve().parents[2]
_CHARTS = (_PACKAGE / "chart", _PACKAGE.parents[1] / "chart")
"""The chart in an installed package, and in a checkout."""


def render(spec: VaultClusterSpec) -> Mapping[str, str]:
    """Return `namespace.yaml`, `values.yaml` and the files below `chart/`, `clusters/` and `servers/`."""
    names = Naming(spec)
    reviewer = yaml_text(*_build_reviewer(names))
    return {
        # Not part of the chart, so that it is kept when the release is uninstalled.
        "namespace.yaml": yaml_text(_build_namespace(names)),
        "values.yaml": _HEAD + yaml_text(values(spec)),
        **_read_chart(),
        **{f"clusters/{cluster.name}/reviewer.yaml": reviewer for cluster in spec.clusters if not cluster.local},
        **{f"servers/{pod}.json": server.text(spec, ordinal) for ordinal, pod in enumerate(names.pods)},
    }


def _read_chart() -> dict[str, str]:
    chart = next(folder for folder in _CHARTS if folder.is_dir())
    files = [chart / "Chart.yaml", *chart.glob("values*"), *chart.glob("templates/[!.]*")]
    return {f"chart/{file.relative_to(chart).as_posix()}": file.read_text(encoding="utf-8") for file in files}


def _build_namespace(names: Naming) -> dict[str, Any]:
    metadata = {"name": names.spec.namespace, "labels": {**names.common_labels, **_PROFILE}}
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}


def _build_reviewer(names: Naming) -> list[dict[str, Any]]:
    """Return the objects for another cluster: an account that may only review tokens, and its token.

    The token is in a Secret, as only such a token does not expire. Its namespace gets no labels, as it may exist.
    """
    account, namespace, rbac = names.reviewer_account, names.spec.namespace, "rbac.authorization.k8s.io"
    metadata = {"name": account, "namespace": namespace, "labels": names.common_labels}
    return [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}},
        {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata, "automountServiceAccountToken": False},
        {
            "apiVersion": f"{rbac}/v1",
            "kind": "ClusterRoleBinding",
            "metadata": {"name": f"{namespace}-{account}", "labels": names.common_labels},
            "roleRef": {"apiGroup": rbac, "kind": "ClusterRole", "name": "system:auth-delegator"},
            "subjects": [{"kind": "ServiceAccount", "name": account, "namespace": namespace}],
        },
        {
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": {**metadata, "annotations": {"kubernetes.io/service-account.name": account}},
            "type": "kubernetes.io/service-account-token",
        },
    ]
