"""Runs kubectl with the permissions of the user. Objects go through standard input."""

import json
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.programs import check_output

if TYPE_CHECKING:
    from sightline_eks.model.component import Json

ARGOCD_MANAGER = "argocd-controller"
"""Argo CD's field manager. What is applied under this name, Argo CD later owns alone, and can remove."""
OWN_MANAGER = "sightline-bootstrap"
"""The manager of what is not in Git."""
LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
_TIMEOUT_S = 180


def build_apply(manager: str) -> tuple[str, ...]:
    """Return kubectl's arguments for a server-side apply of its standard input."""
    return ("apply", "--server-side", "--force-conflicts", f"--field-manager={manager}", "--filename=-")


@dataclass(frozen=True, slots=True)
class Cluster:
    """The cluster of a kubectl context. Its methods raise `SightlineError` if kubectl fails."""

    context: str

    def run(self, *arguments: str, stdin: str = "", timeout_s: float = _TIMEOUT_S, fix: str = "") -> str:
        """Return the output of kubectl."""
        return check_output(
            "kubectl", f"--context={self.context}", *arguments, stdin=stdin, timeout_s=timeout_s, fix=fix
        )

    def get(self, kind: str, namespace: str, name: str) -> Json | None:
        """Return an object, or None if it does not exist."""
        text = self.run("get", kind, name, f"--namespace={namespace}", "--ignore-not-found", "--output=json")
        manifest: Json | None = json.loads(text) if text.strip() else None
        return manifest

    def apply(self, text: str, manager: str, *options: str) -> list[str]:
        """Apply objects on the server's side, and return their names as `KIND.GROUP/NAME`."""
        return self.run(*build_apply(manager), "--output=name", *options, stdin=text).split()

    def keep_fields(self, kind: str, namespace: str, name: str) -> None:
        """Make `apply` keep the fields that a plain `kubectl apply` gave an object.

        kubectl deletes them if the object has the annotation `LAST_APPLIED`, and its dry run does not show that.
        """
        self.run("annotate", kind, name, f"--namespace={namespace}", f"{LAST_APPLIED}-")
