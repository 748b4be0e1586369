"""One etcd member: the memory of a kube-apiserver."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.support.servers import ports
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server
from tests.support.servers.program import need
from tests.support.waiting import DEADLINE_S


@contextmanager
def etcd(folder: Path, within: float = DEADLINE_S) -> Iterator[str]:
    """Serve an empty etcd; gives its URL. Nothing is flushed to the disk: a test survives no power cut."""
    client, peer = (f"http://127.0.0.1:{port}" for port in ports.free(2))
    command = [need("etcd"), "--name=one", f"--data-dir={folder / 'data'}", "--unsafe-no-fsync", "--log-level=warn"]
    command += [f"--listen-client-urls={client}", f"--advertise-client-urls={client}"]
    command += [f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=one={peer}"]
    server = Server("etcd", command, folder)
    try:
        server.start()
        server.until(lambda: ask("GET", f"{client}/health", timeout=2).json["health"] == "true", within)
        yield client
    finally:
        server.close()
