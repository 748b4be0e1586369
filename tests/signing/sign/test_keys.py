"""Keys in files, in Vault and in KMS, verified by cosign and by us."""

import json
import os
import select
import socket
import subprocess
import time
from contextlib import suppress
from pathlib import Path

import pytest

from tests.signing.sign.conftest import PASSWORD, SBOM
from tests.signing.sign.peers import call, name_key
from tests.support.paths import SIGHTLINE
from tests.support.servers.fixtures import require
from tests.support.servers.kms_faults import Fault
from tests.support.servers.program import need

pytestmark = [pytest.mark.real_servers, pytest.mark.usefixtures("cosign")]


def sign_and_verify(user, image, public):
    """Sign an image and a file, and verify both with us and with cosign."""
    user.run("sign", "image", image)
    user.run("sign", "blob", user.write("a.txt"))
    user.run("verify", "image", image)
    user.run("verify", "blob", "a.txt")
    call("cosign", "verify", *name_key(public), image)
    call("cosign", "verify-blob", *name_key(public), "--bundle=a.txt.sigstore.json", "a.txt")


@pytest.mark.costly
def test_a_key_without_a_log_asks_nobody(user, registry):
    """With `sigstore: public`, nothing reaches the proxy that all requests to other machines would go through."""
    user.write_policy({"release": user.create_key("release")})
    image = registry.push("sign/key")
    with socket.create_server(("127.0.0.1", 0)) as proxy:
        url = f"http://127.0.0.1:{proxy.getsockname()[1]}"
        # cosign would take the last two for its options.
        user.export(HTTPS_PROXY=url, COSIGN_SK="true", COSIGN_REPOSITORY=f"{registry.host}/elsewhere")
        user.run("sign", "image", "--legacy", image)
        user.run("sign", "attest", image, user.write("a.txt"), "--type=sbom", "--predicate", user.write("p", SBOM))
        user.run("sign", "blob", "a.txt")
        proxy.settimeout(0)
        with pytest.raises(BlockingIOError):
            proxy.accept()
    user.export(COSIGN_SK=None, COSIGN_REPOSITORY=None)
    assert json.loads(Path("a.txt.sigstore.json").read_text())["verificationMaterial"].keys() == {"publicKey"}
    assert Path("release.key").stat().st_mode & 0o777 == 0o600
    user.run("verify", "image", image)
    call("cosign", "verify", *name_key("release.pub"), image)
    assert (
        image
        in call("cosign-2.5", "verify", "--key=release.pub", "--insecure-ignore-tlog", image).partition(
            "docker-reference"
        )[2]
    )
    assert "container image signature" in call(
        "cosign-2.6", "verify", *name_key("release.pub")[:3], image, TUF_MIRROR=url
    )


@pytest.mark.costly
def test_skopeo_accepts_the_legacy_signature(user, registry):
    """By its default for `signedIdentity`: the signed tag and the digest pass, and another tag does not."""
    require("skopeo")
    skopeo = need("skopeo")
    user.write_policy({"release": user.create_key("release")})
    repository, content = f"{registry.host}/sign/skopeo", {"a": b"a"}
    image = registry.push("sign/skopeo", "1.0", content)
    registry.push("sign/skopeo", "other", content)
    user.run("sign", "image", "--legacy", f"{repository}:1.0")
    user.write("trust.json", {"default": [{"type": "sigstoreSigned", "keyPath": str(Path("release.pub").absolute())}]})
    Path("registries.d").mkdir()
    user.write("registries.d/all.yaml", {"default-docker": {"use-sigstore-attachments": True}})

    def copy(name):
        command = [skopeo, "--policy=trust.json", "--registries.d=registries.d", "copy", "--src-tls-verify=false"]
        return subprocess.run([*command, f"docker://{name}", "dir:copy"], capture_output=True, text=True, check=False)

    first = copy(f"{repository}:1.0")
    assert (first.returncode, copy(image).returncode) == (0, 0), first.stderr
    assert "is not accepted" in copy(f"{repository}:other").stderr


def test_a_key_with_a_log_gets_an_entry_and_a_timestamp(user, sigstore, trust, registry):
    """The key comes from a variable, as in CI, and cosign verifies the log's proof."""
    user.create_key("release")
    user.export(COSIGN_PRIVATE_KEY=Path("release.key").read_text())
    key = {"public": "release.pub", "private": "env://COSIGN_PRIVATE_KEY", "log": True}
    user.write_policy({"release": {"key": key}}, {"max_age": "1h"}, sigstore=trust)
    image = registry.push("sign/logged")
    user.run("sign", "image", "--legacy", image)
    user.run("verify", "image", image)
    call(
        "cosign",
        "verify",
        "--key=release.pub",
        "--trusted-root",
        sigstore.trusted_root,
        "--use-signed-timestamps",
        image,
    )


@pytest.mark.known_harm
def test_no_bundle_of_another_signer_is_replaced(user):
    """A signer replaces its own and a stale one; that of a colleague or a stranger stays."""
    signers = {name: user.create_key(name) for name in ("one", "two")}

    def sign(name):
        return user.run("sign", "blob", "a.txt", "--signer", name, "--json").data["signed"][0]["bundle"]

    user.write("a.txt")
    user.write_policy(signers)
    assert [sign("one"), sign("two"), sign("one")] == [f"a.txt{part}.sigstore.json" for part in ("", ".two", "")]
    user.write_policy({"two": signers["two"]})
    assert sign("two") == "a.txt.two.sigstore.json"
    user.write("a.txt", "changed")
    assert sign("two") == "a.txt.sigstore.json"
    user.write_policy(signers, {"threshold": 2})
    assert sign("one") == "a.txt.one.sigstore.json"
    user.run("verify", "blob", "a.txt")


