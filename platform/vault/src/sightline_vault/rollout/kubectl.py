"""Reads and deletes the pods of a cluster with kubectl, with the permissions of the user."""

import json
import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from sightline_core.programs import check_output
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import Naming
from sightline_vault.rollout.steps import ClusterStatus, Pod

_TIMEOUT_S = 60


@dataclass(frozen=True, slots=True)
class Kubectl:
    """The pods of a cluster. `program` is the kubectl command with its global options, such as the context."""

    spec: VaultClusterSpec
    program: Sequence[str] = ("kubectl",)

    def read_context(self) -> str:
        """Return the current context of the kubeconfig; empty if there is none, as in a pod."""
        return self._run("config", "view", "--output=jsonpath={.current-context}").strip()

    def find_mismatch(self) -> str:
        """Return why the StatefulSet is not the one of the spec; empty if it is.

        Its name and selector do not tell: HashiCorp's chart has the same.
        """
        template = self._json("get", "statefulset", self.spec.name)["spec"]["template"]["metadata"]
        if "sightline/configuration" not in template.get("annotations", {}):
            return "it is not from Sightline's chart"
        env = template["labels"].get("tags.datadoghq.com/env")
        return "" if env == self.spec.env else f"its `env` is `{env}`, and the spec has `{self.spec.env}`"

    def read_status(self) -> ClusterStatus | None:
        """Return the status; None if the StatefulSet controller has not processed the last change yet.

        Raises:
            SightlineError: kubectl is not installed, or failed.
        """
        owner = self._json("get", "statefulset", self.spec.name)
        status = owner.get("status", {})
        if status.get("observedGeneration") != owner["metadata"]["generation"] or not status.get("updateRevision"):
            return None
        names = Naming(self.spec)
        labels = ",".join(f"{key}={value}" for key, value in names.labels.items())
        items = self._json("get", "pods", f"--selector={labels}")["items"]
        pods = [_parse_pod(item, names.active_label) for item in items if _belongs_to(item, owner)]
        return ClusterStatus(status["updateRevision"], owner["spec"]["replicas"], tuple(pods))

    def delete(self, pod: str) -> None:
        """Delete a pod gracefully, without waiting for its end.

        Raises:
            SightlineError: kubectl failed.
        """
        self._run("delete", "pod", pod, "--wait=false")

    def _json(self, *arguments: str) -> dict[str, Any]:
        document: dict[str, Any] = json.loads(self._run(*arguments, "--output=json"))
        return document

    def _run(self, *arguments: str) -> str:
        command = [*self.program, f"--namespace={self.spec.namespace}", *arguments]
        # A credential plugin may need the terminal.
        return check_output(*command, stdin=None, timeout_s=_TIMEOUT_S)


def _belongs_to(pod: dict[str, Any], owner: dict[str, Any]) -> bool:
    """Return whether a StatefulSet would replace a pod that has its labels. A copy for debugging has them, too."""
    controllers = {entry["uid"] for entry in pod["metadata"].get("ownerReferences", []) if entry.get("controller")}
    named = re.fullmatch(rf"{re.escape(owner['metadata']['name'])}-[0-9]+", pod["metadata"]["name"])
    return named is not None and controllers <= {owner["metadata"]["uid"]}


def _parse_pod(manifest: dict[str, Any], active: str) -> Pod:
    metadata = manifest["metadata"]
    labels = metadata.get("labels", {})
    conditions = {
        condition["type"]: condition["status"] for condition in manifest.get("status", {}).get("conditions", [])
    }
    return Pod(
        metadata["name"],
        labels.get("controller-revision-hash", ""),
        ready=conditions.get("Ready") == "True",
        active=labels.get(active) == "true",
        leaving="deletionTimestamp" in metadata,
    )
