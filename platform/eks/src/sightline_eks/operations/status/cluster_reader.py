"""Reads a cluster's objects. It only sends GET requests, and none for Secrets."""

import json
from collections.abc import Iterator
from urllib.parse import urlencode

from sightline_core.errors import SightlineError
from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_eks.bootstrap.kubectl import Cluster
from sightline_eks.model.component import Json
from sightline_eks.model.fleet import Environment

PAGE_SIZE = 500
PATHS = {
    "Application": "/apis/argoproj.io/v1alpha1/applications",
    "DaemonSet": "/apis/apps/v1/daemonsets",
    "Deployment": "/apis/apps/v1/deployments",
    "EC2NodeClass": "/apis/karpenter.k8s.aws/v1/ec2nodeclasses",
    "MutatingWebhookConfiguration": "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations",
    "Namespace": "/api/v1/namespaces",
    "Node": "/api/v1/nodes",
    "NodePool": "/apis/karpenter.sh/v1/nodepools",
    "Pod": "/api/v1/pods",
    "StatefulSet": "/apis/apps/v1/statefulsets",
}


class ClusterReader:
    """The cluster of an environment. Its methods raise `SightlineError` if they are refused or get no answer."""

    def __init__(self, env: Environment, cluster: Cluster) -> None:
        self.env = env
        self.cluster = cluster
        self._objects: dict[str, list[Json]] = {}

    def get(self, path: str) -> Json:
        """Return the object at a path of the API; empty if it does not exist."""
        # Without --raw, kubectl reports a failed discovery as a kind that does not exist.
        try:
            answer: Json = json.loads(self.cluster.run("get", "--request-timeout=30s", f"--raw={path}"))
        except SightlineError as error:
            if "Error from server (NotFound)" in error.why:
                return {}
            raise
        except ValueError as error:
            raise SightlineError(f"the answer for {path} is not JSON") from error
        return answer

    def list_objects(self, kind: str) -> list[Json]:
        """Return the objects of a kind that are not being deleted; none if the kind is not installed."""
        if kind not in self._objects:
            items = self._read_pages(PATHS[kind])
            self._objects[kind] = [item for item in items if not pick(item, "metadata", "deletionTimestamp")]
        return self._objects[kind]

    def list_pods(self) -> list[Json]:
        """Return the pods that have not ended."""
        return [pod for pod in self.list_objects("Pod") if pick(pod, "status", "phase") not in {"Succeeded", "Failed"}]

    def _read_pages(self, path: str) -> Iterator[Json]:
        token = ""
        while True:
            page = self.get(f"{path}?{urlencode({'limit': PAGE_SIZE, 'continue': token})}")
            yield from pick_list(page, "items")
            if not (token := pick_text(page, "metadata", "continue")):
                return


def name_object(manifest: Json) -> str:
    """Return `NAMESPACE/NAME`, or the name of an object without a namespace."""
    return f"{pick_text(manifest, 'metadata', 'namespace')}/{manifest['metadata']['name']}".removeprefix("/")


def find_condition(manifest: Json, name: str) -> Json:
    """Return a condition of an object's status; empty if it is not reported."""
    return next((entry for entry in pick_list(manifest, "status", "conditions") if entry.get("type") == name), {})


def is_ready(manifest: Json) -> bool:
    """Return whether an object has the condition `Ready`."""
    return find_condition(manifest, "Ready").get("status") == "True"
