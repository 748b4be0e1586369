"""Checks of releases verify what they are shown."""

import hashlib
import json

import pytest

from tests.compliance.company import development
from tests.signing.forgeries.parties import KeyHolder
from tests.signing.registry.memory import serve_registry
from tests.signing.release.publisher import Publisher
from tests.signing.verification.world import CONTENT, World, make_statement

pytestmark = pytest.mark.slow
CHECKS = ("release-signatures", "build-provenance", "sbom-signed")


@pytest.mark.parametrize("name", ["signing key", "file"])
def test_evidence_of_another_key_or_another_file_counts_for_nothing(name, shop):
    """The bundles are still there, and well-formed."""
    shop.write({}, **development.build(shop.root, shop.now))
    shop.write(
        {"development/ci.pub": KeyHolder().pem} if name == "signing key" else {"development/release/shop.whl": "x"}
    )
    assert [check for check in CHECKS if not shop.problems(check)] == []


def test_a_release_may_have_only_attestations_if_its_rule_says_so(shop):
    """As npm's provenance, they have only its SHA-512."""
    world = World(shop.root)
    statement = make_statement("provenance", digest=f"sha512:{hashlib.sha512(CONTENT).hexdigest()}")
    (shop.root / "app.bin.build.slsa").write_text(json.dumps(world.sign("alice", statement)))
    shop.write({}, releases={"files": ["app.bin*"]})
    for required in (True, False):
        world.make_policy("alice", require_signature=required, attestations=[{"type": "provenance"}])
        assert bool(shop.problems("release-signatures")) == required


def test_a_file_is_not_its_own_second_build(shop):
    """That would always be equal."""
    shop.write({"dist/a.whl": "a"}, releases={"files": ["dist/*"], "rebuild": "dist/../dist"})
    assert "not a second build" in shop.problems("reproducible-build")[0]


def test_an_archive_may_have_releases_that_are_too_old_to_install(shop):
    """All other rules hold."""
    publisher = Publisher(shop.root)
    publisher.write_policy(min_version="2.0", max_age="1d")
    folder = publisher.publish()
    assert shop.write({}, releases={"archive": ["release"]}).problems("release-archive") == []
    (folder / "shop.whl.sigstore.json").write_text(json.dumps({}))
    assert shop.problems("release-archive")[0].startswith("release: shop.whl: ")


def test_an_image_is_verified_in_its_registry_and_recorded_by_digest(shop):
    """A signature is neither provenance nor an SBOM."""
    publisher, shop.environ = Publisher(shop.root), {"DOCKER_CONFIG": str(shop.root)}
    with serve_registry() as registry:
        image = registry.push(tag="1")
        assert shop.write({}, releases={"images": [str(image)]}).problems("release-signatures")
        publisher.sign_image(registry, image)
        project = shop.open()
        assert [bool(shop.checks[check].run(project).problems) for check in CHECKS] == [False, True, True]
    assert project.inputs[f"{image.repository}@{image.digest}"] == image.digest.removeprefix("sha256:")
