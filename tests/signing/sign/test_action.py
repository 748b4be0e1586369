"""The GitHub action: its steps are run as a runner would, against a stand-in for GitHub's token endpoint."""

import json
import os
import re
import shutil
import subprocess
import sys
import zipfile
from base64 import b64decode
from pathlib import Path
from textwrap import dedent

import pytest

from sightline_signing.cosign.program import TESTED_VERSION
from tests.signing.sbom.indexes import push_index
from tests.signing.sign.tokens import GITHUB, github_endpoint
from tests.support import fast_yaml as yaml
from tests.support.servers.fixtures import require
from tests.support.servers.program import CHECKOUT, need

FOLDER = CHECKOUT / ".github/actions/sign"
ACTION = yaml.safe_load((FOLDER / "action.yml").read_text())
PYTHON, INSTALL, INSTALLER, SIGN = ACTION["runs"]["steps"]
JOB = {
    "ACTIONS": "true",
    "SERVER_URL": "https://github.com",
    "REPOSITORY": "acme/shop",
    "WORKFLOW_REF": "acme/shop/.github/workflows/release.yml@refs/heads/main",
    "REF": "refs/heads/main",
    "SHA": "c0ffee00" * 5,
    "RUN_ID": "3",
    "RUN_ATTEMPT": "1",
}


def run_step(step, inputs, **variables):
    """Run a step with its `env`, in the folder of the `user`."""
    values = {f"${{{{ inputs.{name} }}}}": inputs.get(name, each["default"]) for name, each in ACTION["inputs"].items()}
    values["${{ steps.python.outputs.python-path }}"] = sys.executable
    environment = os.environ | {name: values.get(value, "") for name, value in step["env"].items()}
    environment |= {"GITHUB_ACTION_PATH": str(FOLDER), "RUNNER_TEMP": os.environ["TMPDIR"], "RUNNER_OS": "Linux"}
    environment |= {"RUNNER_ARCH": "X64", "GITHUB_PATH": "github-path"} | variables
    command = [shutil.which("bash"), "--noprofile", "--norc", "-eo", "pipefail", "-c", step["run"]]
    return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=600, check=False)


def put_on_path(folder, **scripts):
    for name, script in scripts.items():
        (folder / name).write_text(f"#!/bin/sh\n{script}\n")
        (folder / name).chmod(0o755)
    return f"{folder}:{os.environ['PATH']}"


def test_all_is_pinned_and_no_input_is_part_of_a_script():
    """Each input reaches a variable, and cosign is the version that the tests run."""
    assert re.fullmatch(r"sigstore/cosign-installer@[0-9a-f]{40}", INSTALLER["uses"])
    assert re.fullmatch(r"actions/setup-python@[0-9a-f]{40}", PYTHON["uses"])
    assert PYTHON["with"] == {"python-version": "3.14", "update-environment": False}
    assert INSTALLER["with"] == {"cosign-release": TESTED_VERSION}
    assert f"cosign/v3 {TESTED_VERSION} " in (CHECKOUT / "tests/support/tools/cosign/go.mod").read_text()
    assert "${{" not in INSTALL["run"] + SIGN["run"]
    assert set(SIGN["env"].values()) == {f"${{{{ inputs.{name} }}}}" for name in ACTION["inputs"]}


@pytest.mark.parametrize(
    ("inputs", "said"),
    [
        ({}, "nothing to sign"),
        ({"files": "a.txt", "sbom": "yes"}, "true or false"),
        ({"files": "a.txt\nb*.txt"}, "no file matches"),
        ({"files": "$(touch evaluated)"}, "no file matches"),
    ],
)
def test_wrong_inputs_fail_the_job(user, tmp_path, inputs, said):
    """A job must not pass without having signed."""
    user.write("a.txt")
    done = run_step(SIGN, inputs, PATH=put_on_path(tmp_path, sightline="touch evaluated"))
    assert (done.returncode, said in done.stderr, Path("evaluated").exists()) == (2, True, False)


def test_inputs_stay_single_arguments(user, tmp_path):
    """With spaces, a leading dash or the syntax of a shell."""
    for name in ("-a b.txt", "c.txt", "c.txt.sigstore.json"):
        user.write(name)
    path = put_on_path(tmp_path, sightline="""printf '%s|' "$@" """)
    done = run_step(SIGN, {"files": "-a b*\n\n  c.*  \n", "signer": "x; `id`"}, PATH=path)
    assert done.stdout == "sign|blob|--signer=x; `id`|--|-a b.txt|c.txt|"


@pytest.mark.parametrize(
    ("given", "signed"),
    [
        ("GHCR.io/Acme/Shop:V1", "ghcr.io/acme/shop:V1"),
        ("localhost:5000/Shop", "localhost:5000/shop"),
        ("localhost:5000/Shop:RC@sha256:0", "localhost:5000/shop:RC"),
        ("ghcr.io/Acme/shop@sha256:0", "ghcr.io/acme/shop"),
    ],
)
@pytest.mark.usefixtures("user")
def test_the_repository_is_put_in_lower_case_and_the_tag_is_not(tmp_path, given, signed):
    digest = f"sha256:{'a' * 64}"
    done = run_step(SIGN, {"images": given}, PATH=put_on_path(tmp_path, sightline=f'echo {digest} "$@"'))
    assert done.stdout.split()[-1] == f"{signed}@{digest}"


