"""A real API server with an environment's rendered objects, and the statuses that its controllers would write.

With SIGHTLINE_CRDS and SIGHTLINE_CHARTS, the definitions and the charts' workloads are their makers' own.
"""

import base64
import datetime as dt
import json
import os
from contextlib import closing, contextmanager
from pathlib import Path

from sightline_eks.access.api_resources import is_built_in
from sightline_eks.access.entries import list_entries
from sightline_eks.bootstrap.preconditions import build_mark
from sightline_eks.component_registry import components_of
from sightline_eks.render.files import render_kubernetes
from sightline_kube.builders import CONTAINER_SECURITY, build_pod_security
from tests.eks.addons import charts
from tests.eks.api_server import objects
from tests.eks.api_server.client import Client
from tests.eks.fleets import change_specs, component, fleet_of
from tests.eks.vault.injector import inject
from tests.support.servers import commands
from tests.support.servers.kube_apiserver import kube_apiserver
from tests.support.waiting import wait_until

READY = [{"type": "Ready", "status": "True"}]
NODES = ("system-0", "system-1", "system-2", "worker")
_WORKLOADS = ("DaemonSet", "Deployment", "StatefulSet")
_PLURALS = {"Application": "applications", "NodePool": "nodepools", "EC2NodeClass": "ec2nodeclasses"}
_OF_EKS_AND_OPERATORS = {
    ("DaemonSet", "kube-system"): ("aws-node", "kube-proxy", "eks-pod-identity-agent", "ebs-csi-node"),
    ("Deployment", "kube-system"): ("coredns", "ebs-csi-controller"),
    ("DaemonSet", "datadog"): ("datadog-agent",),
    ("Deployment", "datadog"): ("datadog-cluster-agent", "datadog-cluster-checks-runner"),
}


@contextmanager
def serve_cluster(specs, name, folder):
    """Serve an empty cluster, and save its outputs. The contexts are `admin`, `ci`, and NAME for a viewer."""
    (env,) = fleet_of(specs).select([name])
    groups = {entry.principal: entry.groups for entry in list_entries(env)}
    personas = {grant.persona: groups[grant.role] for grant in env.spec.access.grants}
    accounts = [f"{persona},{persona},{persona},{names[0]}" for persona, names in personas.items() if names]
    rules = [{"level": "Metadata", "users": ["viewer"]}]
    (folder / "audit.json").write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": rules}))
    arguments = [f"--audit-policy-file={folder}/audit.json", f"--audit-log-path={folder}/audit.log"]
    arguments += ["--disable-admission-plugins=ServiceAccount,ResourceQuota,MutatingAdmissionWebhook"]
    with kube_apiserver(folder, arguments=arguments, accounts=accounts, within=180) as server:
        authority = base64.b64encode(server.ca.read_bytes()).decode()
        save_outputs(specs, name, server.url, authority)
        minor = server.ask("GET", "/version").expect()["gitVersion"].split(".")[1]
        change_specs(specs, **{name: {"cluster": {"version": f"1.{minor}"}}})
        config = json.loads(server.kubeconfig(folder / "kubeconfig").read_text())
        for context, token in {name: "viewer", "ci": "ci", "admin": server.token}.items():
            config["users"].append({"name": context, "user": {"token": token}})
            config["contexts"].append({"name": context, "context": {"cluster": "test", "user": context}})
        (folder / "kubeconfig").write_text(json.dumps(config))
        with closing(Client(server)) as client:
            yield RunningCluster(specs, name, folder, client)


def save_outputs(specs, name, url, authority):
    outputs = {"ClusterEndpoint": url, "CertificateAuthorityData": authority}
    (specs / "outputs").mkdir(exist_ok=True)
    saved = [{"OutputKey": key, "OutputValue": value} for key, value in outputs.items()]
    (specs / f"outputs/{name}.json").write_text(json.dumps(saved))


