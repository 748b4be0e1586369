"""The pods of Kyverno, and the values of its chart.

https://github.com/kyverno/kyverno/tree/v1.18.2/charts/kyverno
"""

from collections.abc import Iterable
from typing import TYPE_CHECKING

from sightline_eks.components._addon import reserve, spread
from sightline_eks.model.component import ON_SYSTEM_NODES, Json, Pods
from sightline_signing.admission.policies import render_values
from sightline_signing.policy.model import Policy

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, ImageRef

NAME = "kyverno"
ADMISSION, REPORTS = (
    Pods(f"{NAME}-{kind}", NAME, {"app.kubernetes.io/component": kind})
    for kind in ("admission-controller", "reports-controller")
)
"""The chart calls the Deployments and their service accounts as these peers."""
IMAGES = (NAME, f"{NAME}-pre", f"{NAME}-reports")
WEBHOOK_PORT, METRICS_PORT = 9443, 8000
_OFF = {"enabled": False}


def build_values(env: Environment, policy: Policy) -> Json:
    """Return the values. Kyverno issues its own certificate, so that it starts without any other add-on."""
    controller, preparation, reports = (_name_image(env.fleet.image(image)) for image in IMAGES)
    return {
        "admissionController": {
            "replicas": 3,
            "podDisruptionBudget": {"enabled": True, "minAvailable": 2, "unhealthyPodEvictionPolicy": "AlwaysAllow"},
            "topologySpreadConstraints": spread(ADMISSION),
            **ON_SYSTEM_NODES,
            "priorityClassName": "system-cluster-critical",
            "webhookServer": {"port": WEBHOOK_PORT},
            "metering": {"port": METRICS_PORT},
            "initContainer": {"image": preparation},
            # An SBOM is in memory while its attestation is verified.
            "container": {"image": controller, "resources": reserve("100m", "256Mi", "1Gi")},
        },
        "reportsController": {"image": reports, **ON_SYSTEM_NODES, "resources": reserve("50m", "128Mi", "768Mi")},
        # No policy generates or deletes objects, and these two have the rights to.
        "backgroundController": _OFF,
        "cleanupController": _OFF,
        # Argo CD would run the first hook after each sync, and the second would stop Kyverno when an Application goes.
        "crds": {"migration": _OFF},
        "webhooksCleanup": _OFF,
        # Otherwise the role `admin` of a namespace may write policies, which make Kyverno send requests.
        "rbac": {"roles": {"aggregate": {"admin": False}}},
        "features": {
            "logging": {"format": "json"},
            "policyExceptions": _OFF,
            "registryClient": {"credentialHelpers": ["default", "amazon"]},
            **render_values(policy).get("features", {}),
        },
        "config": {"webhooks": {"namespaceSelector": select_namespaces(policy.spec.admission.namespaces)}},
    }


def select_namespaces(names: Iterable[str]) -> Json:
    """Return what Kyverno adds to each of its webhooks: whatever a policy says, no other namespace waits for it."""
    return {"matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "In", "values": sorted(names)}]}


def _name_image(image: ImageRef) -> Json:
    return {"defaultRegistry": "", "repository": image.repository, "tag": image.pinned_tag}
