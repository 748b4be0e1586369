"""Images reach the nodes as archives, as the cluster has no registry."""

import hashlib
import json
import tarfile
from pathlib import Path

from tests.support.servers.kubernetes import facts
from tests.support.servers.kubernetes.programs import run

_PAUSE = """
#include <signal.h>
#include <unistd.h>
static void end(int number) { _exit(0); }
int main(void) {
    signal(SIGTERM, end);
    signal(SIGCHLD, SIG_IGN); /* The kernel then reaps the orphans of a pod that shares its processes. */
    for (;;) pause();
}
"""


def build_pause(folder: Path) -> Path:
    """Build the image of a pod's first process; return its archive."""
    folder.mkdir()
    run("gcc", "-static", "-Os", "-s", "-x", "c", "-o", folder / "pause", "-", stdin=_PAUSE)
    (folder / "pause").chmod(0o755)
    _pack(folder / "layer.tar", "pause")
    digest = hashlib.sha256((folder / "layer.tar").read_bytes()).hexdigest()
    config = {
        "os": "linux",
        "architecture": {"x86_64": "amd64", "aarch64": "arm64"}[run("uname", "-m").strip()],
        "config": {"Entrypoint": ["/pause"], "User": "65535:65535"},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]},
    }
    (folder / "config.json").write_text(json.dumps(config))
    manifest = {"Config": "config.json", "RepoTags": [facts.PAUSE_IMAGE], "Layers": ["layer.tar"]}
    (folder / "manifest.json").write_text(json.dumps([manifest]))
    return _pack(folder / "pause.tar", "manifest.json", "config.json", "layer.tar")


def load(node: Path, archive: Path) -> dict[str, str]:
    """Import an archive (OCI, or of `docker save`) into the node with this folder; return the digest of each name.

    Each image is also named by its digest, as if it had been pulled by it.
    """

    def ctr(*arguments: str | Path) -> str:
        # Relative, as the path of a socket may have only 107 characters.
        options = ["--address=./containerd.sock", "--namespace=k8s.io"]
        return run("ctr", *options, "images", *arguments, cwd=node / "run" / "containerd")

    lines = ctr("import", archive.resolve()).splitlines()
    # unpacking NAME (DIGEST)...done
    digests = {line.split()[1]: line.split("(")[1].split(")")[0] for line in lines if line.startswith("unpacking ")}
    for name, digest in digests.items():
        ctr("tag", "--force", name, f"{name.rpartition(':')[0]}@{digest}")
    return digests


def _pack(archive: Path, *names: str) -> Path:
    with tarfile.open(archive, "w") as tar:
        for name in names:
            tar.add(archive.with_name(name), name)
    return archive