class RunningCluster:
    def __init__(self, specs, name, folder, client):
        (self.env,) = fleet_of(specs).select([name])
        self.specs, self.folder, self.client = specs, folder, client
        self.now = dt.datetime.now(dt.UTC)
        self._installed = {}

    def install(self, helm):
        manifests = [*self._render(helm), *self._list_foreign(helm), build_mark(self.env)]
        for manifest in sorted(manifests, key=lambda manifest: manifest["kind"] != "Namespace"):
            self._create(manifest)
            if manifest["kind"] in _WORKLOADS:
                self._start_pods(manifest)

    @contextmanager
    def changed(self, name, patch):
        """Patch the object `KIND/NAME` for a while. None deletes it, and a function makes its replacement."""
        path, manifest = self._installed[name]
        if patch is None:
            self._delete(path)
        elif callable(patch):
            self._delete(path)
            self._create(patch(manifest))
        else:
            self._patch(path, patch)
        yield
        if manifest["kind"] != "Namespace":
            self._delete(path)
        self._create(manifest)

    def _delete(self, path):
        self.client.send("DELETE", f"{path}?gracePeriodSeconds=0")

    def _patch(self, path, patch):
        subresource = "/status" if "status" in patch and "/applications/" not in path else ""
        url = f"{path}{subresource}?fieldValidation=Strict"
        reply = self.client.send("PATCH", url, patch, "application/merge-patch+json")
        assert reply.status == 200, reply.complaints

    def _create(self, manifest):
        if not is_built_in(objects.group_of(manifest)) and self.client.find_path(manifest) is None:
            if manifest["kind"] not in _PLURALS:
                return
            assert self.client.apply(_define(manifest)).status < 300
            wait_until(lambda: self.client.find_path(manifest), manifest["kind"])
        reply = self.client.apply(manifest)
        assert reply.status < 300, reply.complaints
        path = f"{self.client.find_path(manifest)}/{manifest['metadata']['name']}"
        self._installed[objects.name_of(manifest)] = path, manifest
        if status := self._build_status(reply.body):
            self._patch(path, {"status": status})

    def _render(self, helm):
        env, repository = self.env, self.folder / "repository"
        rendered = repository / env.fleet.shared.path
        for member in env.fleet.environments:
            objects.write_files(rendered, render_kubernetes(member))
        kubectl = commands.kubectl(self.folder / "home", self.folder / "none")
        for manifest, namespace in objects.read_objects(env, repository, helm, kubectl):
            if not manifest["kind"].startswith("ValidatingAdmissionPolicy"):
                yield _place(manifest, namespace)
        if not env.spec.is_hub:
            yield from self._receive_applications(repository, helm)

    def _receive_applications(self, repository, helm):
        """Yield what the agent gets from the hub's ApplicationSet."""
        texts = [file.read_text() for file in repository.rglob("*.yaml")]
        manifests = [item for text in texts if "\nkind: ApplicationSet" in text for item in objects.load(text)]
        for manifest in manifests:
            if manifest["kind"] == "ApplicationSet" and manifest["metadata"]["name"].endswith(self.env.name):
                yield from (_place(item, "argocd") for item in objects.generate(manifest, repository, helm))

    def _list_foreign(self, helm):
        for name in NODES:
            labels = {"sightline.dev/node-group": "system"} if name != "worker" else {}
            yield {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels}}
        for (kind, namespace), names in _OF_EKS_AND_OPERATORS.items():
            for name in names:
                yield _build_workload(kind, namespace, name, name)
        for part in components_of(self.env):
            if part.release and not part.release.local:
                yield from self._list_chart_workloads(part, helm)
        config = {"service": {"name": "injector", "namespace": "vault-injector"}, "caBundle": "Y2E="}
        hook = {"name": "vault.hashicorp.com", "sideEffects": "None", "admissionReviewVersions": ["v1"]}
        kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration"}
        yield kind | {"metadata": {"name": "injector"}, "webhooks": [hook | {"clientConfig": config}]}

    def _list_chart_workloads(self, part, helm):
        chart = Path(os.environ.get("SIGHTLINE_CHARTS", self.folder)) / part.release.chart
        namespace, image = part.namespace.name, str(part.images[0])
        if chart.is_dir():
            rendering = charts.render(helm, self.env, part, chart)
            yield from (_place(item, namespace) for item in rendering.objects if item["kind"] in _WORKLOADS)
        elif part.name == "argocd":
            yield _build_workload("StatefulSet", namespace, "argocd-application-controller", image)
            yield _build_workload("Deployment", namespace, "argocd-repo-server", image)
        else:
            yield _build_workload("Deployment", namespace, part.name, image)

    def _start_pods(self, workload):
        pod = objects.make_pod(workload, "")
        if "vault.hashicorp.com/agent-inject" in (pod["metadata"].get("annotations") or {}):
            pod = inject(pod, component(self.env, "vault-injector").release.values)
        for index, node in enumerate(NODES if workload["kind"] == "DaemonSet" else NODES[:1]):
            metadata = pod["metadata"] | {"name": f"{workload['metadata']['name']}-{index}"}
            self._create(pod | {"metadata": metadata, "spec": pod["spec"] | {"nodeName": node}})

    def _build_status(self, manifest):
        now, spec = f"{self.now:%Y-%m-%dT%H:%M:%SZ}", manifest.get("spec", {})
        match manifest["kind"]:
            case "Node":
                status = {
                    "conditions": READY,
                    "nodeInfo": {"kubeletVersion": f"v{self.env.spec.cluster.version}.2-eks"},
                }
            case "DaemonSet":
                status = {"desiredNumberScheduled": len(NODES), "numberReady": len(NODES)}
            case "Deployment" | "StatefulSet":
                status = {"replicas": spec["replicas"], "readyReplicas": spec["replicas"]}
            case "Application":
                status = {"sync": {"status": "Synced"}, "health": {"status": "Healthy"}, "reconciledAt": now}
            case "NodePool" | "EC2NodeClass":
                status = {"conditions": [READY[0] | {"reason": "Ready", "message": "", "lastTransitionTime": now}]}
            case "Pod":
                status = {"phase": "Running", "conditions": READY}
                for key, state in {
                    "initContainer": {"terminated": {"exitCode": 0}},
                    "container": {"running": {}},
                }.items():
                    names = [container["name"] for container in spec.get(f"{key}s", ())]
                    status[f"{key}Statuses"] = [{"name": name, "ready": True, "state": state} for name in names]
            case _:
                status = {}
        return status


