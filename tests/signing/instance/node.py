"""Stands in for a node: runs the pods of a real API server as processes, with their arguments, variables and volumes.

It changes only addresses and the roots of paths. The programs are those of .tools/bin, not those of the images.
"""

import base64
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.support.servers import ports, program
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server

_HOST = "127.0.0.1"
_PROGRAMS = {"fulcio": "fulcio", "tsa": "timestamp-server", "rekor": "rekor", "ctlog": "tesseract"}
_ADDRESSES = {
    "fulcio": "--host={host} --port={0} --grpc-host={host} --grpc-port={1} --metrics-port={2} "
    "--legacy-unix-domain-socket=@fulcio-{0}",
    "tsa": "--host={host} --port={0}",
    "rekor": "--http-address={host} --http-port={0} --grpc-address={host} --grpc-port={1} --http-metrics-port={2}",
    "ctlog": "--http_endpoint={host}:{0}",
}


class Node:
    """`environment` stands in for Pod Identity and the network. `urls` has the address of each running Deployment."""

    def __init__(self, folder, environment, stack):
        self.folder, self.environment, self.stack = folder, environment, stack
        self.urls, self.servers = {}, {}

    def shell(self, script, **variables):
        """Run commands as the operator, and return their output. They must succeed."""
        done = self.attempt(script, **variables)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def attempt(self, script, **variables):
        """Run commands as the operator."""
        path = os.pathsep.join(
            [str(Path(sys.executable).parent), str(program.CHECKOUT / ".tools/bin"), os.environ["PATH"]]
        )
        environment = self.environment | {"PATH": path, "HOME": str(self.folder)} | variables
        line = ["bash", "-euo", "pipefail", "-c", script]
        return subprocess.run(
            line, cwd=self.folder, env=environment, capture_output=True, text=True, timeout=600, check=False
        )

    def volume(self, claim):
        """Return the folder of a claim."""
        return self.folder / "volumes" / claim

    def start(self, name):
        """Start a pod of a Deployment, and wait for its health check."""
        kind, free = name.partition("-")[0], ports.free(3)
        container, move = self._mount(self._get("deployment", name)["spec"]["template"]["spec"])
        # Rekor's image has no entry point. Of two equal flags, the last one counts.
        arguments = [move(each) for each in container["args"] if each != "rekor-server"]
        arguments = [
            re.sub(r"http://([\w-]+)\.sigstore\.svc", lambda found: self.urls[found[1]], each) for each in arguments
        ]
        line = [program.need(_PROGRAMS[kind]), *arguments, *_ADDRESSES[kind].format(*free, host=_HOST).split()]
        variables = {each["name"]: each.get("value", "") for each in container.get("env") or ()}
        server = self.servers[name] = Server(name, line, self.folder / "logs", self.environment | variables)
        self.stack.callback(server.close)
        server.start()
        self.urls[name] = f"http://{_HOST}:{free[0]}"
        path = container["readinessProbe"]["httpGet"]["path"] if "readinessProbe" in container else "/ping"
        server.until(lambda: ask("GET", self.urls[name] + path, timeout=5).ok, 120)

    def run(self, job):
        """Run the pod of a Job to its end."""
        container, move = self._mount(self._get("job", job)["spec"]["template"]["spec"])
        variables = {each["name"]: move(each["value"]) for each in container["env"]}
        assert container["command"][:2] == ["bash", "-c"]
        return self.attempt(container["command"][2], **variables)

    def _get(self, kind, name):
        return json.loads(self.shell(f"kubectl -n sigstore get {kind} {name} -o json"))

    def _mount(self, pod):
        """Fill the volumes; return the container, and a function that moves the paths in a text to them."""
        (container,) = pod["containers"]
        volumes = {each["name"]: self._fill(each) for each in pod["volumes"]}
        mounts = {each["mountPath"]: str(volumes[each["name"]]) for each in container["volumeMounts"]}
        pattern = re.compile(rf"(?:^|(?<==))({'|'.join(mounts)})")
        return container, lambda text: pattern.sub(lambda found: mounts[found[1]], text)

    def _fill(self, volume):
        if claim := volume.get("persistentVolumeClaim"):
            folder = self.volume(self._get("pvc", claim["claimName"])["metadata"]["name"])
            folder.mkdir(parents=True, exist_ok=True)
            return folder
        folder, data = Path(tempfile.mkdtemp(dir=self.folder)), {}
        if source := volume.get("configMap"):
            data = {key: text.encode() for key, text in self._get("configmap", source["name"])["data"].items()}
        elif source := volume.get("secret"):
            data = {
                key: base64.b64decode(text) for key, text in self._get("secret", source["secretName"])["data"].items()
            }
        paths = {item["key"]: item["path"] for item in (source or {}).get("items", ())}
        for key, path in (paths or {each: each for each in data}).items():
            (folder / path).write_bytes(data[key])
        return folder
