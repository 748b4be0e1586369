"""Applies the objects of an environment to a real API server."""

from dataclasses import dataclass, field

from sightline_eks.access.api_resources import is_built_in
from sightline_eks.model.fleet import Environment
from tests.eks.api_server.client import Client
from tests.eks.api_server.objects import group_of, name_of, read_definitions
from tests.support.waiting import wait_until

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

    def apply_all(self):
        first = ("Namespace", "LimitRange", "ResourceQuota")
        for manifest, namespace in sorted(self.objects, key=lambda pair: pair[0]["kind"] != "Namespace"):
            if manifest["kind"] in first:
                self.apply(manifest, namespace)
        self.play_controllers()
        for manifest, namespace in self.objects:
            if manifest["kind"] not in first:
                self.apply(manifest, namespace)
