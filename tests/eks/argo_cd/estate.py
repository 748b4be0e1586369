"""The sample's production, with a real Argo CD that syncs it from Git.

One API server is both the hub and the spoke, which Argo CD knows by two addresses, so no argocd-agent is needed. The
test applies the hub's files for production, as the Application `gitops` would. Without `charts`, Argo CD has our values
but kinds without schemas, and an administrator's role; only the components of `OWN` and the applications are in Git.
"""

import itertools
import json
import re
import shutil
import time
from contextlib import ExitStack, closing, contextmanager

from werkzeug import Response

from sightline_core import yaml_writer
from sightline_core.typed_values import pick, pick_list
from sightline_eks.component_registry import components_of
from sightline_eks.components.argocd.sync_reports import API_KEY_FIELD
from sightline_eks.model.argocd import NOTIFICATIONS
from sightline_eks.render.files import render_kubernetes
from tests.eks.addons.charts import render
from tests.eks.api_server.client import Client
from tests.eks.api_server.objects import write_files
from tests.eks.argo_cd.nodes import MERGE, play_nodes
from tests.eks.fleets import SPECS, change_specs, component, copy_specs, fleet_of, write_test_lock
from tests.eks.gitops.stand_ins import define_argocd_kind
from tests.eks.releases.examples import commit, list_objects
from tests.support import fast_yaml as yaml
from tests.support.mock_server import MockServer
from tests.support.servers import commands, ports
from tests.support.servers.argocd import CONTROLLER, NAMESPACE, SETS, TAG_CACHE_S, TOKEN_LIFETIME_S, argocd
from tests.support.servers.fixtures import require
from tests.support.servers.kube_apiserver import controller_manager, kube_apiserver
from tests.support.servers.repositories import repositories
from tests.support.servers.tls import Authority
from tests.support.waiting import wait_until

OWN = ("namespaces", "network-policies", "projects", "storage")
APPLICATIONS = f"/apis/argoproj.io/v1alpha1/namespaces/{NAMESPACE}/applications"
DEADLINE_S = 180
_RUNBOOK = (SPECS.parents[1] / "docs/runbooks/eks/promote-and-roll-back.md").read_text()
END_SYNC, START_SYNC, PROMOTE_ROLLOUT = map(json.loads, re.findall(r"--type merge -p '(.*)'", _RUNBOOK))
# No pod would answer a webhook. With this routing, an aggregated API fails without a connection to its Service.
_API_SERVER = (
    "--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook",
    "--enable-aggregator-routing",
)


def build_object(kind, name, labels=None, **fields):
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "labels": labels or {}}, **fields}


