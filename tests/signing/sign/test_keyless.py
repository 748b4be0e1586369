"""Keyless signing at a private Sigstore, verified by the other programs."""

import json
import os
import socket
from contextlib import closing
from pathlib import Path

import pytest

from sightline_signing.predicates import PROVENANCE as PROVENANCE_TYPE
from sightline_signing.predicates import SBOM as SBOM_TYPE
from sightline_signing.predicates import SIGNATURE
from sightline_signing.registry.evidence import fetch_evidence
from sightline_signing.registry.references import parse_image
from tests.signing.sign.conftest import PROVENANCE, SBOM
from tests.signing.sign.peers import call
from tests.support.servers import ports
from tests.support.servers.fixtures import require
from tests.support.servers.process import Server

pytestmark = [pytest.mark.real_servers, pytest.mark.usefixtures("cosign", "trust")]
TRUST = "sigstore.json"
EMAIL = "ci@example.test"
ACCOUNT = "https://kubernetes.io/namespaces/default/serviceaccounts/signer"


@pytest.fixture
def person(user, sigstore, trust):
    """A policy that trusts a person, whose token is in the environment; the options by which cosign expects them."""
    signers = {"ci": {"keyless": {"issuer": sigstore.issuer.url, "identity": EMAIL}}}
    user.write_policy(signers, sigstore=trust)
    user.export(SIGSTORE_ID_TOKEN=sigstore.issuer.token(EMAIL))
    return [f"--certificate-identity={EMAIL}", f"--certificate-oidc-issuer={sigstore.issuer.url}"]


def fetch(image):
    return fetch_evidence(parse_image(image), os.environ)


def test_a_service_account_signs_and_attests_for_three_verifiers(user, sigstore, issuing_cluster, registry):
    """Signature, provenance and SBOM verify with us, with cosign 3 and with sigstore-python."""
    from sigstore.models import Bundle, ClientTrustConfig
    from sigstore.verify import Verifier, policy

    issuing_cluster.service_account("default", "signer")
    user.write("token", issuing_cluster.token_of("default", "signer", ["sigstore"]) + "\n")
    account = {"issuer": issuing_cluster.url, "namespace": "default", "service_account": "signer"}
    rule = {"attestations": [{"type": "provenance"}, {"type": "sbom"}]}
    user.write_policy({"builder": {"kubernetes": account}}, rule, sigstore=TRUST)
    image = registry.push("sign/account", "1.0")

    (signed,) = user.run("sign", "image", f"{registry.host}/sign/account:1.0", "--token-file=token", "--json").data[
        "signed"
    ]
    assert (signed["artifact"], signed["identity"], len(signed["missing"])) == (image, ACCOUNT, 2)
    user.run("verify", "image", image, code=1)
    for kind, content in (("provenance", PROVENANCE), ("sbom", SBOM)):
        done = user.run(
            "sign", "attest", image, "--type", kind, "--predicate", user.write("p", content), "--token-file=token"
        )
    assert "not yet" not in done.err
    user.run("verify", "image", image)

    expected = [f"--certificate-identity={ACCOUNT}", f"--certificate-oidc-issuer={issuing_cluster.url}"]
    expected += ["--trusted-root", sigstore.trusted_root, image]
    assert SIGNATURE in call("cosign", "verify", "-a", f"repository={registry.host}/sign/account", *expected)
    for kind in ("slsaprovenance1", "cyclonedx"):
        call("cosign", "verify-attestation", "--type", kind, *expected)

    verifier = Verifier(trusted_root=ClientTrustConfig.from_json(Path(TRUST).read_text()).trusted_root)
    identity = policy.Identity(identity=ACCOUNT, issuer=issuing_cluster.url)
    statements = [
        json.loads(verifier.verify_dsse(Bundle.from_json(each.content), identity)[1]) for each in fetch(image).bundles
    ]
    assert {statement["predicateType"]: statement["predicate"] for statement in statements} == {
        SIGNATURE: {},
        PROVENANCE_TYPE: PROVENANCE,
        SBOM_TYPE: SBOM,
    }
    assert {(statement["_type"], statement["subject"][0]["digest"]["sha256"]) for statement in statements} == {
        ("https://in-toto.io/Statement/v1", image.rpartition(":")[2])
    }