@pytest.mark.real_servers
@pytest.mark.long
@pytest.mark.usefixtures("cosign")
@pytest.mark.parametrize(
    ("architectures", "platform", "described"),
    [
        (["arm64"], "", ["arm64"]),
        (["amd64", "arm64"], "", ["amd64", "arm64"]),
        (["amd64", "arm64"], "linux/arm64", ["arm64"]),
    ],
)
def test_the_guide_s_workflow_for_a_key_signs_an_index(user, registry, architectures, platform, described):
    """It has an SBOM of each platform, or of the named one."""
    require("syft")
    page = (CHECKOUT / "docs/signing/key.md").read_text()
    *_, policy, workflow = (dedent(block) for block in re.findall(r"(?s)```yaml\n(.*?) *```", page))
    step = yaml.safe_load(workflow)["jobs"]["image"]["steps"][-1]
    folder = f"action-{len(architectures)}-{len(described)}"
    image = push_index(registry, f"{folder}/shop", *architectures)
    user.write("signing.yaml", policy.replace("ghcr.io/acme", f"{registry.host}/{folder}"))
    user.create_key("release")
    secrets = {"SIGNING_KEY": Path("release.key").read_text(), "COSIGN_PASSWORD": os.environ["COSIGN_PASSWORD"]}
    assert step["env"].keys() == secrets.keys()
    user.export(**{f"GITHUB_{name}": value for name, value in JOB.items()}, RUNNER_ENVIRONMENT="github-hosted")
    user.export(PATH=f"{Path(sys.executable).parent}:{os.environ['PATH']}", SIGHTLINE_SYFT=need("syft"), **secrets)
    inputs = {name: str(value).lower() for name, value in step["with"].items()}
    inputs |= {"images": image.replace("/shop", "/Shop"), "platform": platform}
    done = run_step(SIGN, inputs)
    assert done.returncode == 0, done.stderr
    user.run("verify", "image", image)
    download = [need("cosign"), "download", "attestation", image]
    bundles = subprocess.run(download, capture_output=True, text=True, check=True).stdout.splitlines()
    statements = [json.loads(b64decode(json.loads(bundle)["dsseEnvelope"]["payload"])) for bundle in bundles]
    boms = [statement["predicate"] for statement in statements if "cyclonedx" in statement["predicateType"]]
    assert sorted(bom["components"][-1]["name"] for bom in boms) == [f"only-{name}" for name in described]


@pytest.mark.usefixtures("user")
def test_a_download_with_another_checksum_is_not_unpacked(tmp_path):
    """The installation stops there."""
    path = put_on_path(tmp_path, curl='while [ "$1" != --output ]; do shift; done; echo forged > "$2"')
    done = run_step(INSTALL, {"sbom": "true", "images": "a"}, PATH=path, SIGHTLINE_SYFT="", PYTHON="false")
    assert (done.returncode, "another checksum" in done.stderr) == (2, True)


@pytest.mark.real_servers
def test_actionlint_accepts_a_workflow_that_uses_it(user):
    """It reads the action: an unknown input is found."""
    require("actionlint")
    shutil.copytree(FOLDER, ".github/actions/sign")
    Path(".git").mkdir()
    Path(".github/workflows").mkdir()
    for inputs, code in ((ACTION["inputs"], 0), (["image"], 1)):
        steps = [{"uses": "./.github/actions/sign", "with": dict.fromkeys(inputs, "x")}]
        user.write(
            ".github/workflows/a.yml",
            yaml.safe_dump({"on": "push", "jobs": {"a": {"runs-on": "ubuntu-24.04", "steps": steps}}}),
        )
        done = subprocess.run([need("actionlint")], capture_output=True, text=True, check=False)
        assert done.returncode == code, done.stdout + done.stderr


@pytest.mark.real_servers
@pytest.mark.usefixtures("cosign")
def test_a_job_signs_an_image_and_a_wheel_with_provenance_and_sbom(user, sigstore, trust, registry):
    """The policy then accepts both; a job on another branch fails before it has stored anything."""
    require("syft")
    image, wheel = f"{registry.host}/sign/action:1.0", "shop-1.0-py3-none-any.whl"
    registry.push("sign/action", "1.0")
    with zipfile.ZipFile(wheel, "w") as archive:
        archive.writestr("shop-1.0.dist-info/METADATA", "Metadata-Version: 2.1\nName: shop\nVersion: 1.0\n")
    attestations = [{"type": "provenance", "source": "https://github.com/acme/shop"}, {"type": "sbom"}]
    user.write_policy({"ci": GITHUB}, {"files": ["*.whl"], "attestations": attestations}, sigstore=trust)
    user.export(**{f"GITHUB_{name}": value for name, value in JOB.items()}, RUNNER_ENVIRONMENT="github-hosted")
    user.export(
        PATH=f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        SIGHTLINE_SYFT=need("syft"),
        SYFT_CHECK_FOR_APP_UPDATE="false",
    )
    inputs = {"images": image, "files": "*.whl", "provenance": "true", "sbom": "true", "legacy": "true"}
    with github_endpoint(lambda: sigstore.issuer.github_token(ref="refs/heads/fix")) as variables:
        done = run_step(SIGN, inputs, **variables)
    assert (done.returncode, "SIG061" in done.stderr, list(Path().glob("*.whl.*"))) == (1, True, [])
    with github_endpoint(sigstore.issuer.github_token) as variables:
        done = run_step(SIGN, inputs, **variables)
    assert done.returncode == 0, done.stderr
    user.run("verify", "image", image)
    user.run("verify", "blob", wheel)