class Estate:
    """`reports` has the attributes of each deployment that Argo CD has reported."""

    def __init__(self, folder, api, client, url, charts):
        self.api = api
        self.client = client
        self.url = url
        self.charts = charts
        self.repository = folder / "served/platform.git"
        self.reports = []
        self.revision = ""
        self._upstream = set()
        self._folders = {}
        self._numbers = itertools.count()
        # A sync window would make the result depend on the day.
        without = dict.fromkeys(("sync_windows",) if charts else ("sync_windows", "shop", "secops"))
        self.specs = copy_specs(folder / "specs", prod=without)
        (self.specs / "nonprod.yaml").unlink()
        shared = yaml.safe_load((self.specs / "hub.yaml").read_text())["hub"]
        change_specs(self.specs, hub={"hub": shared | {"repository": f"{url}/platform.git"}})

    def load(self, **fields):
        """Change production's spec; return the hub and production."""
        change_specs(self.specs, prod=fields)
        return fleet_of(write_test_lock(self.specs)).select(["hub", "prod"])

    def serve_charts(self, env):
        """Pack the charts of an environment into a Helm repository, which replaces theirs; return their names."""
        folder = self.repository.with_name("charts")
        helm = commands.helm(folder)
        names = [part.release.chart for part in components_of(env) if part.release and not part.release.local]
        for name in names:
            chart = env.fleet.versions.charts[name]
            version = yaml.safe_load((self.charts / name / "Chart.yaml").read_text())["version"]
            assert version == chart.version, f"SIGHTLINE_CHARTS has {name} {version}; production uses {chart.version}"
            done = helm.run("package", str(self.charts / name))
            assert done.returncode == 0, done.stderr
            self._upstream.add(chart.repository.removeprefix("oci://"))
        assert helm.run("repo", "index", ".").returncode == 0
        return names

    def tag(self, revision, folders, **fields):
        """Render production with the applications' objects, by the name of each, and commit that as `revision`."""
        _, prod = self.load(revision=revision, **fields)
        files = render_kubernetes(prod)
        for address in self._upstream:
            pattern = re.compile(f"{re.escape(address)}(?![/:])")
            files = {path: pattern.sub(f"{self.url}/charts", text) for path, text in files.items()}
        if not self.charts:
            kept = tuple(f"prod/kubernetes/{name}/" for name in (*OWN, *folders))
            files = {path: text for path, text in files.items() if path.startswith(kept)}
        for old in ("apps", "platform"):
            shutil.rmtree(self.repository / old, ignore_errors=True)
        write_files(self.repository / prod.fleet.shared.path, files)
        texts = {f"apps/{name}/objects.yaml": yaml_writer.dump(*objects) for name, objects in folders.items()}
        write_files(self.repository, texts)
        commit(self.repository, revision)
        # The repo server caches the list of tags. An ApplicationSet that misses its tag tries again only after minutes.
        time.sleep(2 * TAG_CACHE_S)

    def promote(self, revision, *, projects_first=True):
        """Apply the hub's files for a revision. In a real hub, either of them may take effect first."""
        hub, _ = self.load(revision=revision)
        self.revision = revision
        projects, application_set = component(hub, "gitops").manifests["environment-prod.yaml"]
        if projects_first:
            self.apply(projects)
            self.wait_for_sync("projects")
        self.apply(application_set)

    def release(self, name, objects):
        """Tag and promote a revision with new objects of one application. Its name replaces `billing` in them."""
        revision = f"v0.0.{next(self._numbers)}"
        self._folders[name] = json.loads(json.dumps(objects).replace("billing", name))
        applications = [{"name": known, "path": f"apps/{known}"} for known in self._folders]
        self.tag(revision, self._folders, applications=applications)
        self.promote(revision)

    def apply(self, *objects, namespace=NAMESPACE):
        for manifest in objects:
            wait_until(lambda manifest=manifest: self.client.find_path(manifest), manifest["kind"])
            reply = self.client.apply(manifest, namespace)
            assert reply.status < 300, reply.complaints

    def get(self, path):
        reply = self.client.send("GET", path)
        return reply.body if reply.status == 200 else None

    def list_changes(self, collection, since):
        """Return each version of the objects of a collection that came after the object `since`."""
        query = f"watch=true&timeoutSeconds=1&resourceVersion={since['metadata']['resourceVersion']}"
        return [json.loads(line)["object"] for line in self.api.ask("GET", f"{collection}?{query}").body.splitlines()]

    def patch(self, path, body, manager="test"):
        reply = self.client.send("PATCH", f"{path}?fieldManager={manager}", body, MERGE)
        assert reply.status == 200, reply.complaints

    def wait_for(self, name, condition):
        """Return the status of the Application of a component when it meets a condition."""

        def read():
            return pick(self.get(f"{APPLICATIONS}/prod-{name}"), "status") or {}

        def check():
            status = read()
            return condition(status) and status

        return wait_until(check, lambda: json.dumps(read(), indent=1), deadline_s=DEADLINE_S)

    def wait_for_sync(self, name, sync="Synced", phase="Succeeded"):
        """Wait until an Application has this state at the present revision, and its last sync this phase."""
        return self.wait_for(name, lambda status: self.describe(status) == (sync, phase))

    def describe(self, status):
        """Return the state and the last sync's phase; None if they are of another revision."""
        compared = pick(status, "sync", "comparedTo") or {}
        sources = pick_list(compared, "sources") or [compared.get("source")]
        if pick(sources[-1], "targetRevision") != self.revision:
            return None
        return pick(status, "sync", "status"), pick(status, "operationState", "phase")

    def terminate(self, name):
        """End a sync of an older revision as the runbook does, once the Application has the present one."""
        self.wait_for(name, self.describe)
        self.patch(f"{APPLICATIONS}/prod-{name}", END_SYNC)

    def refresh(self, name):
        """Let Argo CD compare an Application now, and return its status."""
        path = f"{APPLICATIONS}/prod-{name}"
        self.patch(path, {"metadata": {"annotations": {"argocd.argoproj.io/refresh": "normal"}}})
        wait_until(lambda: not pick(self.get(path), "metadata", "annotations", "argocd.argoproj.io/refresh"))
        return self.get(path)["status"]

    def record(self, request):
        self.reports.append(request.json["data"]["attributes"])
        return Response("{}")

    def list_releases(self, service):
        return [report.get("version") for report in self.reports if report["service"] == service]