def test_files_are_signed_and_attested_in_one_call_each(user, sigstore, person):
    """Cosign and sigstore-python verify them, and the bundles of the first call are not taken for artifacts."""
    files = [user.write("a.txt", "a"), user.write("-b c.txt", "b")]
    user.run("sign", "blob", "--", *files)
    user.run("sign", "attest", "--type=sbom", "--predicate", user.write("p", SBOM), "--", *files, "a.txt.sigstore.json")
    user.run("verify", "blob", "--", *files)
    assert len(list(Path().glob("*.txt*.sigstore.json"))) == 4
    expected = [*person, "--trusted-root", sigstore.trusted_root, "a.txt"]
    call("cosign", "verify-blob", "--bundle=a.txt.sigstore.json", *expected)
    call("cosign", "verify-blob-attestation", "--bundle=a.txt.sbom.sigstore.json", "--type=cyclonedx", *expected)
    identity = [f"--cert-identity={EMAIL}", f"--cert-oidc-issuer={sigstore.issuer.url}"]
    call("sigstore", "--trust-config", TRUST, "verify", "identity", "--offline", *identity, "a.txt")


def test_the_legacy_signature_is_for_cosign_2(user, sigstore, registry, person):
    """2.5 sees only the `.sig`, which has a timestamp and no proof of Rekor v2; 2.6 takes the bundle."""
    require("cosign-2.5", "cosign-2.6")
    image, pki = registry.push("sign/legacy", "1.0"), sigstore.folder / "pki"
    old = ["verify", *person, "--insecure-ignore-tlog", "--use-signed-timestamps", image]
    old += [f"--ca-roots={pki}/fulcio.pem", f"--timestamp-certificate-chain={pki}/tsa.pem"]
    keys = {"SIGSTORE_CT_LOG_PUBLIC_KEY_FILE": pki / "ct.pub", "TUF_MIRROR": "http://127.0.0.1:1"}
    user.run("sign", "image", image)
    assert "no signatures found" in call("cosign-2.5", *old, succeeds=False, **keys)

    assert "--insecure-ignore-tlog" in user.run("sign", "image", "--legacy", f"{registry.host}/sign/legacy:1.0").err
    assert f'"docker-reference":"{registry.host}/sign/legacy:1.0"' in call("cosign-2.5", *old, **keys)
    new = ["verify", *person, "--trusted-root", sigstore.trusted_root, "--use-signed-timestamps", image]
    assert "transparency log was verified offline" in call("cosign-2.6", *new, "--new-bundle-format", **keys)
    user.run("verify", "image", image)


def test_an_index_is_signed_with_its_platforms(user, registry, person):
    """Each image of it verifies on its own, and the attestation of BuildKit gets no signature."""
    del person
    images = {name: registry.push("sign/index", name) for name in ("amd64", "arm64", "unknown")}
    entries = [
        {
            "mediaType": "application/vnd.oci.image.manifest.v1+json",
            "digest": image.partition("@")[2],
            "size": len(registry.ask("GET", f"sign/index/manifests/{name}")),
            "platform": {"architecture": name, "os": name if name == "unknown" else "linux"},
        }
        for name, image in images.items()
    ]
    kind, index = "application/vnd.oci.image.index.v1+json", f"{registry.host}/sign/index:all"
    content = json.dumps({"schemaVersion": 2, "mediaType": kind, "manifests": entries})
    registry.ask("PUT", "sign/index/manifests/all", content.encode(), kind)
    assert len(user.run("sign", "image", index, "--json").data["signed"]) == 3
    user.run("verify", "image", index, images["amd64"], images["arm64"])
    assert fetch(images["unknown"]).bundles == ()


