"""What others signed at public Sigstore: the test data of sigstore-conformance and slsa-verifier."""

import json
import os
import re
from collections import Counter
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_signing.policy.model import GITHUB_ISSUER
from sightline_signing.registry.evidence import Evidence, LegacySignature
from sightline_signing.verification.files import verify_file
from sightline_signing.verification.images import verify_evidence
from tests.signing.policies import make_policy
from tests.signing.verification.world import list_errors

pytestmark = [pytest.mark.outside_data, pytest.mark.timeout(900)]

CHECKOUTS = os.environ.get("SIGHTLINE_SIGSTORE_DATA")
OPTIONS = {"now": datetime.now(UTC), "offline": True}
BEACON = (
    "https://github.com/sigstore-conformance/extremely-dangerous-public-oidc-beacon"
    "/.github/workflows/extremely-dangerous-oidc-beacon.yml@refs/heads/main"
)
GENERATOR = {"workflow": "slsa-framework/slsa-github-generator/.github/workflows/*", "ref": "refs/**"}
EXAMPLE = "slsa-framework/example-package"
MAIN = "refs/heads/main"


@pytest.fixture
def checkouts():
    if not CHECKOUTS:
        pytest.skip("optional: set SIGHTLINE_SIGSTORE_DATA to a folder with sigstore-conformance and slsa-verifier")
    return Path(CHECKOUTS)


@pytest.fixture
def data(checkouts):
    return checkouts / "slsa-verifier/cli/slsa-verifier/testdata"


def verify_case(case, folder):
    def read(name, default):
        return (case / name).read_text().strip() if (case / name).exists() else default

    signer = {"keyless": {"issuer": read("issuer", GITHUB_ISSUER), "identity": read("identity", BEACON)}}
    if (case / "key.pub").exists():
        signer = {"key": {"public": str(case / "key.pub"), "log": True}}
    rule = {"name": "all", "files": ["*"], "signers": ["ci"]}
    if "dsseEnvelope" in read("bundle.sigstore.json", ""):
        rule |= {"require_signature": False, "attestations": [{"type": "provenance"}]}
    root = str(case / "trusted_root.json") if (case / "trusted_root.json").exists() else "public"
    artifact = case / "artifact" if (case / "artifact").exists() else case.parent / "a.txt"
    try:
        policy = make_policy(folder, signers={"ci": signer}, rules=[rule], sigstore=root)
        return verify_file(artifact, policy, bundles=[case / "bundle.sigstore.json"], **OPTIONS).verified
    except AssertionError, SightlineError:  # the case's key or trusted root is invalid
        return False


def test_sigstore_conformance(checkouts, tmp_path):
    cases = list(checkouts.glob("sigstore-conformance/test/assets/bundle-verify/*/"))
    assert len(cases) >= 70
    assert [case.name for case in cases if verify_case(case, tmp_path) == case.name.endswith("_fail")] == []


def check_artifact(verify, folder, repository, ref, signer):
    """Return the errors with the right policy. If there are none, another source or ref must be refused."""

    def list_refusals(github=(), **need):
        github = {"repository": repository, "source_ref": ref, **signer, **dict(github)}
        need = {"type": "provenance", "source": f"https://github.com/{repository}", "source_ref": ref} | need
        rule = {"name": "all", "files": ["*"], "images": ["**"], "signed_as": ["ghcr.io/slsa-framework/*"]}
        rule |= {"signers": ["ci"], "require_signature": False, "attestations": [need]}
        return list_errors(verify(make_policy(folder, signers={"ci": {"github": github}}, rules=[rule]), **OPTIONS))

    if errors := list_refusals():
        return errors
    assert list_refusals(source=f"https://github.com/{repository}-fork") == ["SIG117"]
    assert list_refusals(source_ref=f"{ref}0") == ["SIG117"]
    for other in (
        {"source_ref": f"{ref}0"},
        {"repository": "acme/shop"},
        {"repository_id": 1},
        {"runner": "self-hosted"},
    ):
        assert list_refusals(other) == ["SIG105"]
    return []


def test_files_of_slsa_github_generator(data, tmp_path):
    """Only an envelope without its log entry is refused."""
    results = Counter()
    for bundle in sorted(data.glob("gha_*/v*/*")):
        if match := re.fullmatch(r"(.*?(?:-(v[0-9.]+))?)(\.intoto)?\.(jsonl|sigstore|build\.slsa)", bundle.name):
            verify = partial(verify_file, bundle.with_name(match[1]), bundles=[bundle])
            errors = check_artifact(verify, tmp_path, EXAMPLE, f"refs/tags/{match[2]}" if match[2] else MAIN, GENERATOR)
            assert bool(errors) != ("verificationMaterial" in bundle.read_text()), (bundle, errors)
            results[tuple(errors)] += 1
    assert results[()] >= 80


def test_images_of_slsa_github_generator(data, tmp_path):
    """Their provenance is in the `.att` tag."""
    layouts = list(data.glob("gha_generic_container/v*/*/"))
    assert len(layouts) >= 9
    for layout in layouts:
        blobs = {f"sha256:{blob.name}": blob for blob in layout.glob("blobs/sha256/*")}
        image, *_, tag = json.loads((layout / "index.json").read_text())["manifests"]
        layers = json.loads(blobs[tag["digest"]].read_text())["layers"]
        stored = [
            LegacySignature(".att", blobs[layer["digest"]].read_bytes(), layer["annotations"]) for layer in layers
        ]
        evidence = Evidence(image["digest"], (), (), (), legacy_attestations=tuple(stored))
        verify = partial(verify_evidence, "mirror.example.test/app", evidence)
        ref = "refs/tags/v13.0.30" if layout.parent.name in {"v1.9.0", "v1.10.0", "v2.0.0"} else MAIN
        assert check_artifact(verify, tmp_path, EXAMPLE, ref, GENERATOR) == [], layout


