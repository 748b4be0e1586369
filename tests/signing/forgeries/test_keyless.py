"""Forgeries of what cosign has signed at a real Sigstore are refused, each with its reason. `s` is the scene."""

import base64
import json
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.serialization import Encoding, load_pem_private_key

from tests.signing.forgeries.parties import (
    CERTIFICATE,
    ENTRIES,
    MATERIAL,
    PAYLOAD,
    SIG,
    TIMESTAMPS,
    KeyHolder,
    TokenHolder,
    alter,
    encode,
    flip,
    graft,
    read,
    rewrite,
)
from tests.signing.forgeries.scene import Forgery, Scene, attested, dump, ruled, signed
from tests.support.servers.sigstore_keys import PASSWORD, write_keys

pytestmark = pytest.mark.real_servers

WORKFLOW = {"repository": "acme/shop", "workflow": "release.yml", "ref": "refs/heads/main"}
OWN = "acme/shop/.github/workflows/release.yml@refs/heads/main"
SHARED = "acme/tools/.github/workflows/build.yml"
UNKNOWN = "is by an identity that the policy does not name"
ALTERED = "does not match what was signed"
UNPROVEN = "has a log entry that cannot be verified"
PROOF = (*ENTRIES, 0, "inclusionProof")


@pytest.fixture(scope="module")
def cast(sigstore, tmp_path_factory):
    """Return who holds a token with some claims: the same holder for the same claims, which signs everything once."""
    holders = {}

    def find(make, *arguments, **claims):
        key = repr((make, arguments, claims))
        if key not in holders:
            holders[key] = TokenHolder(sigstore, make(*arguments, **claims), tmp_path_factory.mktemp("holder"))
        return holders[key]

    return find


@pytest.fixture
def scene(stage, sigstore, other_root, cast, *, tmp_path, monkeypatch):
    """The owner is a workflow of GitHub. `job` and `person` return other signers, and `wait` moves the clock."""

    def job(**claims):
        return cast(sigstore.issuer.github_token, **claims)

    def wait(**time):
        clock = SimpleNamespace(now=lambda zone: datetime.now(zone) + timedelta(**time))
        monkeypatch.setattr("sightline_signing.commands.verify.image.datetime", clock)

    made = Scene(tmp_path, *stage, job(), {"owner": {"github": WORKFLOW}}, {"sigstore": str(sigstore.trust_file)})
    made.sigstore, made.other_root, made.job, made.wait = sigstore, other_root, job, wait
    made.person = lambda email, issuer=sigstore.issuer: cast(issuer.token, email)
    return made


def by_job(**claims):
    return signed(lambda s: s.sign(s.job(**claims)))


def trust_shared_workflow(s):
    s.signers["shared"] = {"github": WORKFLOW | {"workflow": SHARED}}
    s.rule["signers"] = ["owner", "shared"]
    s.signatures = [s.sign(s.job(job_workflow_ref=f"{SHARED}@refs/heads/main"))]


def trust_people(s):
    s.signers["people"] = {"keyless": {"issuer": s.sigstore.issuer.url, "identity": "*@acme.test"}}
    s.rule["signers"] = ["owner", "people"]
    s.signatures = [s.sign(s.person("ann@acme.test"))]


def require_workflow_and_person(s):
    trust_people(s)
    s.signers["ann"] = {"keyless": {"issuer": s.sigstore.issuer.url, "identity": "ann@acme.test"}}
    s.rule |= {"signers": ["owner", "people", "ann"], "threshold": 2}
    s.signatures.append(s.sign())


def retire(**time):
    return lambda s: s.signers["owner"].update(not_after=(datetime.now(UTC) + timedelta(**time)).isoformat())


@pytest.fixture(scope="module")
def other_root(sigstore, tmp_path_factory):
    """The trusted root of an instance with the same URLs and other keys."""
    pki = tmp_path_factory.mktemp("other") / "pki"
    write_keys(pki)
    urls, since = sigstore.urls, "start-time=2024-01-01T00:00:00Z"
    root = sigstore.cosign(
        *("trusted-root", "create", f"--fulcio=url={urls['fulcio']},certificate-chain={pki}/fulcio.pem"),
        f"--ctfe=url={urls['ct']},public-key={pki}/ct.pub,{since}",
        f"--rekor=url={urls['rekor']},public-key={pki}/rekor.pub,{since},origin=127.0.0.1",
        f"--tsa=url={urls['tsa']},certificate-chain={pki}/tsa.pem",
    )
    return json.loads(root)