def test_a_bundle_that_does_not_verify_is_not_stored(user, sigstore, registry):
    """The token hides who it is until Fulcio has certified it; the registry and an older bundle stay as they were."""
    pipeline = "gitlab.example.test/acme/shop//.gitlab-ci.yml@refs/heads/main"
    signers = {"ci": {"keyless": {"issuer": sigstore.issuer.url, "identity": f"https://{pipeline}"}}}
    user.write_policy(signers, sigstore=TRUST)
    user.export(SIGSTORE_ID_TOKEN=sigstore.issuer.token("mallory@example.test", ci_config_ref_uri=pipeline))
    image = registry.push("sign/discarded")
    user.write("a.txt.sigstore.json", "older")
    for arguments in (("image", image), ("blob", user.write("a.txt"))):
        said = user.run("sign", *arguments, code=1).err
        assert "SIG062" in said
        assert "mallory@example.test" in said
    assert (fetch(image).bundles, Path("a.txt.sigstore.json").read_text()) == ((), "older")


def test_the_first_entry_of_a_log_is_signed_again(user, sigstore, person, tmp_path):
    """The stored bundle has its index, so that sigstore-python reads it."""
    from sigstore.models import Bundle

    del person
    http, grpc, metrics = ports.free(3)
    options = [f"--http-port={http}", f"--grpc-port={grpc}", f"--http-metrics-port={metrics}"]
    options += [f"--signer-filepath={sigstore.folder}/pki/rekor.key"]
    empty = Server("empty-rekor", [*sigstore.servers["rekor"].command, *options], tmp_path / "rekor")
    user.write(TRUST, Path(TRUST).read_text().replace(sigstore.urls["rekor"], f"http://127.0.0.1:{http}"))
    with closing(empty):
        empty.start()
        empty.until(lambda: socket.create_connection(("127.0.0.1", http), 2).close() is None)
        assert "entry 0 of the log" in user.run("sign", "blob", user.write("a.txt")).err
        assert "entry 0" not in user.run("sign", "blob", user.write("b.txt")).err
    assert (
        json.loads(Bundle.from_json(Path("a.txt.sigstore.json").read_bytes()).to_json())["verificationMaterial"][
            "tlogEntries"
        ][0]["logIndex"]
        == "1"
    )


def test_what_cosign_3_signs_verifies_here(user, sigstore, registry, person):
    """An image and a file."""
    del person
    options, image = sigstore.keyless(sigstore.issuer.token(EMAIL)), registry.push("sign/by-3")
    call("cosign", "sign", *options, image)
    call("cosign", "sign-blob", *options, "--bundle=a.txt.sigstore.json", user.write("a.txt"))
    user.run("verify", "image", image)
    user.run("verify", "blob", "a.txt")


def test_a_file_that_cosign_2_6_signs_verifies_here(user, sigstore, registry, person):
    """It signs no image here: it logs envelopes in a form that this Rekor no longer takes."""
    del person
    options = [*sigstore.keyless(sigstore.issuer.token(EMAIL)), "--new-bundle-format"]
    call("cosign-2.6", "sign-blob", *options, "--bundle=a.txt.sigstore.json", user.write("a.txt"))
    user.run("verify", "blob", "a.txt")
    assert "must be hashedrekord" in call("cosign-2.6", "sign", *options, registry.push("sign/by-2"), succeeds=False)


def test_what_sigstore_python_signs_verifies_here(user, sigstore, registry, person):
    """A file by its command, and the statement of an image by its library."""
    from sigstore import dsse
    from sigstore.models import ClientTrustConfig
    from sigstore.oidc import IdentityToken
    from sigstore.sign import SigningContext

    del person
    token = sigstore.issuer.token(EMAIL)
    call("sigstore", "--trust-config", TRUST, "sign", "--identity-token", token, user.write("a.txt"))
    user.run("verify", "blob", "a.txt")

    image = registry.push("sign/by-python")
    subject = dsse.Subject(name=image.partition("@")[0], digest={"sha256": image.rpartition(":")[2]})
    context = SigningContext.from_trust_config(ClientTrustConfig.from_json(Path(TRUST).read_text()))
    with context.signer(IdentityToken(token)) as signer:
        user.write("bundle", signer.sign_dsse(dsse.StatementBuilder([subject], SIGNATURE, {}).build()).to_json())
    call("cosign", "attach", "attestation", "--attestation=bundle", image)
    user.run("verify", "image", image)
