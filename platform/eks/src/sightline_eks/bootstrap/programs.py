"""Runs kubectl and helm with the permissions of the user. Objects and values go through standard input."""

from __future__ import annotations

import json
import shutil
import subprocess
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.outputs import shell

if TYPE_CHECKING:
    from sightline_eks.model.component import Json

ARGOCD_MANAGER = "argocd-controller"
"""Argo CD's field manager. What is applied under this name, Argo CD later owns alone, and can remove."""
OWN_MANAGER = "sightline-bootstrap"
"""The manager of what is not in Git."""
LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
_TIMEOUT_S = 180


def require(*programs: str) -> None:
    """Check that programs are installed.

    Raises:
        SightlineError: One is not.
    """
    if missing := [name for name in programs if shutil.which(name) is None]:
        raise SightlineError(f"{' and '.join(missing)} not found", help="install it, or add its folder to PATH")


def run(*command: str, stdin: str = "", timeout_s: float = _TIMEOUT_S, fix: str = "") -> str:
    """Return the output of a program.

    Raises:
        SightlineError: It failed. The error has its messages but not its output, which may be a Secret.
    """
    where = shell.command(*command)
    try:
        done = subprocess.run(  # noqa: S603 - kubectl, helm or git, without a shell
            command,
            input=stdin,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            check=False,
            timeout=timeout_s,
        )
    except subprocess.TimeoutExpired as error:
        raise SightlineError(f"{command[0]} does not answer", where=where, help=fix) from error
    except OSError as error:
        raise SightlineError(f"cannot start {command[0]}", where=where, why=str(error.strerror)) from error
    if done.returncode:
        raise SightlineError(f"{command[0]} failed", where=where, why=done.stderr.strip(), help=fix)
    return done.stdout


def build_apply(manager: str) -> tuple[str, ...]:
    """Return kubectl's arguments for a server-side apply of its standard input."""
    return ("apply", "--server-side", "--force-conflicts", f"--field-manager={manager}", "--filename=-")


@dataclass(frozen=True, slots=True)
class Cluster:
    """The cluster of a kubectl context. Its methods raise `SightlineError` if kubectl fails."""

    context: str

    def run(self, *arguments: str, stdin: str = "", timeout_s: float = _TIMEOUT_S, fix: str = "") -> str:
        """Return the output of kubectl."""
        return run("kubectl", f"--context={self.context}", *arguments, stdin=stdin, timeout_s=timeout_s, fix=fix)

    def get(self, kind: str, namespace: str, name: str) -> Json | None:
        """Return an object, or None if it does not exist."""
        text = self.run("get", kind, name, f"--namespace={namespace}", "--ignore-not-found", "--output=json")
        found: Json | None = json.loads(text) if text.strip() else None
        return found

    def apply(self, text: str, manager: str, *options: str) -> list[str]:
        """Apply objects on the server's side, and return their names as `KIND.GROUP/NAME`."""
        return self.run(*build_apply(manager), "--output=name", *options, stdin=text).split()

    def keep_fields(self, kind: str, namespace: str, name: str) -> None:
        """Make `apply` keep the fields that a plain `kubectl apply` gave an object.

        kubectl deletes them if the object has the annotation `LAST_APPLIED`, and its dry run does not show that.
        """
        self.run("annotate", kind, name, f"--namespace={namespace}", f"{LAST_APPLIED}-")