def _install(estate, hub, prod, folder):
    """Create what `bootstrap` does for Argo CD."""
    estate.api.namespace(NAMESPACE)
    part = component(prod, "argocd")
    if estate.charts:
        estate.apply(*render(commands.helm(folder), prod, part, estate.charts / "argo-cd").objects)
    else:
        estate.apply(*map(define_argocd_kind, ("Application", "ApplicationSet", "AppProject")))
        settings = {key: json.dumps(value).strip('"') for key, value in part.release.values["configs"]["cm"].items()}
        estate.apply(build_object("ConfigMap", "argocd-cm", {"app.kubernetes.io/part-of": "argocd"}, data=settings))
        for account in (CONTROLLER, SETS):
            estate.api.service_account(NAMESPACE, account)
            estate.api.bind("cluster-admin", NAMESPACE, account)
    estate.apply(*part.manifests["protection.yaml"], *part.manifests["default-project.yaml"])
    estate.apply(build_object("Secret", "argocd-secret", stringData={"server.secretkey": "0123456789abcdef"}))
    login = {
        "bearerToken": estate.api.token_of(NAMESPACE, CONTROLLER, seconds=TOKEN_LIFETIME_S),
        "tlsClientConfig": {"insecure": True},
    }
    spoke = {"name": "prod", "server": estate.api.url, "config": json.dumps(login)}
    estate.apply(build_object("Secret", "prod", {"argocd.argoproj.io/secret-type": "cluster"}, stringData=spoke))
    root = component(hub, "gitops").manifests["root.yaml"]
    estate.apply(*(manifest for manifest in root if manifest["kind"] == "AppProject"))
    return part.release.values["configs"]["params"]


def _report_syncs(estate, hub, start, datadog):
    text = json.dumps(list_objects(component(hub, NOTIFICATIONS))).replace("https://api.datadoghq.eu", datadog)
    objects = {manifest["kind"]: manifest for manifest in json.loads(text)}
    (container,) = objects.pop("Deployment")["spec"]["template"]["spec"]["containers"]
    estate.apply(*objects.values(), build_object("Secret", NOTIFICATIONS, stringData={API_KEY_FIELD: "key"}))
    metrics, closed = ports.free(2)
    options = (f"--metrics-port={metrics}", f"--argocd-repo-server=127.0.0.1:{closed}")
    start(NOTIFICATIONS, metrics, *container["args"][1:], *options, account=NOTIFICATIONS)


@contextmanager
def run_estate(folder, charts=None):
    """Give an `Estate` without a revision."""
    require("etcd", "kube-apiserver", "kube-controller-manager", "argocd")
    authority = Authority(folder / "tls")
    with ExitStack() as stack:
        api = stack.enter_context(kube_apiserver(folder / "kube", arguments=_API_SERVER, within=DEADLINE_S))
        stack.enter_context(controller_manager(api, folder / "controllers"))
        stack.enter_context(play_nodes(api))
        url = stack.enter_context(repositories(folder / "served", authority))
        estate = Estate(folder, api, stack.enter_context(closing(Client(api))), url, charts)
        datadog = stack.enter_context(MockServer(estate.record))
        hub, prod = estate.load()
        params = _install(estate, hub, prod, folder)
        start = stack.enter_context(argocd(api, folder / "argocd", params, authority.ca))
        _report_syncs(estate, hub, start, datadog.url)
        yield estate
