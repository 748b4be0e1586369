"""A person at a shell: tests type the commands of a guide."""

import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

from tests.support.servers.process import Server

if TYPE_CHECKING:
    from tests.support.servers.kubernetes.cluster import Cluster


@dataclass(frozen=True)
class User:
    """The cluster's user in her working directory; `exported` are the variables that she has set."""

    cluster: Cluster
    folder: Path
    exported: dict[str, str] = field(default_factory=dict)

    def attempt(self, script: str, within: float = 360) -> subprocess.CompletedProcess[str]:
        """Run lines of bash until one fails."""
        variables = [f"{name}={value}" for name, value in self.exported.items()]
        command = self.cluster.enter(*variables, "bash", "-euo", "pipefail", "-c", script)
        return subprocess.run(
            command, cwd=self.folder, input="", capture_output=True, text=True, check=False, timeout=within
        )

    def run(self, script: str) -> str:
        """Run lines of bash, and return their output.

        Raises:
            AssertionError: One failed.
        """
        done = self.attempt(script)
        assert done.returncode == 0, f"{script}\nended with {done.returncode}:\n{done.stdout}{done.stderr}"
        return done.stdout

    def read(self, script: str) -> Any:
        """Run lines of bash, and return their output as JSON."""
        return json.loads(self.run(script))

    @contextmanager
    def forward(self, namespace: str, target: str, port: int, *options: str) -> Iterator[None]:
        """Keep `kubectl port-forward` running."""
        command = self.cluster.enter("kubectl", "-n", namespace, "port-forward", target, str(port), *options)
        server = Server("port-forward", ["/usr/bin/env", *command], self.folder)
        server.log.unlink(missing_ok=True)
        try:
            server.start()
            server.until(lambda: "Forwarding from" in server.tail())
            yield
        finally:
            server.close()

    def describe(self, namespace: str) -> str:
        """Return the pods, the warnings and the end of each log in a namespace, to explain a failure."""
        script = f"""
            kubectl -n {namespace} get pods --output wide
            kubectl -n {namespace} events --types Warning
            for pod in $(kubectl -n {namespace} get pods --output name); do
                kubectl -n {namespace} logs "$pod" --all-containers --prefix --tail 15 --ignore-errors || true
            done
        """
        done = self.attempt(script)
        return done.stdout + done.stderr