def change_root(change):
    def forge(s):
        (s.folder / "root.json").write_bytes(dump(change(s, json.loads(s.sigstore.trusted_root.read_bytes()))))
        s.put(policy={"sigstore": "root.json"})

    return forge


def trust_other(*parts):
    """The policy trusts another instance for these parts, so that those which signed are a forger's."""
    return change_root(lambda s, root: root | {part: s.other_root[part] for part in parts})


def end_trust(*path):
    period = {"start": "2024-01-01T00:00:00Z", "end": "2024-01-02T00:00:00Z"}
    return change_root(lambda _, root: alter(root, (*path, "validFor"), period))


def sign_with_copied_certificate(s, authority=None):
    """A certificate with all that the owner's says, but the forger's key; the log gets no entry for it."""
    forger, honest = KeyHolder(), s.sign()
    model = x509.load_der_x509_certificate(base64.b64decode(read(honest, CERTIFICATE)))
    # Not trustme, which cannot copy extensions.
    builder = x509.CertificateBuilder(
        model.issuer,
        model.subject,
        forger.key.public_key(),
        model.serial_number,
        model.not_valid_before_utc.replace(tzinfo=None),
        model.not_valid_after_utc.replace(tzinfo=None),
        list(model.extensions),
    )
    certificate = builder.sign(authority or forger.key, hashes.SHA256()).public_bytes(Encoding.DER)
    return alter(graft(s.sign(forger), MATERIAL, honest), CERTIFICATE, encode(certificate))


def sign_with_stolen_authority(s):
    key = load_pem_private_key((s.sigstore.folder / "pki/fulcio.key").read_bytes(), PASSWORD.encode())
    return sign_with_copied_certificate(s, key)


def altered(path, change):
    return signed(lambda s: alter(s.sign(), path, change))


def taken_from_attestation(path):
    return signed(lambda s: graft(s.sign(), path, s.attest()))