def _place(manifest, namespace):
    return manifest | {"metadata": {"namespace": namespace} | manifest["metadata"]}


def _build_workload(kind, namespace, name, image):
    labels = {"agent.datadoghq.com/component": name.removeprefix("datadog-")} if namespace == "datadog" else {"a": name}
    container = {"name": "main", "image": image, "securityContext": CONTAINER_SECURITY}
    pod = {
        "metadata": {"labels": labels},
        "spec": {"securityContext": build_pod_security(100), "containers": [container]},
    }
    spec = {"selector": {"matchLabels": labels}, "template": pod}
    return {"apiVersion": "apps/v1", "kind": kind, "metadata": {"name": name, "namespace": namespace}, "spec": spec}


def _define(manifest):
    (group, name), kind = manifest["apiVersion"].split("/"), manifest["kind"]
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    scope, subresources = ("Namespaced", {}) if kind == "Application" else ("Cluster", {"status": {}})
    version = {"name": name, "served": True, "storage": True, "schema": schema, "subresources": subresources}
    return objects.read_definitions().get((group, kind)) or {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{_PLURALS[kind]}.{group}"},
        "spec": {
            "group": group,
            "scope": scope,
            "names": {"kind": kind, "plural": _PLURALS[kind]},
            "versions": [version],
        },
    }
