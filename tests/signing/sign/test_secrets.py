"""No token, password, key or certificate reaches an output, a file or the arguments of a process."""

import base64
import json
import os
from pathlib import Path

import pytest

from sightline_signing.cosign.program import scrub
from tests.signing.sign.conftest import AWS_SECRET, PASSWORD, SBOM
from tests.signing.sign.tokens import BEARER, GITHUB, github_endpoint, make_github_token
from tests.support.servers.kms_faults import Fault

BODY = base64.b64encode(b"0\x82" + bytes(range(200))).decode()
KINDS = ("CERTIFICATE", "ENCRYPTED SIGSTORE PRIVATE KEY")


@pytest.mark.parametrize(
    ("text", "secret"),
    [
        *((f"-----BEGIN {kind}-----\nc2VjcmV0\n-----END {kind}-----", "c2VjcmV0") for kind in KINDS),
        ("-----BEGIN CERTIFICATE-----\\nc2VjcmV0", "c2VjcmV0"),
        (f'{{"rawBytes":"{BODY}"}}', BODY[20:60]),
        (f"open {make_github_token()}: file name too long", make_github_token().split(".")[1]),
        ("token hvs.planted-in-a-test", "planted"),
        ("Authorization: Bearer planted-in-a-test", "planted"),
        ("https://user:planted@vault.test/v1", "planted"),
        ("https://user:p@planted@vault.test/v1", "planted"),
    ],
    ids=range(9),
)
def test_what_looks_like_a_secret_is_hidden(text, secret):
    """Even if nobody said that it is one."""
    assert secret not in scrub(f"before {text}")
    assert scrub(f"before {text}").startswith("before ")


@pytest.mark.usefixtures("stub")
def test_a_cosign_that_repeats_its_secrets_is_scrubbed(user):
    """In text and in JSON; a token or key that was given in place of its name is not repeated either."""
    token = make_github_token()
    user.write_policy({"ci": GITHUB})
    user.export(SIGSTORE_ID_TOKEN=token, AWS_SECRET_ACCESS_KEY=AWS_SECRET, COSIGN_PASSWORD=PASSWORD)
    user.export(SAYS=f"no luck with {token} {AWS_SECRET} {PASSWORD}")
    assert "no luck with *** *** ***" in user.run("sign", "blob", user.write("a.txt"), "--json", code=2).out
    user.run("sign", "blob", "a.txt", "--token-file", token, "--json", code=2)
    user.run("signing", "key", f"-----BEGIN {KINDS[1]}-----\n{BODY}", "--json", code=2)
    user.run("signing", "key", "--", f"-----BEGIN {KINDS[1]}-----\n{BODY}", code=2)
    assert [each for each in (token, AWS_SECRET, PASSWORD, BODY) if each in user.printed] == []


@pytest.mark.real_servers
def test_planted_secrets_are_found_nowhere(
    *, user, cosign, sigstore, trust, registry, kms_key, faulty_kms, transit_key, tmp_path, monkeypatch
):
    """After each kind of signer has succeeded and failed, and after a crash. Only a bundle has its certificate."""
    recorder = tmp_path / "cosign"
    # The temporary files are copied while cosign still has them.
    record = 'echo "$*" >> "$0.arguments"; cat "$TMPDIR"/*/*.json >> "$0.files" 2>/dev/null'
    recorder.write_text(f'#!/bin/sh\n{record}\nexec {cosign} "$@"\n')
    recorder.chmod(0o755)
    user.export(SIGHTLINE_COSIGN=recorder)
    signers = {"ci": GITHUB, "file": user.create_key("file")}
    for name, private in (("kms", kms_key), ("vault", transit_key)):
        user.run("signing", "key", private, "-o", f"{name}.pub")
        signers[name] = {"key": {"public": f"{name}.pub", "private": private}}
    user.write_policy(signers, sigstore=trust)
    image, key = registry.push("sign/secrets"), Path("file.key").read_text()
    tokens = [
        sigstore.issuer.github_token(),
        sigstore.issuer.github_token(exp=1),
        sigstore.issuer.github_token(ref="refs/heads/fix"),
    ]
    tokens += [sigstore.other_issuer.github_token()]
    planted = [*tokens, BEARER, PASSWORD, AWS_SECRET, os.environ["VAULT_TOKEN"], "wrong-password", "hvs.wrong-token"]

    def sign(signer, code=0, said=""):
        assert said in user.run("sign", "blob", user.write("a.txt"), f"--signer={signer}", "--json", code=code).out

    with github_endpoint(lambda: tokens[0]) as job:
        user.export(**job)
        for name in signers:
            sign(name)
        user.run("sign", "image", image, "--legacy")
        user.run("sign", "image", image, "--legacy", "--dry-run")
        user.run("sign", "attest", image, "--type=sbom", "--predicate", user.write("p", SBOM))
    for token, code, said in zip(tokens[1:], (2, 1, 2), ("has expired", "SIG061", "Fulcio must know"), strict=True):
        user.export(SIGSTORE_ID_TOKEN=token)
        sign("ci", code, said)
    user.export(SIGSTORE_ID_TOKEN=tokens[0], COSIGN_PASSWORD="wrong-password", VAULT_TOKEN="hvs.wrong-token")
    sign("file", 2, "the password is wrong")
    sign("vault", 2, "log in again")
    faulty_kms.fault = Fault.DENIED
    sign("kms", 2, "kms:Sign")
    user.write(trust, Path(trust).read_text().replace(sigstore.urls["rekor"], "http://127.0.0.1:1"))
    sign("ci", 2, "can be reached")
    monkeypatch.setattr("subprocess.run", _crash_when_signing)
    sign("ci", 2, "internal error")

    certificate = json.loads(Path("a.txt.sigstore.json").read_text())["verificationMaterial"]["certificate"]["rawBytes"]
    planted += [part for token in tokens for part in token.split(".")[1:]]
    planted += key.splitlines()[2:-2]
    files = [each for each in tmp_path.rglob("*") if each.is_file() and each.name != "file.key"]
    places = {file.name: file.read_text(errors="replace") for file in files} | {"output": user.printed}
    assert "--identity-token=/dev/stdin" in places["cosign.arguments"]
    assert [each.name[:16] for each in (tmp_path / "tmp").iterdir()] == ["sightline-crash-"]
    assert [name for name, text in places.items() for secret in planted if secret in text] == []
    assert [name for name, text in places.items() if certificate[64:128] in text] == ["a.txt.sigstore.json"]
    assert "BEGIN CERTIFICATE" not in user.printed


def _crash_when_signing(command, **_):
    from subprocess import CompletedProcess

    if command[1] == "version":
        return CompletedProcess(command, 0, b"GitVersion: v3.1.1", b"")
    raise RuntimeError("a bug")
