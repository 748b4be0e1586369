"""The files for an Argo CD elsewhere, and the certificates that its owner hands over."""

import datetime as dt
from collections import defaultdict
from dataclasses import replace
from pathlib import Path

import pytest
import trustme

from sightline_eks.bootstrap.handover import find_fault
from sightline_eks.bootstrap.preconditions import find_obstacles
from sightline_eks.checks.manifests import argocd, gitops
from sightline_eks.checks.readers.files import Files
from sightline_eks.checks.readers.rendered_env import read_rendered
from sightline_eks.components.argocd.external_principal import build_external_principal
from sightline_eks.loader import load
from sightline_eks.model.reader import read_fleet
from sightline_eks.render.files import render_kubernetes
from sightline_eks.validation.gitops import validate
from tests.eks.applications.examples import check_files
from tests.eks.fleets import EXTERNAL_ARGOCD, SPECS, component, copy_external_specs, fleet_of
from tests.eks.gitops.helpers import container_of, descriptions_of, options_of, run
from tests.eks.network.vpcs import LARGE
from tests.support import fast_yaml as yaml
from tests.support.check_pages import EXAMPLES, assert_finding, examples, good

pytestmark = pytest.mark.slow

AGENT = "sightline-acme-prod"


def write_specs(folder, **fields):
    return copy_external_specs(folder, hub={"company": "acme", "argocd": EXTERNAL_ARGOCD | fields})


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    folder = write_specs(tmp_path_factory.mktemp("specs"), principal="existing", labels={"argocd-agent": "true"})
    (folder / "argocd-ca.crt").unlink()
    return folder


@pytest.fixture(scope="module")
def prod(folder):
    return fleet_of(folder).spokes[1]


def build_principal(folder, **fields):
    fleet = read_fleet(write_specs(folder, **fields)).fleet
    objects = build_external_principal(fleet, fleet.external.argocd)
    return {f"{item['kind']} {item['metadata']['name'].removeprefix('sightline-acme-')}": item for item in objects}


def test_an_existing_principal_gets_only_the_registration_with_its_labels(prod):
    files = component(prod, "gitops").files
    assert "hub/argocd/manifests/principal.yaml" not in files
    assert "hub/argocd/manifests/gitops/nonprod.yaml" not in files
    _, cluster = yaml.safe_load_all(files["hub/argocd/manifests/agents.yaml"])
    assert cluster["stringData"]["server"] == f"https://argocd-agent-resource-proxy:9090?agentName={AGENT}"
    assert cluster["metadata"]["annotations"] == {"argocd.argoproj.io/skip-reconcile": "true"}
    *projects, application_set = yaml.safe_load_all(files["hub/argocd/manifests/gitops/prod.yaml"])
    for item in (*projects, application_set["spec"]["template"]):
        assert {"argocd-agent", "sightline.dev/argocd-agent"} <= item["metadata"]["labels"].keys()


def test_each_application_has_its_project_cluster_and_window(prod):
    text = component(prod, "gitops").files["hub/argocd/manifests/gitops/prod.yaml"]
    *projects, application_set = yaml.safe_load_all(text)
    specs = {project["metadata"]["name"]: project["spec"] for project in projects}
    template = application_set["spec"]["template"]
    assert template["spec"]["destination"]["name"] == AGENT
    for name, description in descriptions_of(prod).items():
        spec = specs[template["spec"]["project"].replace("{{ .project }}", description["project"])]
        assert {"name": AGENT, "namespace": description["namespace"]} in spec["destinations"]
        assert template["metadata"]["name"].replace("{{ .component }}", name) in spec["syncWindows"][0]["applications"]


def test_the_agent_calls_the_given_address(prod):
    options = options_of(prod)
    assert (options["server-address"], options["server-port"]) == ("argocd-agent.acme.com", "9443")
    assert component(prod, "argocd-agent").flows[0].ports == (9443,)
    assert options["redis-tls-ca-path"] == "/tls/redis/ca.crt"
    assert "/tls/redis" in [mount["mountPath"] for mount in container_of(prod, "argocd-agent")["volumeMounts"]]


@pytest.mark.parametrize(
    ("old", "new", "codes"),
    [("", "", []), (f"- name: {AGENT}\n", "- name: prod\n", ["EKS230"]), ("port=9443", "port=8443", ["EKS233"])],
)
def test_the_rules_know_this_form(prod, tmp_path, old, new, codes):
    texts = {path: text.replace(old, new) for path, text in render_kubernetes(prod).items()}
    rendered, _ = read_rendered(Files(tmp_path, "prod", texts), kubectl=None, helm=None)
    rules = (
        gitops.check_projects,
        gitops.check_sources,
        gitops.check_healing,
        argocd.check_agents,
        argocd.check_argocd,
    )
    assert [rule.code for rule in rules if list(rule.check(rendered))] == codes


def test_only_bootstrap_needs_the_ca(prod, folder):
    assert "the principal's CA is missing" in [error.message for error in find_obstacles(prod, folder, folder)]


