"""The objects that Argo CD would apply from our own files, and the definitions of their kinds."""

import json
import os
from functools import cache
from pathlib import Path

from sightline_core.typed_values import dig
from sightline_eks.component_registry import components_of
from sightline_eks.gitops import owner_files
from sightline_kube.pods import GROUPS, TEMPLATES
from tests.support import fast_yaml

_GENERATOR = {
    "Chart.yaml": "{apiVersion: v2, name: generator, version: 1.0.0}",
    "templates/results.yaml": """results:
{{- range $each := .Values.parameters }}
  - [{{ range $.Values.texts }}{{ tpl . $each | toJson }}, {{ end }}]
{{- end }}
""",
}


def load(text):
    return [each for each in fast_yaml.safe_load_all(text) if each]


def group_of(each):
    return each["apiVersion"].rpartition("/")[0]


def name_of(each):
    return f"{each['kind']}/{each['metadata']['name']}"


def write_files(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def read_objects(env, repository, helm, kubectl):
    """Return each object with the namespace of its component. Other makers' charts are not ours."""
    folder = repository / env.fleet.shared.path
    found = []
    for part in components_of(env):
        own, namespace = folder / env.name / "kubernetes" / part.name, part.namespace.name if part.namespace else ""
        if "kustomization.yaml" in part.manifests:
            texts = [_run(kubectl, "kustomize", own / "manifests")]
        else:
            texts = [(own / "manifests" / name).read_text() for name in part.manifests]
        if part.release and part.release.local:
            options = ("--namespace", namespace, "--kube-version", env.spec.cluster.version, "-f", own / "values.yaml")
            texts.append(_run(helm, "template", part.name, folder / part.release.chart, *options))
        found += [(each, namespace) for text in texts for each in load(text)]
    # The same server stands in for the cluster of an Argo CD elsewhere.
    for file in sorted((folder / owner_files.FOLDER).rglob("*.yaml")):
        found += [(each, "") for each in load(file.read_text())]
    sets = [each for each, _ in found if each["kind"] == "ApplicationSet"]
    return found + [(one, each["metadata"]["namespace"]) for each in sets for one in generate(each, repository, helm)]


def generate(application_set, repository, helm):
    """Yield the Applications of a Git generator for files. Helm lends its Go templates, which have Sprig, too."""
    spec, chart = application_set["spec"], repository / "generator"
    (generator,) = spec["generators"]
    files = [file for each in generator["git"]["files"] for file in sorted(repository.glob(each["path"]))]
    assert files
    texts = [json.dumps(spec["template"]), spec["templatePatch"]]
    values = {"texts": texts, "parameters": [json.loads(file.read_text()) for file in files]}
    write_files(chart, _GENERATOR | {"values.yaml": json.dumps(values)})
    (output,) = load(_run(helm, "template", chart))
    for pair in output["results"]:
        template, patch = (load(text)[0] for text in pair)
        kind = {"apiVersion": application_set["apiVersion"], "kind": "Application"}
        yield kind | template | {"spec": template["spec"] | patch["spec"]}


def _run(command, *arguments):
    done = command.run(*map(str, arguments))
    assert (done.returncode, done.stderr) == (0, ""), done.stderr
    return done.stdout


@cache
def read_definitions():
    """Return the CustomResourceDefinitions below SIGHTLINE_CRDS by API group and kind."""
    folder = os.environ.get("SIGHTLINE_CRDS")
    found = [each for file in sorted(Path(folder).rglob("*.yaml")) for each in load(file.read_text())] if folder else []
    return {
        (each["spec"]["group"], each["spec"]["names"]["kind"]): each
        for each in found
        if each.get("kind") == "CustomResourceDefinition"
    }


def make_pod(workload, namespace):
    """Return a Pod as a workload's controller would create it; None for other objects."""
    if GROUPS.get(workload["kind"]) != group_of(workload):
        return None
    template, name = dig(workload, TEMPLATES[workload["kind"]]), workload["metadata"]["name"]
    claims = [each["metadata"]["name"] for each in workload["spec"].get("volumeClaimTemplates", [])]
    volumes = [{"name": claim, "persistentVolumeClaim": {"claimName": f"{claim}-{name}-0"}} for claim in claims]
    identity = {"name": f"{name}-0", "namespace": workload["metadata"].get("namespace", namespace)}
    spec = template["spec"] | {"volumes": [*(template["spec"].get("volumes") or ()), *volumes]}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": template.get("metadata", {}) | identity, "spec": spec}
