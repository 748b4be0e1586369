"""An OCI registry in memory (crane). It has no referrers API, so clients use the fallback tag."""

import gzip
import hashlib
import io
import json
import secrets
import tarfile
import urllib.request
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.support.servers import ports
from tests.support.servers.process import Server
from tests.support.servers.program import need
from tests.support.waiting import DEADLINE_S

_OCI = "application/vnd.oci.image"


@dataclass(frozen=True)
class Registry:
    """A running registry; `host` has its port."""

    host: str
    server: Server

    def push(
        self,
        repository: str,
        tag: str = "latest",
        files: Mapping[str, bytes] | None = None,
        architecture: str = "amd64",
    ) -> str:
        """Push an image of one layer, and return `HOST/REPOSITORY@DIGEST`. Without `files`, its content is random."""
        layer = io.BytesIO()
        with tarfile.open(fileobj=layer, mode="w") as archive:
            for name, content in (files or {"id": secrets.token_bytes(8)}).items():
                member = tarfile.TarInfo(name)
                member.size = len(content)
                archive.addfile(member, io.BytesIO(content))
        root = {"type": "layers", "diff_ids": [_hash(layer.getvalue())]}
        config = json.dumps({"architecture": architecture, "os": "linux", "config": {}, "rootfs": root}).encode()
        manifest = {
            "schemaVersion": 2,
            "mediaType": f"{_OCI}.manifest.v1+json",
            "config": self._upload(repository, config, f"{_OCI}.config.v1+json"),
            "layers": [self._upload(repository, gzip.compress(layer.getvalue(), mtime=0), f"{_OCI}.layer.v1.tar+gzip")],
        }
        content = json.dumps(manifest).encode()
        self.ask("PUT", f"{repository}/manifests/{tag}", content, f"{_OCI}.manifest.v1+json")
        return f"{self.host}/{repository}@{_hash(content)}"

    def ask(self, method: str, path: str, body: bytes | None = None, kind: str = "application/octet-stream") -> bytes:
        """Send a request below `/v2/`, which must succeed, and return the body."""
        request = urllib.request.Request(f"http://{self.host}/v2/{path}", body, {"Content-Type": kind}, method=method)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=DEADLINE_S) as answer:
            return answer.read()

    def _upload(self, repository: str, content: bytes, kind: str) -> dict[str, Any]:
        self.ask("POST", f"{repository}/blobs/uploads/?digest={_hash(content)}", content)
        return {"mediaType": kind, "digest": _hash(content), "size": len(content)}


def _hash(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


@contextmanager
def registry(folder: Path) -> Iterator[Registry]:
    """Serve an empty registry."""
    host = f"127.0.0.1:{ports.free(1)[0]}"
    made = Registry(host, Server("registry", [need("crane"), "registry", "serve", f"--address={host}"], folder))
    try:
        made.server.start()
        made.server.until(lambda: made.ask("GET", "") is not None)
        yield made
    finally:
        made.server.close()
