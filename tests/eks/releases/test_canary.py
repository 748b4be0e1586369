"""What `canary` and an application's further kinds add to a cluster."""

import pytest

from sightline_core.rendered_folder import write
from sightline_eks.access.api_resources import name_plural
from sightline_eks.access.component import evaluate
from sightline_eks.component_registry import components_of
from sightline_eks.loader import load
from sightline_eks.model.component import Pods
from sightline_eks.network.flows import list_flows
from sightline_eks.operations.changes.effects.analysis import compare_with_folder
from sightline_eks.render.files import MANIFEST, render_kubernetes
from tests.eks.fleets import change_specs, component, copy_external_specs, copy_specs, environment, fleet_of
from tests.eks.releases.examples import BILLING, build_production, list_objects
from tests.support.tables import table

pytestmark = pytest.mark.slow
PARTS = ("argo-rollouts", "sightline-canary")
CHART = {"repository": "https://argoproj.github.io/argo-helm", "name": "argo-rollouts", "version": "2.41.0"}
LEDGER = {"name": "ledger", "path": "apps/ledger"}


@pytest.fixture(scope="module")
def production(tmp_path_factory):
    return build_production(tmp_path_factory.mktemp("specs"))


def list_errors(folder):
    return [finding.message for finding in load(folder).findings if finding.severity == "error"]


def test_only_an_environment_with_the_field_gets_the_parts(production):
    for env in production.fleet.environments:
        names = {part.name for part in components_of(env)}
        assert names & set(PARTS) == (set(PARTS) if env is production else set())
        assert ("argocd-notifications" in names) == env.spec.is_hub


def test_the_flows_of_both_parts(production):
    """The judge has no login, so only the controller may reach it."""
    found = {
        (flow.source.name, flow.target.name, *flow.ports)
        for flow in list_flows(production, components_of(production))
        if any(isinstance(end, Pods) and end.namespace in PARTS for end in (flow.source, flow.target))
    }
    assert found == {
        ("argo-rollouts", "api-server", 443),
        ("argo-rollouts", "dns", "53/UDP", 53),
        ("argo-rollouts", "sightline-canary", 4292),
        ("sightline-canary", "dns", "53/UDP", 53),
        ("sightline-canary", "internet", 443),
        ("sightline-canary", "vault-load-balancer", 8200),
    }


def test_the_template_calls_the_service_of_the_judge(production):
    objects = {manifest["kind"]: manifest for manifest in list_objects(component(production, "sightline-canary"))}
    service = objects["Service"]
    address = "http://{name}.{namespace}.svc".format_map(service["metadata"])
    (metric,) = objects["ClusterAnalysisTemplate"]["spec"]["metrics"]
    assert metric["provider"]["web"]["url"].startswith(f"{address}:{service['spec']['ports'][0]['port']}/")
    assert service["spec"]["selector"] == objects["Deployment"]["spec"]["template"]["metadata"]["labels"]


def test_the_page_of_secrets_asks_for_the_application_key(production):
    assert "prod/sightline-canary app_key=@" in render_kubernetes(production)["prod/secrets.md"]


@table(
    ("application", "resource", "verb", "personas"),
    {
        "a canary is read": (BILLING, "rollouts.argoproj.io", "watch", "ci developer sre viewer"),
        "its analysis is read": (BILLING, "analysisruns.argoproj.io", "list", "ci developer sre viewer"),
        "it is aborted": (BILLING, "rollouts.argoproj.io/status", "patch", "developer sre"),
        "its pods are not changed": (BILLING, "rollouts.argoproj.io", "patch", ""),
        "a declared Rollout is aborted": (
            LEDGER | {"kinds": ["argoproj.io/Rollout"]},
            "rollouts.argoproj.io/status",
            "patch",
            "developer sre",
        ),
        "a declared kind is read": (
            LEDGER | {"kinds": ["keda.sh/ScaledObject"]},
            "scaledobjects.keda.sh",
            "get",
            "developer sre viewer",
        ),
        "a declared Secret is not": (LEDGER | {"kinds": ["Secret"]}, "secrets", "get", ""),
        "nothing is declared": (LEDGER, "rollouts.argoproj.io", "get", ""),
    },
)
def test_rights(tmp_path, application, resource, verb, personas):
    env = build_production(tmp_path, applications=[application])
    columns = [column for column in evaluate(env, components_of(env)) if not column.administrator]
    allowed = {column.persona for column in columns if column.allows(verb, resource, application["name"])}
    assert allowed == set(personas.split())
    assert [column.escalations for column in columns if column.escalations] == []
    assert not any(column.allows("patch", resource, "argocd") for column in columns)


@table(
    ("kind", "resource"),
    {
        "plain": ("keda.sh/ScaledJob", "scaledjobs.keda.sh"),
        "consonant and y": ("cilium.io/CiliumNetworkPolicy", "ciliumnetworkpolicies.cilium.io"),
        "vowel and y": ("gateway.networking.k8s.io/Gateway", "gateways.gateway.networking.k8s.io"),
        "s": ("monitoring.coreos.com/Prometheus", "prometheuses.monitoring.coreos.com"),
        "ch": ("elasticsearch.k8s.elastic.co/Elasticsearch", "elasticsearches.elasticsearch.k8s.elastic.co"),
        "plural already": ("/Endpoints", "endpoints"),
    },
)
def test_plurals(kind, resource):
    assert name_plural(kind) == resource


@table(
    ("addon", "environment_name", "is_refused"),
    {
        "the same name": ({"name": "argo-rollouts", "chart": CHART}, "prod", True),
        "the same chart": ({"name": "progressive", "chart": CHART}, "prod", True),
        "the same namespace": ({"name": "plugin", "path": "addons/plugin", "namespace": "argo-rollouts"}, "prod", True),
        "another environment": ({"name": "argo-rollouts", "chart": CHART}, "nonprod", False),
    },
)
def test_a_second_controller_is_refused(tmp_path, addon, environment_name, is_refused):
    specs = copy_specs(tmp_path, prod={"applications": [BILLING]})
    change_specs(specs, **{environment_name: {"addons": {"own": [addon]}}})
    assert list_errors(specs) == ["`canary` installs Argo Rollouts already"] * is_refused


def test_a_hub_elsewhere_must_name_the_registry(tmp_path):
    plain = {"shop": None, "applications": [BILLING]}
    specs = copy_external_specs(tmp_path, hub={"registry": None, "release": None}, prod=plain, nonprod={"shop": None})
    assert list_errors(specs) == ["the canary's judge needs Sightline's image"]


def test_the_reports_need_no_secret_of_another_component():
    objects = list_objects(component(environment("hub"), "argocd-notifications"))
    (role,) = (manifest for manifest in objects if manifest["kind"].endswith("Role"))
    rules = [rule for rule in role["rules"] if "secrets" in rule["resources"]]
    assert (role["kind"], [rule["resourceNames"] for rule in rules]) == ("Role", [["argocd-notifications"]])


def test_a_release_has_no_effect_on_another_environment(tmp_path):
    specs = copy_external_specs(tmp_path / "specs")

    def render(revision):
        fleet = fleet_of(change_specs(specs, prod={"applications": [LEDGER | {"revision": revision}]}))
        return fleet, {path: text for env in fleet.environments for path, text in render_kubernetes(env).items()}

    write(tmp_path / "rendered", render("v1.0.0")[1], MANIFEST)
    fleet, files = render("v1.1.0")
    effects = compare_with_folder(fleet, (), files, tmp_path / "rendered")
    assert [name for name, found in effects.items() if any("owner" in effect.text for effect in found)] == ["prod"]
