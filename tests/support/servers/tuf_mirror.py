"""A TUF repository over HTTP, which is the only way to give Kyverno the trusted root of a private Sigstore."""

import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from tests.support.servers import ports
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server


@dataclass(frozen=True)
class TufMirror:
    """A running mirror; `root` is the file that a client starts from."""

    url: str
    root: Path


@contextmanager
def tuf_mirror(folder: Path, targets: Mapping[str, bytes]) -> Iterator[TufMirror]:
    """Serve the targets, signed by a new key."""
    _write_repository(folder / "repository", targets)
    (port,) = ports.free(1)
    command = [sys.executable, "-m", "http.server", "--bind=127.0.0.1", "--directory=repository", str(port)]
    server = Server("tuf", command, folder)
    try:
        server.start()
        server.until(lambda: ask("GET", f"http://127.0.0.1:{port}/root.json").ok)
        yield TufMirror(f"http://127.0.0.1:{port}", folder / "repository" / "root.json")
    finally:
        server.close()


def _write_repository(folder: Path, targets: Mapping[str, bytes]) -> None:
    from securesystemslib.signer import CryptoSigner  # type: ignore[attr-defined]  # no __all__
    from tuf.api.metadata import (  # type: ignore[attr-defined]  # no __all__
        Metadata,
        Root,
        Snapshot,
        TargetFile,
        Targets,
        Timestamp,
    )

    (folder / "targets").mkdir(parents=True)
    signer, expires = CryptoSigner.generate_ecdsa(), datetime.now(UTC).replace(microsecond=0) + timedelta(days=7)
    root, listed = Root(expires=expires, consistent_snapshot=False), Targets(expires=expires)
    for name, content in targets.items():
        (folder / "targets" / name).write_bytes(content)
        listed.targets[name] = TargetFile.from_data(name, content, ["sha256", "sha512"])
    roles: tuple[Any, ...] = (root, listed, Snapshot(expires=expires), Timestamp(expires=expires))
    for role in roles:
        root.add_key(signer.public_key, role.type)
    for role in roles:
        metadata = Metadata(role)
        metadata.sign(signer)
        metadata.to_file(str(folder / f"{role.type}.json"))
    (folder / "1.root.json").write_bytes((folder / "root.json").read_bytes())