@pytest.mark.costly
@pytest.mark.parametrize("program", ["cosign-2.5", "cosign-2.6"])
def test_what_cosign_2_signs_by_a_key_verifies_here(user, registry, program):
    """The `.sig` of an image, and the bundle of a file."""
    user.write_policy({"release": user.create_key("release")})
    image, options = registry.push("sign/by-2"), ["--key=release.key", "--tlog-upload=false", "--yes"]
    call(program, "sign", *options, image)
    call(program, "sign-blob", *options, "--new-bundle-format", "--bundle=a.txt.sigstore.json", user.write("a.txt"))
    user.run("verify", "image", image)
    user.run("verify", "blob", "a.txt")


@pytest.mark.costly
def test_a_key_in_kms_needs_three_actions(user, registry, kms_key, faulty_kms):
    """Signing calls nothing else; a denial and a disabled key each get their next step."""
    user.run("signing", "key", kms_key, "-o", "kms.pub")
    user.write_policy({"kms": {"key": {"public": "kms.pub", "private": kms_key}}})
    sign_and_verify(user, registry.push("sign/kms"), "kms.pub")
    assert {operation for operation, _ in faulty_kms.calls} == {"DescribeKey", "GetPublicKey", "Sign"}
    for fault, step in ((Fault.DENIED, "kms:GetPublicKey and kms:Sign"), (Fault.DISABLED, "enable it again")):
        faulty_kms.fault = fault
        assert step in user.run("sign", "blob", "a.txt", code=2).err
    user.run("verify", "blob", "a.txt")


@pytest.mark.costly
def test_a_key_in_vault_signs_before_and_after_its_rotation(user, registry, vault, transit_key):
    """The rotated key is refused until the policy has its public key; what the old version signed still verifies."""
    user.run("signing", "key", transit_key, "-o", "v1.pub")
    user.write_policy({"v1": {"key": {"public": "v1.pub", "private": transit_key}}})
    old, new = registry.push("sign/vault"), registry.push("sign/vault")
    sign_and_verify(user, old, "v1.pub")

    vault.ask("POST", f"transit/keys/{transit_key.rpartition('/')[2]}/rotate", token=vault.root).expect()
    assert "if the key was rotated" in user.run("sign", "image", new, code=1).err
    assert "choose a new name" in user.run("signing", "key", transit_key, "-o", "v1.pub", code=2).err
    user.run("signing", "key", transit_key, "-o", "v2.pub")
    user.write_policy(
        {"v1": {"key": {"public": "v1.pub"}}, "v2": {"key": {"public": "v2.pub", "private": transit_key}}}
    )
    Path("a.txt.sigstore.json").unlink()
    sign_and_verify(user, new, "v2.pub")
    user.run("verify", "image", old)
    call("cosign", "verify", *name_key("v1.pub"), new, succeeds=False)


def test_each_line_of_the_vault_policy_is_needed(user, vault, transit_key):
    """Without either, Vault refuses, and the error names both."""
    user.run("signing", "key", transit_key, "-o", "v1.pub")
    user.write_policy({"v1": {"key": {"public": "v1.pub", "private": transit_key}}})
    name = transit_key.rpartition("/")[2]
    lines = vault.ask("GET", f"sys/policies/acl/{name}", token=vault.root).expect()["data"]["policy"].splitlines()
    assert len(lines) == 2
    for line in lines:
        vault.ask("PUT", f"sys/policies/acl/{name}", {"policy": line}, token=vault.root).expect()
        assert "transit/sign/NAME/sha2-256" in user.run("sign", "blob", user.write("a.txt"), code=2).err


@pytest.mark.parametrize("kind", ["ecdsa-p384", "rsa-3072", "ed25519"])
def test_other_kinds_of_transit_keys_sign_or_get_a_next_step(user, registry, vault, kind):
    """RSA works. cosign cannot sign with P-384 or Ed25519 in Vault."""
    vault.ask("POST", f"transit/keys/{kind}", {"type": kind}, token=vault.root).expect()
    site = vault.nodes[0].site
    user.export(VAULT_ADDR=site.api, VAULT_CACERT=site.ca, VAULT_TOKEN=vault.root)
    user.run("signing", "key", f"hashivault://{kind}", "-o", "key.pub")
    user.write_policy({"vault": {"key": {"public": "key.pub", "private": f"hashivault://{kind}"}}})
    if kind == "rsa-3072":
        sign_and_verify(user, registry.push("sign/kinds"), "key.pub")
    else:
        assert "use ECDSA P-256" in user.run("sign", "image", registry.push("sign/kinds"), code=2).err


@pytest.mark.costly
def test_a_terminal_is_asked_for_the_password_once(user):
    """It is not echoed, and serves for all files."""
    user.write_policy({"release": user.create_key("release")})
    user.export(COSIGN_PASSWORD=None)
    ours, theirs = os.openpty()
    command = [SIGHTLINE, "sign", "blob", user.write("a.txt"), user.write("b.txt")]
    with subprocess.Popen(command, stdin=theirs, stdout=theirs, stderr=theirs, start_new_session=True) as process:
        os.close(theirs)
        shown = b""
        with suppress(OSError):
            while select.select([ours], [], [], 120)[0] and (piece := os.read(ours, 4096)):
                shown += piece
                if piece.endswith(b" ") and shown.rstrip().endswith(b"release.key:"):
                    time.sleep(0.5)  # `getpass` discards what was typed before it turned the echo off
                    os.write(ours, f"{PASSWORD}\n".encode())
        os.close(ours)
    assert (process.returncode, shown.count(b"Password of"), PASSWORD.encode() in shown) == (0, 1, False), shown