# fmt: off
IDENTITIES = [
    Forgery("another repository", "SIG105", "github.com/evil/shop/", by_job(repository="evil/shop")),
    Forgery("a repository with a longer name", "SIG105", "acme/shop-fork/", by_job(repository="acme/shop-fork")),
    Forgery("another workflow", "SIG105", "/releaseXyml@", by_job(workflow="releaseXyml")),
    Forgery("a branch with a longer name", "SIG105", "@refs/heads/main-2`", by_job(ref="refs/heads/main-2")),
    Forgery("the identity as the end of a branch", "SIG105", "github.com/evil/shop/",
            by_job(repository="evil/shop", ref=f"refs/heads/github.com/{OWN}")),
    Forgery("a pull request", "SIG105", "@refs/pull/1/merge`", by_job(ref="refs/pull/1/merge")),
    Forgery("another repository calls the owner's workflow", "SIG105", "running in `https://github.com/evil/shop`",
            by_job(repository="evil/shop", job_workflow_ref=OWN)),
    Forgery("another repository calls the reusable workflow", "SIG105", "running in `https://github.com/evil/shop`",
            by_job(repository="evil/shop", job_workflow_ref=f"{SHARED}@refs/heads/main"), trust_shared_workflow),
    Forgery("another issuer", "SIG105", UNKNOWN,
            signed(lambda s: s.sign(s.person("ann@acme.test", s.sigstore.other_issuer))), trust_people),
    Forgery("a domain with a suffix", "SIG105", "`ann@acme.test.evil.test`",
            signed(lambda s: s.sign(s.person("ann@acme.test.evil.test"))), trust_people),
    Forgery("a domain with a prefix", "SIG105", "`ann@not-acme.test`",
            signed(lambda s: s.sign(s.person("ann@not-acme.test"))), trust_people),
    Forgery("one person as two signers", "SIG115", "only 1 of the 2",
            lambda s: s.put(signatures=[s.sign(s.person("ann@acme.test"), predicate={"again": 1}), s.signatures[0]]),
            require_workflow_and_person),
    Forgery("provenance by another repository", "SIG105", f"the provenance attestation {UNKNOWN}",
            attested(lambda s: s.attest(s.job(repository="evil/shop")))),
    Forgery("provenance that lies about its source", "SIG117", "it is `https://github.com/acme/other`",
            attested(lambda s: s.attest(s.job(repository="acme/other"))),
            lambda s: s.put(signers={"owner": {"github": WORKFLOW | {"repository": "acme/*"}}})),
]
INSTANCES = [
    Forgery("another Sigstore", "SIG107", UNPROVEN,
            trust_other("certificateAuthorities", "ctlogs", "tlogs", "timestampAuthorities")),
    Forgery("another Fulcio", "SIG106", "no authority of the trusted root", trust_other("certificateAuthorities")),
    Forgery("another certificate log", "SIG106", "no certificate log of the trusted root", trust_other("ctlogs")),
    Forgery("another Rekor", "SIG107", UNPROVEN, trust_other("tlogs")),
    Forgery("another timestamp authority", "SIG108", "no verified time", trust_other("timestampAuthorities")),
    Forgery("a retired Fulcio", "SIG106", "no authority of the trusted root", end_trust("certificateAuthorities", 0)),
    Forgery("a retired certificate log", "SIG106", "no certificate log", end_trust("ctlogs", 0, "publicKey")),
    Forgery("a retired Rekor", "SIG107", UNPROVEN, end_trust("tlogs", 0, "publicKey")),
    Forgery("a retired timestamp authority", "SIG108", "no verified time", end_trust("timestampAuthorities", 0)),
]
PARTS = [
    Forgery("an altered payload", "SIG103", ALTERED, altered(PAYLOAD, rewrite("{}", '{"a":1}'))),
    Forgery("an altered signature", "SIG103", ALTERED, altered(SIG, flip)),
    Forgery("an altered certificate", "SIG107", "another signature or signer", altered(CERTIFICATE, flip)),
    Forgery("another identity written into the certificate", "SIG107", "another signature or signer",
            signed(lambda s: alter(s.sign(s.job(repository="evil/shop")), CERTIFICATE, rewrite("evil", "acme")))),
    Forgery("the owner's certificate on another's signature", "SIG103", ALTERED,
            signed(lambda s: graft(s.sign(s.job(repository="evil/shop")), MATERIAL, s.sign()))),
    Forgery("a self-signed certificate", "SIG107", "log entry of something else", signed(sign_with_copied_certificate)),
    Forgery("a certificate by a stolen authority", "SIG107", "log entry of something else",
            signed(sign_with_stolen_authority)),
    Forgery("a truncated certificate", "SIG106", "invalid certificate", altered(CERTIFICATE, lambda text: text[:400])),
    Forgery("no log entry", "SIG107", "not in the transparency log", altered(ENTRIES, None)),
    Forgery("a log entry without its proof", "SIG107", "without a proof", altered(PROOF, None)),
    Forgery("the log entry of another signature", "SIG107", "of something else", taken_from_attestation(ENTRIES)),
    Forgery("an altered log entry", "SIG107", UNPROVEN,
            altered((*ENTRIES, 0, "canonicalizedBody"), rewrite('"kind":', '"kind": '))),
    Forgery("an altered proof", "SIG107", UNPROVEN, altered((*PROOF, "hashes", 0), flip)),
    Forgery("an unsigned checkpoint", "SIG107", UNPROVEN,
            altered((*PROOF, "checkpoint", "envelope"), lambda text: text.partition("—")[0])),
    Forgery("no timestamp", "SIG108", "no verified time", altered(TIMESTAMPS, None)),
    Forgery("an altered timestamp", "SIG108", "timestamp is invalid",
            altered((*TIMESTAMPS, 0, "signedTimestamp"), flip)),
    Forgery("the timestamp of another signature", "SIG108", "another signature", taken_from_attestation(TIMESTAMPS)),
]
TIMES = [
    Forgery("an old signature", "SIG110", "the signature is older than 1d", lambda s: s.wait(days=2),
            ruled(max_age="1d")),
    Forgery("an old attestation", "SIG110", "attestation is older than 1d", lambda s: s.wait(days=2),
            ruled(attestations=[{"type": "provenance", "max_age": "1d"}])),
    Forgery("an old signature with a new time in its log entry", "SIG110", "older than 1d",
            lambda s: (s.wait(days=2), altered((*ENTRIES, 0, "integratedTime"), str(2**32))(s)), ruled(max_age="1d")),
    Forgery("after the signer's retirement", "SIG109", "after `owner` was retired", retire(days=-1), retire(days=1)),
    Forgery("from the future", "SIG111", "in the future", lambda s: s.wait(days=-1), lambda s: s.wait(days=30)),
]
# fmt: on


@pytest.mark.parametrize("forgery", [*IDENTITIES, *INSTANCES, *PARTS, *TIMES], ids=str)
def test_a_forgery_is_refused_and_its_control_is_not(forgery, scene):
    """The two differ only by the forgery."""
    forgery.check(scene)
