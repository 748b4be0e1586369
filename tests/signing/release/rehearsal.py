"""Signs a built release as the workflow does, at a private Sigstore and a registry on loopback.

    .make/offline python -m tests.signing.release.rehearsal CHECKOUT PORT

A program of its own, because the build needs the package mirrors, and these servers must not have a network.
CHECKOUT has the release in `dist`, built for the registry 127.0.0.1:PORT/acme. The policy and its trust file are left
in `dist`, and the SLSA levels in `dist/levels.json`.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.support.paths import SIGHTLINE
from tests.support.servers.process import Server
from tests.support.servers.program import need
from tests.support.servers.registry import Registry
from tests.support.servers.sigstore import sigstore

REPOSITORY = "acme/sightline"


def rehearse(checkout, port, scratch):
    """Describe, sign and verify; then check the tags, and that cosign alone verifies the wheel."""
    out, host = checkout / "dist", f"127.0.0.1:{port}"
    manifest = json.loads((out / "release/sightline.release.json").read_text())
    version, commit, (wheel,) = manifest["release"], manifest["commit"], out.glob("release/*.whl")
    ref, policy = f"refs/tags/v{version}", out / "signing.yaml"
    workflow = f"{REPOSITORY}/.github/workflows/release.yml@{ref}"
    job = {"ACTIONS": "true", "SERVER_URL": "https://github.com", "REPOSITORY": REPOSITORY, "WORKFLOW_REF": workflow}
    job |= {"REF": ref, "SHA": commit, "RUN_ID": "3", "RUN_ATTEMPT": "1", "EVENT_NAME": "push"}
    environment = {f"GITHUB_{name}": value for name, value in job.items()} | {"RUNNER_ENVIRONMENT": "github-hosted"}
    environment |= {"PATH": os.environ["PATH"], "HOME": str(scratch), "AWS_EC2_METADATA_DISABLED": "true"}

    def run(*words):
        return subprocess.run(words, env=environment, stdout=subprocess.PIPE, text=True, check=True).stdout

    registry = Registry(host, Server("registry", [need("crane"), "registry", "serve", f"--address={host}"], scratch))
    run(sys.executable, checkout / ".make/release", "sbom")
    try:
        registry.server.start()
        registry.server.until(lambda: registry.ask("GET", "") is not None)
        with sigstore(scratch) as instance:
            shutil.copy(instance.trust_file, out)
            text = (checkout / "platform/signing/signing.yaml").read_text().replace("ghcr.io", host)
            policy.write_text(f"{text.replace('your.org', 'acme')}sigstore: trust.json\n")
            token = scratch / "token"
            token.write_text(instance.issuer.github_token(REPOSITORY, "release.yml", ref, sha=commit))
            signing = ("sign", "--policy", policy, "--token-file", token)
            sys.stdout.write(run(sys.executable, checkout / ".make/release", *signing))
            instance.cosign(
                *("verify-blob", wheel, "--bundle", f"{wheel}.sigstore.json", "--trusted-root", instance.trusted_root),
                *("--certificate-identity", f"https://github.com/{workflow}"),
                *("--certificate-oidc-issuer", "https://token.actions.githubusercontent.com"),
            )
        for image in manifest["images"]:
            repository, _, digest = image.partition("@")
            assert run("crane", "digest", f"{repository}:{version}").strip() == digest
        levels = {
            str(each): json.loads(run(SIGHTLINE, "slsa", "level", each, "--policy", policy, "--json"))["data"]
            for each in (wheel, *manifest["images"])
        }
        (out / "levels.json").write_text(json.dumps(levels, indent=2))
    finally:
        registry.server.close()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        rehearse(Path(sys.argv[1]).resolve(), sys.argv[2], Path(folder))