@pytest.mark.parametrize(
    ("name", "repository", "ref"),
    [
        ("gundam-visor-cli-v1-tag", "ramonpetgrave64/gundam-visor", "refs/tags/v1.0.1"),
        ("provenance-npm-test-cli-v02-prega", "laurentsimon/provenance-npm-test", MAIN),
        ("provenance-npm-test-cli-v1-prega", "sigstore/sigstore-js", MAIN),
        ("provenance-npm-test-ossf", "laurentsimon/provenance-npm-test", MAIN),
        ("supreme-googles-cli-v02-tag", "trishankatdatadog/supreme-goggles", "refs/tags/v1.0.5"),
    ],
)
def test_packages_of_npm(data, tmp_path, name, repository, ref):
    signer = GENERATOR if name.endswith("ossf") else {"workflow": "*", "ref": ref}
    for suffix in ("", "-invalidsigprov"):
        file = data / f"npm/gha/{name}{suffix}.tgz"
        verify = partial(verify_file, file, bundles=[Path(f"{file}.json")])
        assert bool(check_artifact(verify, tmp_path, repository, ref, signer)) == bool(suffix)


@pytest.mark.parametrize(
    ("name", "workflow", "errors"),
    [
        ("MODULE.bazel", "publish-to-bcr/.github/workflows/publish.yaml", []),
        ("rules_lint-v1.3.1.tar.gz", ".github/.github/workflows/release_ruleset.yaml", []),
        ("MODULE-wrong-signer.bazel", "publish-to-bcr/.github/workflows/publish.yaml", ["SIG105"]),
    ],
)
def test_attestations_of_github(data, tmp_path, name, workflow, errors):
    """The reusable workflow is at a tag, and the source at a side branch."""
    signer = {"workflow": f"bazel-contrib/{workflow}", "ref": "refs/tags/v*", "runner": "github-hosted"}
    signer |= {"repository_id": 631710741, "owner_id": 60951090}
    verify = partial(verify_file, data / "bcr" / name)
    assert check_artifact(verify, tmp_path, "aspect-build/rules_lint", "refs/heads/publish-to-bcr", signer) == errors


def list_cloud_build_errors(checkouts, folder, file, **need):
    keys = checkouts / "slsa-verifier/verifiers/internal/gcb/keys/materials"
    names = ("global", "us-west2", "global-pae-provenanceSigner_1", "global-pae-google-hosted-worker_1")
    signers = {
        f"key-{number}": {"key": {"public": str(keys / f"{name}.key"), "bare_payloads": "pae" not in name}}
        for number, name in enumerate(names)
    }
    rule = {"name": "all", "images": ["**"], "signers": [*signers], "require_signature": False, "attestations": [need]}
    repository, digest = json.loads(file.read_text())["image_summary"]["fully_qualified_digest"].split("@")
    policy = make_policy(folder, signers=signers, rules=[rule])
    return list_errors(verify_evidence(repository, Evidence(digest, (), (), ()), policy, bundles=[file], **OPTIONS))


@pytest.mark.parametrize(
    ("pattern", "count", "source"),
    [
        ("v0.2/*-github", 1, "https://github.com/laurentsimon/gcb-tests/commit/*"),
        ("v0.2/*dvalid", 4, "https://github.com/laurentsimon/gcb-tests/commit/*"),
        ("v0.3/*-github", 1, "https://github.com/laurentsimon/gcb-tests"),
        ("v0.3/*dvalid", 4, "https://github.com/laurentsimon/gcb-tests"),
        ("v0.3/*-github-tag", 1, f"https://github.com/{EXAMPLE}"),
        ("v0.3/*-gcs", 1, "gs://slsa-tooling_cloudbuild/source/*"),
    ],
)
def test_old_provenance_of_cloud_build(checkouts, data, tmp_path, *, pattern, count, source):
    files = list(data.glob(f"gcb_container/{pattern}.json"))
    assert len(files) == count
    for file in files:
        verify = partial(list_cloud_build_errors, checkouts, tmp_path, file, type="https://slsa.dev/provenance/v0.1")
        assert verify(source=source) == []
        assert "SIG117" in verify(source="https://github.com/acme/shop")
        assert "SIG117" in verify(source=source, source_ref="refs/heads/other")


@pytest.mark.parametrize(("name", "is_valid"), [("", True), ("-single", True), ("-both-invalid-sig", False)])
def test_provenance_of_cloud_build(checkouts, tmp_path, name, is_valid):
    file = checkouts / f"slsa-verifier/verifiers/internal/gcb/testdata/v1.0-gcloud-container-github{name}.json"
    source = "https://github.com/khalkie/gcb-prod-prov"
    verify = partial(list_cloud_build_errors, checkouts, tmp_path, file, type="provenance")
    assert (verify(source=source, source_ref=MAIN) == []) == is_valid
    assert verify(source=f"{source}-fork")
    assert verify(source=source, source_ref=f"{MAIN}0")
