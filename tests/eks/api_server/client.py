"""A client for the tests' API server that keeps its connection and returns warnings."""

import http.client
import json
import ssl
from dataclasses import dataclass
from urllib.parse import quote, urlsplit

from sightline_eks.access.api_resources import split


@dataclass(frozen=True)
class Reply:
    status: int
    body: dict
    warnings: list[str]

    @property
    def complaints(self):
        """The reason of a refusal, and all warnings."""
        return ([] if self.status < 300 else [self.body["message"]]) + self.warnings


class Client:
    def __init__(self, server):
        context = ssl.create_default_context(cafile=server.ca)
        self._connection = http.client.HTTPSConnection(urlsplit(server.url).netloc, timeout=60, context=context)
        self._token, self._kinds = server.token, {}

    def close(self):
        self._connection.close()

    def send(self, method, path, body=None, kind="application/json"):
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": kind}
        self._connection.request(method, path, body and json.dumps(body).encode(), headers)
        response = self._connection.getresponse()
        text = response.read().decode()
        body = json.loads(text) if text.startswith("{") else {"message": text}
        return Reply(response.status, body, response.headers.get_all("Warning", []))

    def list_resources(self, api_version):
        """Return the resources of a version of an API group; none if it is not served."""
        return self.send("GET", _find_root(api_version)).body.get("resources", [])

    def find_path(self, each, namespace=""):
        """Return the path of an object's collection; None if its kind is not served."""
        version, key = each["apiVersion"], (each["apiVersion"], each["kind"])
        if key not in self._kinds:
            found = self.list_resources(version)
            self._kinds |= {(version, one["kind"]): one for one in found if "/" not in one["name"]}
        if key not in self._kinds:
            return None
        namespace = each["metadata"].get("namespace", namespace)
        inside = f"/namespaces/{namespace}" if self._kinds[key]["namespaced"] else ""
        return f"{_find_root(version)}{inside}/{self._kinds[key]['name']}"

    def apply(self, each, namespace="", *, dry_run=False):
        """Apply on the server side, as Argo CD does, and refuse unknown fields."""
        collection = self.find_path(each, namespace)
        if collection is None:
            return Reply(404, {"message": f"{each['apiVersion']} has no kind {each['kind']}"}, [])
        query = "fieldManager=test&force=true&fieldValidation=Strict" + "&dryRun=All" * dry_run
        path = f"{collection}/{quote(each['metadata']['name'])}?{query}"
        return self.send("PATCH", path, each, "application/apply-patch+yaml")

    def try_create(self, each):
        return self.send("POST", f"{self.find_path(each)}?dryRun=All&fieldValidation=Strict", each)

    def allows(self, group, verb, name, namespace):
        """Ask whether a signed-in member of a group may use a verb on a resource."""
        api_group, resource = split(name)
        resource, _, subresource = resource.partition("/")
        asked = {"group": api_group, "resource": resource, "subresource": subresource}
        spec = {
            "user": "someone",
            "groups": [group, "system:authenticated"],
            "resourceAttributes": {**asked, "verb": verb, "namespace": namespace},
        }
        reply = self.send("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": spec})
        return reply.body["status"]["allowed"]


def _find_root(api_version):
    return f"/apis/{api_version}" if "/" in api_version else f"/api/{api_version}"