def test_an_option_of_the_other_kind_of_hub_is_refused(folder):
    for specs, option in ((folder, "--hub-context"), (SPECS, "--certificates")):
        code, _, err = run("bootstrap", specs, "--env=prod", "--dry-run", option, "theirs")
        assert (code, option in err) == (2, True)


@pytest.mark.parametrize(
    ("fields", "ranges"),
    [
        ({"networks": ["0.0.0.0/0"]}, None),
        ({"networks": ["10.50.0.0/24"]}, ["10.1.0.0/16", "10.2.0.0/16"]),
        ({"networks": ["10.50.0.0/24"], "service_type": "ClusterIP"}, None),
        ({"allow_from": ["3.64.0.1/32"]}, ["3.64.0.1/32"]),
    ],
)
def test_the_load_balancer_admits_the_agents(tmp_path, fields, ranges):
    spec = build_principal(tmp_path, **fields)["Service principal"]["spec"]
    assert spec.get("loadBalancerSourceRanges") == ranges
    assert spec["ports"] == [{"name": "grpc", "port": 9443, "targetPort": 8443}]


def test_the_load_balancer_admits_nodes_in_a_secondary_network(tmp_path):
    hub = {"argocd": EXTERNAL_ARGOCD | {"networks": ["10.50.0.0/24"]}}
    fleet = read_fleet(copy_external_specs(tmp_path, hub=hub, prod={"network": LARGE})).fleet
    objects = build_external_principal(fleet, fleet.external.argocd)
    entrance = next(item for item in objects if item["kind"] == "Service")
    assert "100.64.0.0/16" in entrance["spec"]["loadBalancerSourceRanges"]


def test_a_folder_is_read_with_the_name_of_its_application(prod, tmp_path):
    name = f".argocd-source-{AGENT}-billing.yaml"
    (finding,) = check_files(tmp_path, {name: "{}"}, prod).findings
    assert name in finding.message


def test_the_principal_uses_their_redis_only_if_asked(tmp_path):
    pod = build_principal(tmp_path)["Deployment principal"]["spec"]["template"]["spec"]
    assert "argocd-redis" not in str(pod)
    assert not {"nodeSelector", "tolerations", "priorityClassName"} & pod.keys()
    objects = build_principal(tmp_path, redis="cd-redis:6379")
    (container,) = objects["Deployment principal"]["spec"]["template"]["spec"]["containers"]
    assert {"--redis-server-address=cd-redis:6379", "--disable-redis-proxy=false"} <= set(container["args"])
    assert container["env"][0]["valueFrom"]["secretKeyRef"] == {"name": "argocd-redis", "key": "auth"}
    assert "Service redis-proxy" in objects


@pytest.mark.parametrize("fields", [{"labels": {"a b": "c"}}, {"labels": {"a": "{{ .b }}"}}, {"redis": "no-port"}])
def test_an_invalid_field_is_refused(tmp_path, fields):
    assert "EKS001" in [finding.code for finding in load(write_specs(tmp_path, **fields)).findings]


@pytest.mark.parametrize("name", examples("EKS", 44, 49))
def test_the_examples_of_the_page(name, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def check(section):
        file = (copy_external_specs(Path(), hub={"argocd": None}) / "hub.yaml").replace(name)
        file.write_text(section + file.read_text())
        return [finding for finding in validate(read_fleet(Path()).fleet, defaultdict(tuple)) if finding.code == code]

    code, bad = name.partition(".")[0], (EXAMPLES / name).read_text()
    assert_finding(code, check(bad), {name: bad})
    assert check(good(code)[0][2]) == []


def test_a_certificate_that_cannot_log_in_is_explained(prod):
    def issue(authority, name=AGENT):
        leaf = authority.issue_cert("agent.invalid", common_name=name, not_after=now + dt.timedelta(days=1))
        return {"tls.crt": leaf.cert_chain_pems[0].bytes().decode(), "tls.key": leaf.private_key_pem.bytes().decode()}

    now, authority, existing = dt.datetime(2027, 1, 1, tzinfo=dt.UTC), trustme.CA(), prod.fleet.external
    bundle = (trustme.CA().cert_pem.bytes() + authority.cert_pem.bytes()).decode()
    hub = replace(existing, argocd=replace(existing.argocd, principal="install"), argocd_ca=bundle)
    valid, foreign = issue(authority), issue(trustme.CA())
    assert find_fault(valid, AGENT, hub, now) == find_fault(foreign, AGENT, existing, now) == ""
    assert "not from the CA" in find_fault(foreign, AGENT, hub, now)
    assert f"must have CN={AGENT}" in find_fault(issue(authority, "prod"), AGENT, hub, now)
    assert "another certificate" in find_fault(valid | {"tls.key": foreign["tls.key"]}, AGENT, hub, now)
    assert "in PEM" in find_fault(valid | {"tls.crt": ""}, AGENT, hub, now)
    assert "valid from" in find_fault(valid, AGENT, hub, now + dt.timedelta(days=1))
