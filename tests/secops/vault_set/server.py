"""A new Vault server with Raft storage and Shamir keys, and connections to it from chosen loopback addresses."""

import http.client
import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.support.servers import ports
from tests.support.servers.json_requests import Answer
from tests.support.servers.process import Server
from tests.support.servers.program import need

HOST = "127.0.0.1"


def to_loopback(address: str) -> str:
    """Return the loopback address that stands for an invented one: it has the same last three numbers."""
    return "127." + address.partition(".")[2]


class Vault:
    """The server. `root` is its first root token; two of the three `key_shares` unseal it."""

    def __init__(self, port: int, folder: Path) -> None:
        self.audit_log = folder / "audit.log"
        self.root = ""
        self.key_shares: list[str] = []
        self._port = port
        self._connections: dict[str, http.client.HTTPConnection] = {}

    def send(self, method: str, path: str, body: object = None, *, token: str = "", address: str = HOST) -> Answer:
        """Send a request from the loopback address that stands for `address`. `path` is without `/v1/`."""
        if address not in self._connections:
            source = (to_loopback(address), 0)
            self._connections[address] = http.client.HTTPConnection(HOST, self._port, 60, source)
        connection = self._connections[address]
        data = None if body is None else json.dumps(body).encode()
        try:
            connection.request(method, f"/v1/{path}", data, {"X-Vault-Token": token} if token else {})
            response = connection.getresponse()
            return Answer(response.status, response.read())
        except OSError:
            connection.close()
            raise

    def unseal(self) -> None:
        for share in self.key_shares[:2]:
            self.send("PUT", "sys/unseal", {"key": share}).expect()

    def close(self) -> None:
        for connection in self._connections.values():
            connection.close()


@contextmanager
def start_vault(folder: Path) -> Iterator[Vault]:
    """Give an unsealed, empty Vault, and stop it afterwards."""
    port, cluster_port = ports.free(2)
    (folder / "data").mkdir(parents=True)
    configuration = {
        "api_addr": f"http://{HOST}:{port}",
        "cluster_addr": f"https://{HOST}:{cluster_port}",
        "disable_mlock": True,
        "listener": {
            "tcp": {
                "address": f"{HOST}:{port}",
                "cluster_address": f"{HOST}:{cluster_port}",
                "tls_disable": True,
                "http_idle_timeout": "1h",
            }
        },
        "storage": {"raft": {"path": str(folder / "data"), "node_id": "vault-0", "performance_multiplier": "1"}},
    }
    (folder / "server.json").write_text(json.dumps(configuration))
    server = Server("vault", [need("vault"), "server", "-config=server.json"], folder)
    vault = Vault(port, folder)
    try:
        server.start()
        server.until(lambda: vault.send("GET", "sys/seal-status").ok)
        keys = vault.send("PUT", "sys/init", {"secret_shares": 3, "secret_threshold": 2}).expect()
        vault.root, vault.key_shares = keys["root_token"], keys["keys"]
        vault.unseal()
        server.until(lambda: vault.send("GET", "sys/health").status == http.HTTPStatus.OK, what="lead")
        yield vault
    finally:
        vault.close()
        server.close()
