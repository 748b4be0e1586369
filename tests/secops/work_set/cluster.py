"""A real control plane, the commands that people type at it, and the audit entries that each command leaves."""

import json
import secrets
import shlex
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from random import Random
from typing import Any

from tests.secops.vault_set.company import PEOPLE
from tests.secops.work_set.nodes import NODES, SCHEDULER, serve_kubelet, tend_pods
from tests.support.servers.json_requests import ask
from tests.support.servers.kube_apiserver import KubeApiServer, kube_apiserver
from tests.support.servers.process import Server
from tests.support.servers.program import need
from tests.support.waiting import DEADLINE_S

HERE = Path(__file__).parent
MANAGER = "system:kube-controller-manager"
_QUIET_AFTER_READ_S = 0.08
_QUIET_AFTER_WRITE_S = 0.6
_COMMAND_S = 90


@dataclass(frozen=True)
class Step:
    """The entries of one command from `address`, with those of the controllers that finished it."""

    address: str
    entries: list[dict[str, Any]]


class Cluster:
    """`steps` has what was logged since the last `take`."""

    def __init__(self, api: KubeApiServer, tokens: dict[str, str]) -> None:
        self.api = api
        self.tokens = tokens
        self.random = Random(1)
        self.steps: list[Step] = []
        self._position = 0

    def log_in(self, name: str, address: str = "", token: str = "") -> Shell:
        """Return the shell of a person, by default at the office, or of the service account `NAMESPACE:NAME`."""
        if not token and name not in self.tokens:
            namespace, _, account = name.partition(":")
            self.tokens[name] = self.api.token_of(namespace, account, seconds=3600)
        return Shell(self, name, address or PEOPLE[name].office, token or self.tokens[name])

    def send(self, name: str, agent: str, method: str, path: str, body: object = None) -> None:
        kind = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self.tokens[name]}", "User-Agent": agent, "Content-Type": kind}
        ask(method, self.api.url + path, body, headers=headers, ca=self.api.ca, timeout=DEADLINE_S)

    def find_pod(self, namespace: str, app: str) -> str:
        pods = self.api.ask("GET", f"/api/v1/namespaces/{namespace}/pods?labelSelector=app={app}").json["items"]
        return str(pods[0]["metadata"]["name"])

    def collect(self, process: subprocess.Popen[bytes] | None = None, quiet: float = _QUIET_AFTER_READ_S) -> list[Any]:
        """Return the new entries, once the process has ended and the log is quiet."""
        entries: list[dict[str, Any]] = []
        started = active = time.monotonic()
        while time.monotonic() - active < quiet:
            assert time.monotonic() - started < _COMMAND_S, "the command or the controllers did not finish"
            time.sleep(0.03)
            new = self._read_log()
            entries += new
            writes = [entry for entry in new if entry["verb"] not in {"get", "list", "watch"}]
            if writes:
                quiet = max(quiet, _QUIET_AFTER_WRITE_S)
            if any(entry["objectRef"]["resource"] == "pods" for entry in writes):
                tend_pods(self)
            if new or (process and process.poll() is None):
                active = time.monotonic()
        return entries

    def take(self, quiet: float = 0) -> list[Step]:
        """Return the steps so far. What slow controllers send within `quiet` seconds is added to the last one."""
        self.steps[-1].entries.extend(self.collect(quiet=quiet))
        steps = self.steps
        self.steps = []
        return steps

    def _read_log(self) -> list[dict[str, Any]]:
        with (self.api.folder / "audit.log").open("rb") as log:
            log.seek(self._position)
            data = log.read()
        data = data[: data.rfind(b"\n") + 1]
        self._position += len(data)
        return [json.loads(line) for line in data.splitlines()]


@dataclass(frozen=True)
class Shell:
    """Somebody at an invented address. The requests really come from loopback."""

    cluster: Cluster
    name: str
    address: str
    token: str

    def run(self, *commands: str, stdin: str = "") -> str:
        """Run kubectl or helm, and return the last output. A command may fail only if it begins with `-`."""
        folder = self.cluster.api.folder
        environment = {"HOME": str(folder), "KUBECONFIG": str(self.cluster.api.kubeconfig(folder / "user", self.token))}
        (folder / "input").write_text(stdin)
        for command in commands:
            program, *arguments = shlex.split(command.removeprefix("-"))
            with (folder / "input").open() as source, (folder / "output").open("w") as output:
                words = [need(program), *arguments]
                process = subprocess.Popen(words, cwd=HERE, env=environment, stdin=source, stdout=output, stderr=output)
            try:
                self.cluster.steps.append(Step(self.address, self.cluster.collect(process)))
            finally:
                process.kill()
            assert process.wait() == 0 or command.startswith("-"), f"{command}: {(folder / 'output').read_text()}"
        return (folder / "output").read_text().strip()

    def apply(self, namespace: str, *objects: dict[str, Any]) -> None:
        self.run(f"kubectl -n {namespace} apply -f -", stdin="\n".join(map(json.dumps, objects)))

    def call(self, agent: str, method: str, *paths: str, body: object = None) -> None:
        """Send requests as a program with its own client does."""
        for path in paths:
            self.cluster.send(self.name, agent, method, path, body)
        self.cluster.steps.append(Step(self.address, self.cluster.collect()))


def describe(version: str, kind: str, name: str, **fields: object) -> dict[str, Any]:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **fields}


@contextmanager
def start_cluster(folder: Path) -> Iterator[Cluster]:
    """Give an empty cluster with three nodes, and stop it afterwards."""
    groups = {name: person.team for name, person in PEOPLE.items()} | {MANAGER: "control", SCHEDULER: "control"}
    groups |= {f"system:node:{node}": "system:nodes" for node in NODES}
    tokens = {name: secrets.token_hex(16) for name in groups}
    accounts = [f"{tokens[name]},{name},{name},{group}" for name, group in groups.items()]
    arguments = [f"--audit-policy-file={HERE / 'audit-policy.yaml'}", f"--audit-log-path={folder / 'audit.log'}"]
    arguments += ["--disable-admission-plugins=TaintNodesByCondition", "--kubelet-preferred-address-types=InternalIP"]
    with ExitStack() as stack:
        api = stack.enter_context(kube_apiserver(folder, arguments=arguments, accounts=accounts, within=180))
        port = stack.enter_context(serve_kubelet(folder / "kubelet"))
        status = {
            "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
            "daemonEndpoints": {"kubeletEndpoint": {"Port": port}},
            "conditions": [{"type": "Ready", "status": "True"}],
        }
        for node in NODES:
            api.ask("POST", "/api/v1/nodes", describe("v1", "Node", node, status=status)).expect()
        config = replace(api, token=tokens[MANAGER]).kubeconfig(folder / "manager")
        command = [need("kube-controller-manager"), f"--kubeconfig={config}", "--leader-elect=false", "--secure-port=0"]
        command += ["--use-service-account-credentials", f"--service-account-private-key-file={folder / 'tls/sa.key'}"]
        # The nodes send no heartbeats, so their controller would evict every pod.
        command += [f"--root-ca-file={api.ca}", "--controllers=*,-node-lifecycle-controller"]
        manager = Server("kube-controller-manager", command, folder)
        stack.callback(manager.close)
        manager.start()
        manager.until(lambda: api.ask("GET", "/api/v1/namespaces/default/serviceaccounts/default").ok, 120)
        yield Cluster(api, tokens | {"admin": api.token})
