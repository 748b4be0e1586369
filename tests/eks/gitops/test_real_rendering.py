"""The ApplicationSets' templates, and the projects, against what Helm and Kustomize really render."""

import json

import pytest
import yaml

from sightline_core import rendered_folder, yaml_writer
from sightline_eks.component_registry import components_of
from sightline_eks.gitops.owner_files import GITOPS
from sightline_eks.model.argocd import name_environment
from sightline_eks.model.component import SYSTEM_NODES
from sightline_eks.render.files import MANIFEST, render_kubernetes
from sightline_kube.manifests import CLUSTER_SCOPED
from tests.eks.api_server.objects import load, write_files
from tests.eks.applications.examples import BILLING, MANIFESTS
from tests.eks.deployed_forms import THREE_CLUSTERS, TWO_CLUSTERS, build_fleet
from tests.eks.fleets import component, copy_specs, environment, fleet_of, write_test_lock
from tests.eks.gitops.helpers import descriptions_of, named, objects_of, require_upstream_charts
from tests.support import fast_yaml
from tests.support.servers import commands
from tests.support.servers.fixtures import require

pytestmark = pytest.mark.real_servers


def load_objects(done):
    assert done.returncode == 0, done.stderr
    return [one for each in yaml.load_all(done.stdout, yaml.CBaseLoader) if each for one in each.get("items", [each])]


def render_source(helm, repository, env, part, source):
    """Return the objects of a source, as Argo CD's repository server would."""
    if "helm" in source:
        chart = repository / source["path"] if "path" in source else require_upstream_charts() / part.release.chart
        values = repository / source["helm"]["valueFiles"][0].partition("/")[2]
        options = (f"--namespace={part.namespace.name}", f"--kube-version={env.spec.cluster.version}.0")
        options += ("--include-crds", "--skip-tests", f"--values={values}")
        return load_objects(helm.run("template", source["helm"]["releaseName"], str(chart), *options))
    if "path" not in source:
        return []
    folder = repository / source["path"]
    if (folder / "kustomization.yaml").exists():
        return load_objects(commands.kubectl(repository, repository / "none").run("kustomize", str(folder)))
    return [each for file in folder.glob("*.yaml") for each in yaml.load_all(file.read_text(), yaml.CBaseLoader)]


def test_the_patch_gives_the_revision_to_git_and_leaves_charts_their_versions(helm, tmp_path):
    """Helm has the same Go templates and Sprig functions as Argo CD."""
    patch = named(environment("hub"), "gitops", "ApplicationSet", "prod")["spec"]["templatePatch"]
    described = descriptions_of(environment("prod"))
    (tmp_path / "templates").mkdir()
    (tmp_path / "Chart.yaml").write_text("apiVersion: v2\nname: patch\nversion: 1.0.0\n")
    (tmp_path / "values.yaml").write_text(json.dumps(described))
    (tmp_path / "templates/patch.yaml").write_text(
        "{{ range .Values }}\n---\nname: {{ .component }}\n" + patch + "{{ end }}"
    )
    found = {each["name"]: each["spec"] for each in load_objects(helm.run("template", str(tmp_path)))}
    assert found == {
        name: {
            "ignoreDifferences": each["ignoreDifferences"],
            "sources": [one if "chart" in one else one | {"targetRevision": "v0.1.0"} for one in each["sources"]],
        }
        for name, each in described.items()
    }


@pytest.mark.parametrize(("form", "name"), [(THREE_CLUSTERS, "hub"), (THREE_CLUSTERS, "prod"), (TWO_CLUSTERS, "prod")])
def test_the_projects_permit_each_object_of_the_sources(helm, tmp_path, form, name):
    """And no two components have the same object, which Argo CD would refuse."""
    require_upstream_charts()
    (env,) = build_fleet(form, tmp_path / "specs").select([name])
    parts = [part for part in components_of(env) if part.name in descriptions_of(env)]
    require_upstream_charts(*(part.release.chart for part in parts if part.release and not part.release.local))
    require("kubectl")
    rendered_folder.write(tmp_path / env.fleet.shared.path, render_kubernetes(env), MANIFEST)
    write_files(tmp_path / BILLING.path, {"all.yaml": MANIFESTS})
    file = component(env, "gitops").files[f"{GITOPS}/{name}.yaml"] if env.fleet.external else ""
    projects = {each["metadata"]["name"]: each["spec"] for each in load(file) or objects_of(env, "projects")}
    refused, owners = [], {}
    for part in parts:
        described = descriptions_of(env)[part.name]
        project = projects[f"{name_environment(env)}-{described['project']}"]
        for each in (each for one in described["sources"] for each in render_source(helm, tmp_path, env, part, one)):
            kind = {"group": each["apiVersion"].rpartition("/")[0], "kind": each["kind"]}
            namespace = each["metadata"].get("namespace") or described["namespace"]
            local = each["kind"] not in CLUSTER_SCOPED and kind in project["namespaceResourceWhitelist"]
            reachable = namespace in [one["namespace"] for one in project["destinations"]]
            owner = owners.setdefault((each["kind"], local and namespace, each["metadata"]["name"]), part.name)
            if owner != part.name or not ((local and reachable) or kind in project["clusterResourceWhitelist"]):
                refused.append((part.name, each["kind"], namespace, each["metadata"]["name"]))
    assert not refused, refused


@pytest.mark.outside_data
@pytest.mark.parametrize(("name", "part"), [("hub", "argocd"), ("prod", "argocd"), ("hub", "cert-manager")])
def test_each_pod_of_our_charts_is_declared(helm, kube_apiserver, tmp_path, name, part):
    """It has a listed image, a flow, the system nodes and a limit, and passes the restricted standard."""
    (env,) = fleet_of(write_test_lock(copy_specs(tmp_path))).select([name])
    declared, namespace = component(env, part), f"gitops-{name}-{part}"
    chart = require_upstream_charts(declared.release.chart) / declared.release.chart
    done = helm.run("template", part, str(chart), "--values=-", stdin=yaml_writer.dump(declared.release.values))
    objects = [each for each in fast_yaml.safe_load_all(done.stdout) if each]
    assert not {each["kind"] for each in objects} & {"Job", "NetworkPolicy"}
    kube_apiserver.namespace(namespace, "restricted")
    kube_apiserver.service_account(namespace, "default")
    templates = [each["spec"]["template"] for each in objects if each.get("spec", {}).get("replicas")]
    assert len(templates) == len({flow.source.name for flow in declared.flows})
    for template in templates:
        pod = {key: value for key, value in template["spec"].items() if key != "serviceAccountName"}
        assert any(flow.source.labels.items() <= template["metadata"]["labels"].items() for flow in declared.flows)
        assert SYSTEM_NODES.items() <= pod["nodeSelector"].items()
        for container in (*pod["containers"], *pod.get("initContainers", ())):
            assert container["image"] in map(str, declared.images)
            assert container["resources"]["limits"]["memory"]
        body = {"metadata": {"name": "pod"}, "spec": pod}
        kube_apiserver.ask("POST", f"/api/v1/namespaces/{namespace}/pods?dryRun=All", body).expect()
