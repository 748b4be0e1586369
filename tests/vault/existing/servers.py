"""A Vault that Sightline did not deploy, load balancers for it, and the commands of its owner."""

import http.client
import itertools
import json
import select
import socket
import socketserver
import ssl
import subprocess
import threading
from contextlib import closing, contextmanager, suppress
from http.server import BaseHTTPRequestHandler

from sightline_core.cli import run
from sightline_signing.key_files import generate
from sightline_vault.testing import KmsSeal
from tests.support import fast_yaml as yaml
from tests.support.servers.fixtures import require
from tests.support.servers.program import need
from tests.support.servers.vault_cluster import plain, servers
from tests.support.waiting import DEADLINE_S


@contextmanager
def shamir_cluster(folder, count=1, **configuration):
    """Yield unsealed servers, led by the first, which also gets `configuration`. `recovery_keys` has the unseal key."""
    require("vault")

    def render(site, peers, seal):
        content = json.loads(plain(site, peers, seal))
        del content["seal"]
        return json.dumps(content | (configuration if site.name == "vault-0" else {}))

    with servers(folder, KmsSeal("", ""), count=count, render=render) as cluster:
        cluster.start()
        shares = {"secret_shares": 1, "secret_threshold": 1}
        created = cluster.nodes[0].ask("PUT", "sys/init", shares, timeout=60).expect()
        cluster.root, cluster.recovery_keys = created["root_token"], created["keys"]
        for node in cluster.nodes:
            unseal(node, created["keys"][0])
            cluster.leader()
        yield cluster


def unseal(node, key):
    def is_unsealed():
        node.ask("PUT", "sys/unseal", {"key": key}, timeout=60)
        return not node.health()["sealed"]

    node.server.until(is_unsealed, 90, "unseal")


class Owner:
    """Runs `vault` and `sightline vault` as root, in a folder with a signing key."""

    def __init__(self, cluster, folder, capsys, monkeypatch):
        self.cluster, self.folder, self.capsys = cluster, folder, capsys
        self.spec = folder / "vault.yaml"
        for name, value in environment(cluster).items():
            monkeypatch.setenv(name, value)
        monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
        monkeypatch.chdir(folder)
        generate(folder / "key.pem")

    def run(self, *arguments):
        """Return the exit code and the data; `output` has all that was printed."""
        code = run(["vault", *map(str, arguments), "--json"])
        out, err = self.capsys.readouterr()
        self.output = out + err
        return code, json.loads(out)["data"] if out else None

    def succeed(self, *arguments):
        code, data = self.run(*arguments)
        assert code == 0, self.output
        return data

    def changes(self, command, *options):
        _, data = self.run(command, self.spec, *options)
        assert data, self.output
        return {change["key"]: change["action"] for change in data["changes"]}

    def ask(self, method, path, body=None):
        return self.cluster.ask(method, path, body, timeout=DEADLINE_S).expect()

    def token_file(self, paths):
        """Return a file with a token that has these capabilities, by the policy `limited`."""
        policy = {"path": {path: {"capabilities": capabilities} for path, capabilities in paths.items()}}
        self.ask("PUT", "sys/policies/acl/limited", {"policy": json.dumps(policy)})
        token = self.ask("POST", "auth/token/create", {"policies": ["limited"]})["auth"]["client_token"]
        (self.folder / "token").write_text(token)
        return "--token-file=token"

    @contextmanager
    def edit(self):
        spec = yaml.safe_load(self.spec.read_text())
        yield spec
        self.spec.write_text(yaml.safe_dump(spec))

    def take(self, *options):
        return self.succeed("snapshot", "take", self.spec, "--out=.", "--key=key.pem", *options)["stored"][0]

    def restore(self, snapshot, *options, into=None):
        name = (into or self.cluster).leader().health()["cluster_name"]
        return self.succeed(
            "snapshot", "restore", self.spec, snapshot, "--public-key=key.pem.pub", "--confirm", name, *options
        )


def environment(cluster):
    site = cluster.nodes[0].site
    return {"VAULT_ADDR": site.api, "VAULT_CACERT": str(site.ca), "VAULT_TOKEN": cluster.root}


def run_script(cluster, script):
    """Run a shell script in which `$VAULT` is the program."""
    folder = cluster.nodes[0].site.folder
    variables = {**environment(cluster), "VAULT": str(need("vault")), "HOME": str(folder), "PATH": "/usr/bin:/bin"}
    result = subprocess.run(
        ["sh", "-e", script], env=variables, cwd=folder, capture_output=True, text=True, check=False
    )
    assert result.returncode == 0, result.stderr


class _ByConnection(socketserver.BaseRequestHandler):
    def handle(self):
        site = next(self.server.sites)
        with suppress(OSError), socket.create_connection((site.host, site.api_port)) as backend:
            peers = {self.request: backend, backend: self.request}
            while data := (ready := select.select(peers, [], [])[0][0]).recv(65536):
                peers[ready].sendall(data)


class _ByRequest(BaseHTTPRequestHandler):
    def do_GET(self):
        site = next(self.server.sites)
        context = ssl.create_default_context(cafile=site.ca)
        headers = {name: value for name, value in self.headers.items() if name.startswith("X-")}
        with closing(http.client.HTTPSConnection(site.host, site.api_port, context=context)) as backend:
            backend.request(self.command, self.path, self._read_body(), headers)
            response = backend.getresponse()
            self.send_response_only(response.status)
            self.end_headers()
            self.wfile.write(response.read())

    def do_POST(self):
        self.do_GET()

    def _read_body(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        while self.headers.get("Transfer-Encoding") and (size := int(self.rfile.readline(), 16)):
            body += self.rfile.read(size + 2)[:-2]
        return body


@contextmanager
def balancer(nodes, *, by_request=False, port=0):
    """Yield the address of a round-robin load balancer, which passes TLS through or chooses for each request."""
    with socketserver.ThreadingTCPServer(("127.0.0.1", port), _ByRequest if by_request else _ByConnection) as server:
        server.daemon_threads, server.sites = True, itertools.cycle([node.site for node in nodes])
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"{'http' if by_request else 'https'}://127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()
