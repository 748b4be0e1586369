"""The DatadogAgent, its checks and its two charts."""

import json
import re

import pytest

from sightline_eks.component_registry import components_of, declared_parts
from sightline_eks.components import datadog
from sightline_eks.components.datadog.checks import list_checks
from sightline_eks.components.datadog.monitors import list_monitors
from sightline_eks.model.component import Pods
from sightline_eks.vault.full_spec import complete
from sightline_vault.observability.datadog_agent import operator_patch
from tests.eks.addons.charts import find_charts, list_unknown_values, render
from tests.eks.fleets import ENVIRONMENTS, copy_specs, environment, fleet_of, sample, write_test_lock
from tests.support import fast_yaml as yaml

OWN_METRICS = ("kubernetes.", "kubernetes_state.")
"""The agents collect these without a check of ours."""


def build(env):
    return {part.name: part for part in datadog.build(env)}


def read_agent(env):
    return build(env)["datadog"].manifests["agent.yaml"][0]["spec"]


def list_leaves(value, path=()):
    if isinstance(value, dict):
        return [leaf for key, each in value.items() for leaf in list_leaves(each, (*path, key))]
    return [(path, value)]


def read_checks(agent):
    files = (each.get("extraConfd", {}).get("configDataMap", {}) for each in agent["override"].values())
    return {name.removesuffix(".yaml"): yaml.safe_load(text) for file in files for name, text in file.items()}


@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_the_key_comes_from_the_environments_own_path(name):
    """Each container has the token for Vault and its CA where the backend looks for them."""
    agent = read_agent(environment(name))
    config = agent["global"]["secretBackend"]["config"]
    assert agent["global"]["credentials"] == {"apiKey": f"ENC[vault://secret/data/{name}/datadog#/data/api_key]"}
    assert config["vault_session"]["vault_kubernetes_mount_path"] == f"auth/kubernetes/{name}/login"
    for override in agent["override"].values():
        volumes = {volume["name"]: volume for volume in override["volumes"]}
        for container in (each for key, each in override["containers"].items() if not key.startswith("init-")):
            mounted = {each["mountPath"]: volumes[each["name"]] for each in container["volumeMounts"]}
            folder, _, file = config["vault_session"]["vault_kubernetes_jwt_path"].rpartition("/")
            token = mounted[folder]["projected"]["sources"][0]["serviceAccountToken"]
            assert (token["path"], token["audience"]) == (file, "vault")
            assert mounted[config["vault_tls_config"]["ca_cert"].removesuffix("/ca.crt")]["configMap"]


def test_the_hub_has_what_vault_asks_for():
    """All of the patch that `sightline vault render` writes for the operator."""
    spec, _ = complete(sample(), declared_parts(sample()))
    ours = list_leaves(read_agent(environment("hub")))
    assert [each for each in list_leaves(operator_patch(spec)["spec"]) if each not in ours] == []


@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_each_metric_of_a_monitor_has_its_check(name):
    """By its prefix; a metric that we name ourselves is in the check's options."""
    env = environment(name)
    checks = read_checks(read_agent(env))
    prefixes = {"openmetrics": "awscni", "kube_apiserver_metrics": "kube_apiserver"}
    options = {prefixes.get(check, check): json.dumps(config["instances"]) for check, config in checks.items()}
    known = {"argocd.app_controller.app.info", "kube_apiserver.apiserver_admission_webhook_request_total.count"}
    known |= {"tls.days_left", "argocd.notifications_controller.notifications.deliveries.count"}
    metrics = {each for monitor in list_monitors(env) for each in re.findall(r":([\w.]+)\{", monitor.body["query"])}
    assert len(metrics) > 10
    for metric in (each for each in metrics if not each.startswith(OWN_METRICS)):
        prefix, _, rest = metric.partition(".")
        assert f'"{rest}"' in options[prefix] or metric in known, metric


@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_each_check_is_for_pods_that_another_component_declares(name):
    """With the same labels, so that the flow reaches them."""
    others = [part for part in declared_parts(sample())[name] if part.name != "datadog"]
    ends = [end for part in others for flow in part.flows for end in (flow.source, flow.target)]
    declared = [(end.namespace, end.labels) for end in ends if isinstance(end, Pods)]
    checks = [check for check in list_checks(environment(name)) if not check.host_network]
    assert [check.name for check in checks if (check.pods.namespace, check.pods.labels) not in declared] == []


@pytest.mark.slow
def test_applications_may_send_otlp(tmp_path):
    """Their namespace denies all else."""
    specs = copy_specs(tmp_path, prod={"applications": [{"name": "blog", "path": "apps/blog"}]})
    flows = build(fleet_of(specs).select(["prod"])[0])["datadog"].flows
    assert [(flow.target.name, flow.ports) for flow in flows if flow.source.name == "blog"] == [
        ("datadog-agent", (4317, 4318))
    ]


@pytest.fixture(scope="module")
def pinned(tmp_path_factory):
    return fleet_of(write_test_lock(copy_specs(tmp_path_factory.mktemp("specs")))).select(["prod"])[0]


@pytest.mark.slow
def test_the_operator_keeps_the_digests(pinned):
    """It takes what is between the first two colons of a name for the tag, and drops the rest."""
    images = [each["image"] for each in read_agent(pinned)["override"].values()]
    assert all(re.fullmatch(r"[\w./-]+@sha256:[0-9a-f]{64}", image["name"]) for image in images)
    assert all(re.fullmatch(r"7\.\d+\.\d+", image["tag"]) for image in images)


@pytest.mark.real_servers
@pytest.mark.parametrize("name", ["datadog-operator", "datadog-csi-driver"])
def test_a_chart_renders_what_its_component_declares(helm, pinned, name):
    """Its images and cluster-scoped kinds, with values that it knows. Optional: SIGHTLINE_CHARTS."""
    part = build(pinned)[name]
    rendering = render(helm, pinned, part, find_charts() / name)
    assert list_unknown_values(rendering) == []
    assert rendering.list_cluster_kinds() == set(part.kinds)
    (pod,) = (each["spec"]["template"] for each in rendering.objects if each["kind"] in {"Deployment", "DaemonSet"})
    assert {container["image"] for container in pod["spec"]["containers"]} == {str(image) for image in part.images}
    assert all(flow.source.labels.items() <= pod["metadata"]["labels"].items() for flow in part.flows)


@pytest.mark.real_servers
@pytest.mark.parametrize(
    ("name", "component"),
    [("cert_manager", "cert-manager"), *((each, each) for each in ("argocd", "karpenter", "kyverno", "velero"))],
)
def test_a_check_finds_its_container_and_port_in_the_chart(helm, name, component):
    """Optional: SIGHTLINE_CHARTS."""
    env = environment("prod")
    (check,) = (each for each in list_checks(env) if each.name == name)
    (part,) = (each for each in components_of(env) if each.name == component)
    objects = render(helm, env, part, find_charts() / part.release.chart).objects
    pods = [each["spec"]["template"] for each in objects if each["kind"] in {"Deployment", "StatefulSet"}]
    (pod,) = (each for each in pods if check.pods.labels.items() <= each["metadata"]["labels"].items())
    (container,) = (each for each in pod["spec"]["containers"] if each["name"] == check.container)
    assert check.port in [port["containerPort"] for port in container["ports"]]
    if name == "velero":
        assert "velero-daily" in [each["metadata"]["name"] for each in objects if each["kind"] == "Schedule"]
