"""A real API server for each environment, with all our objects applied."""

from contextlib import closing
from dataclasses import dataclass, field

import pytest

from sightline_eks.access.api_resources import is_built_in
from sightline_eks.model.fleet import Environment
from sightline_eks.render.files import render_kubernetes
from tests.eks.api_server.client import Client, wait_until
from tests.eks.api_server.objects import group_of, name_of, read_definitions, read_objects, write_files
from tests.eks.fleets import ENVIRONMENTS, copy_specs, fleet_of, write_test_lock
from tests.support.servers import commands
from tests.support.servers.fixtures import require
from tests.support.servers.kube_apiserver import kube_apiserver

# No pod would answer these.
_ONLY_TRIED = ("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration", "APIService")


@dataclass
class Cluster:
    """`objects` have their default namespaces; `complaints` and `undefined` are what applying them gave."""

    env: Environment
    client: Client
    objects: list
    complaints: list = field(default_factory=list)
    undefined: set = field(default_factory=set)

    def of(self, kind):
        return [each for each, _ in self.objects if each["kind"] == kind]

    def apply(self, each, namespace):
        kind = (group_of(each), each["kind"])
        if not is_built_in(kind[0]) and self.client.find_path(each) is None:
            if kind not in read_definitions():
                self.undefined.add(kind)
                return
            definition = read_definitions()[kind]
            assert self.client.apply(definition).status < 300
            version = f"{kind[0]}/{next(one['name'] for one in definition['spec']['versions'] if one['served'])}"
            wait_until(lambda: self.client.find_path(each | {"apiVersion": version}), f"the kind {kind[1]}")
        reply = self.client.apply(each, namespace, dry_run=each["kind"] in _ONLY_TRIED)
        self.complaints += [f"{name_of(each)}: {text}" for text in reply.complaints]

    def play_controllers(self):
        """Create the default service accounts, and put the quotas in force."""
        for each in self.of("Namespace"):
            account = {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "default"}}
            self.client.send("POST", self.client.find_path(account, each["metadata"]["name"]), account)
        for each in self.of("ResourceQuota"):
            status = {"hard": each["spec"]["hard"], "used": dict.fromkeys(each["spec"]["hard"], "0")}
            path = f"{self.client.find_path(each)}/{each['metadata']['name']}/status"
            assert self.client.send("PATCH", path, {"status": status}, "application/merge-patch+json").status == 200


@pytest.fixture(scope="package")
def fleet(tmp_path_factory):
    """The samples with digests, as they are deployed."""
    return fleet_of(write_test_lock(copy_specs(tmp_path_factory.mktemp("specs"))))


@pytest.fixture(scope="package")
def repository(fleet, tmp_path_factory):
    folder = tmp_path_factory.mktemp("repository")
    for env in fleet.environments:
        write_files(folder / fleet.shared.path, render_kubernetes(env))
    return folder


@pytest.fixture(scope="package", params=ENVIRONMENTS)
def cluster(request, fleet, repository, helm, tmp_path_factory):
    require("etcd", "kube-apiserver", "kubectl")
    (env,), folder = fleet.select([request.param]), tmp_path_factory.mktemp(request.param)
    objects = read_objects(env, repository, helm, commands.kubectl(folder / "home", folder / "none"))
    with kube_apiserver(folder / "server", within=180) as server, closing(Client(server)) as client:
        made = Cluster(env, client, objects)
        first = ("Namespace", "LimitRange", "ResourceQuota")
        for each, namespace in sorted(objects, key=lambda pair: pair[0]["kind"] != "Namespace"):
            if each["kind"] in first:
                made.apply(each, namespace)
        made.play_controllers()
        for each, namespace in objects:
            if each["kind"] not in first:
                made.apply(each, namespace)
        yield made
