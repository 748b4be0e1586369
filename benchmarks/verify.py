"""How long `sightline verify` takes against `cosign verify`, with a private Sigstore and a registry on loopback.

Usage: verify.py [IMAGES]. Times are the least CPU time of three runs of the whole program. Needs `make tools`.
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

MAXRSS_PER_MB = 1024 * 1024 if sys.platform == "darwin" else 1024
ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT))

IDENTITY = "ci@example.test"
MEGABYTES = 512
_INSIDE = "--inside-namespace"


def main(count: int) -> None:
    from tests.signing.policies import write_policy
    from tests.support.servers import program, registry, sigstore

    if reason := program.missing("crane", *sigstore.PROGRAMS):
        print(f"skipped: {reason}")
        return
    with (
        tempfile.TemporaryDirectory() as name,
        sigstore.sigstore(Path(name) / "sigstore") as instance,
        registry.registry(Path(name)) as store,
    ):
        folder = Path(name)
        images, file = [store.push("app") for _ in range(count)], folder / "large.bin"
        with file.open("wb") as large:
            large.truncate(MEGABYTES * 1024**2)
        keyless = instance.keyless(instance.issuer.token(IDENTITY))
        instance.cosign("sign", *keyless, "-a", f"repository={store.host}/app", *images)
        instance.cosign("sign-blob", *keyless, "--bundle", f"{file}.sigstore.json", file)
        signers = {"ci": {"keyless": {"issuer": instance.issuer.url, "identity": IDENTITY}}}
        rules = [{"name": "all", "images": ["**"], "files": ["*"], "signers": ["ci"]}]
        write_policy(folder, sigstore=str(instance.trust_file), signers=signers, rules=rules)
        ours, cosign = [str(Path(sys.executable).with_name("sightline")), "verify"], program.need("cosign")
        trust = [f"--trusted-root={instance.trusted_root}", f"--certificate-identity={IDENTITY}"]
        trust.append(f"--certificate-oidc-issuer={instance.issuer.url}")
        cases = {
            "1 image": ([*ours, "image", images[0]], [cosign, "verify", *trust, images[0]]),
            f"{count} images": ([*ours, "image", *images], [cosign, "verify", *trust, *images]),
            f"a file of {MEGABYTES} MiB": (
                [*ours, "blob", str(file)],
                [cosign, "verify-blob", *trust, f"--bundle={file}.sigstore.json", str(file)],
            ),
        }
        print(f"{'':20}{'sightline':>18}{'cosign':>18}{'ratio':>8}")
        for label, commands in cases.items():
            results = [min(measure(command, folder) for _ in range(3)) for command in commands]
            cells = "".join(f"{seconds:8.2f} s{peak:5.0f} MB" for seconds, peak in results)
            print(f"{label:20}{cells}{results[0][0] / results[1][0]:8.1f}")


def measure(command: list[str], folder: Path) -> tuple[float, float]:
    """Return the CPU seconds and the peak of memory in MB of a command, which must succeed."""
    quiet = subprocess.DEVNULL
    with subprocess.Popen(command, cwd=folder, env={"HOME": str(folder)}, stdout=quiet, stderr=quiet) as process:
        _, status, usage = os.wait4(process.pid, 0)
    assert status == 0, command
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / MAXRSS_PER_MB


if __name__ == "__main__":
    if sys.argv[1:2] == [_INSIDE]:
        main(int(sys.argv[2]) if sys.argv[2:] else 30)
    else:
        # Fulcio and the timestamp authority listen on all interfaces.
        sys.exit(subprocess.call([ROOT / ".make/offline", sys.executable, __file__, _INSIDE, *sys.argv[1:]]))
