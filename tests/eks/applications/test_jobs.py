"""An injected pod that runs once needs `agent-pre-populate-only`."""

import re

import pytest

from sightline_eks.component_registry import components_of
from sightline_eks.model.secret_injection import ANNOTATION_PREFIX
from sightline_eks.vault.secrets_page import format_secrets
from tests.eks.applications.examples import check_files
from tests.eks.fleets import copy_external_specs, fleet_of
from tests.support import fast_yaml as yaml

pytestmark = pytest.mark.slow
ONLY = "agent-pre-populate-only"
FORBID = {"concurrencyPolicy": "Forbid"}


@pytest.fixture(scope="module")
def env(tmp_path_factory):
    application = {"name": "billing", "path": "apps/billing", "vault": True}
    specs = copy_external_specs(tmp_path_factory.mktemp("specs"), nonprod={"applications": [application]})
    return fleet_of(specs).select(["nonprod"])[0]


def build(page, kind, settings, spec=None, annotations=None):
    """Return a workload with the fields of `secrets.md`."""
    pod = yaml.safe_load(re.search(r"```yaml\n(.*?)```", page, re.DOTALL)[1])
    pod["metadata"]["annotations"] |= {ANNOTATION_PREFIX + name: value for name, value in settings.items()}
    pod["spec"] |= {"restartPolicy": "Never", "containers": [{"name": "work", "image": "a.test/work:1"}]}
    if kind == "Pod":
        pod["spec"] |= spec or {}
        return {"apiVersion": "v1", "kind": kind, "metadata": pod["metadata"] | {"name": "a"}, "spec": pod["spec"]}
    inner = {"jobTemplate": {"spec": {"template": pod}}} if kind == "CronJob" else {"template": pod}
    metadata = {"name": "a", "annotations": annotations or {}}
    return {"apiVersion": "batch/v1", "kind": kind, "metadata": metadata, "spec": inner | (spec or {})}


@pytest.mark.known_harm
@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (("Job", {}), ["EKS259"]),
        (("CronJob", {}), ["EKS259"]),
        (("Pod", {}), ["EKS259"]),
        (("Pod", {}, {"restartPolicy": "OnFailure"}), ["EKS259"]),
        (("Pod", {}, {"restartPolicy": "Always"}), []),
        (("CronJob", {}, FORBID), ["EKS256"]),
        (("CronJob", {ONLY: "false"}, FORBID), ["EKS256"]),
        (("CronJob", {ONLY: "true"}, FORBID), []),
        (("CronJob", {ONLY: "1"}, FORBID), []),
        (("CronJob", {"agent-enable-quit": "true"}, FORBID), []),
        (("CronJob", {"agent-share-process-namespace": "true"}, FORBID), ["EKS259"]),
        (("Job", {}, None, {"argocd.argoproj.io/hook": "PreSync"}), ["EKS256"]),
        (("Job", {}, None, {"helm.sh/hook": "pre-install,pre-upgrade"}), ["EKS256"]),
        (("Job", {}, None, {"helm.sh/hook": "test"}), []),
        (("Job", {}, {"activeDeadlineSeconds": 60}, {"argocd.argoproj.io/hook": "PreSync"}), ["EKS259"]),
        (("Job", {"agent-inject": "false"}), []),
        (("Job", {ONLY: "yes"}), ["EKS256"]),
        (("Job", {ONLY: "true", "agent-inject": "tRUE"}), ["EKS256"]),
        (("Job", {ONLY: "true", "agent-pre-populate": "false"}), ["EKS256"]),
    ],
    ids=str,
)
def test_jobs(arguments, expected, env, tmp_path):
    """What is certainly broken is an error. A job that does its work and then hangs gets a warning."""
    page = format_secrets(env, components_of(env))
    assert f'`{ANNOTATION_PREFIX}{ONLY}: "true"`' in page
    results = check_files(tmp_path, {"a.yaml": yaml.safe_dump(build(page, *arguments))}, env, vault=True, host=None)
    found = [each for each in results.findings if each.code in {"EKS256", "EKS259"}]
    assert [(each.code, each.is_error) for each in found] == [(code, code == "EKS256") for code in expected]
