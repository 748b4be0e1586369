"""Evidence is found wherever registries keep it, and what is broken hides nothing else."""

import json

import pytest

from sightline_core.errors import SightlineError
from sightline_signing.registry.evidence import fetch_evidence, list_platforms
from sightline_signing.registry.manifests import compute_digest
from sightline_signing.registry.references import parse_image
from tests.core.http_server import refusing
from tests.signing.registry.memory import BUNDLE, MANIFEST, MISSING, describe, name_tag, serve_registry, write_index
from tests.signing.registry.test_client import AUTH, configure

BAD = f"blobs/{compute_digest(b'bad')}"


def list_contents(evidence):
    return [bundle.content for bundle in evidence.bundles]


def test_the_api_the_fallback_tag_and_the_legacy_tag_are_all_read(memory, image, environ):
    """A bundle in both lists counts once, and a payload that two signers share is fetched once."""
    first = memory.attach(image, b"one")
    memory.api = False
    memory.attach(image, b"one")
    memory.attach(image, b"two")
    memory.attach_legacy(image, b"payload", {"signature": "a"})
    memory.attach_legacy(image, b"payload", {"signature": "b", "number": 1})
    found = fetch_evidence(image.retag("1"), environ)
    assert (found.digest, list_contents(found), found.problems) == (image.digest, [b"one", b"two"], ())
    assert found.bundles[0].where == f"{image.repository}@{first['digest']}"
    assert [(each.payload, each.annotations) for each in found.legacy] == [(b"payload", {"signature": s}) for s in "ab"]
    assert len(memory.asked) == len(set(memory.asked))


@pytest.mark.parametrize(
    "answer",
    [
        pytest.param(MISSING, id="distribution"),
        pytest.param((303, {"Location": "/-/v2/packages/container/package/a%2Freferrers%2Fsha256"}, b""), id="GHCR"),
        pytest.param((200, {}, b'{"schemaVersion": 2, "manifests": null}'), id="empty list"),
        pytest.param((200, {"Content-Type": "text/html"}, b"<html>"), id="web page"),
        *(pytest.param((status, {}, b""), id=str(status)) for status in (400, 403, 405, 406)),
    ],
)
def test_a_registry_without_referrers_has_no_problem(answer, memory, image, environ):
    """The fallback tag is read, and GHCR's redirect, which is limited to few requests, is not followed."""
    memory.api = False
    memory.attach(image, b"one")
    memory.put(image, f"referrers/{image.digest}", answer)
    found = fetch_evidence(image, environ)
    assert (list_contents(found), found.problems) == ([b"one"], ())
    assert all(path.startswith("/v2/") for path, _ in memory.asked)


def test_pages_are_followed_and_other_artifacts_are_not_fetched(memory, image, environ):
    """A redirect that keeps the digest is followed too."""
    other = describe(b"other", MANIFEST, artifactType="application/vnd.cncf.notary.signature")
    pages = [write_index([memory.attach(image, b"one"), other]), write_index([memory.attach(image, b"two")])]
    memory.put(image, f"referrers/{image.digest}", (307, {"Location": f"/moved/{image.digest}"}, b""))
    memory.answers[f"/moved/{image.digest}"] = (200, {"Link": '</a>; rel="prev", </b?n=1>; rel="next"'}, pages[0])
    memory.answers["/b"] = (200, {}, pages[1])
    found = fetch_evidence(image, environ)
    assert (list_contents(found), found.problems) == ([b"one", b"two"], ())


def test_one_token_serves_the_repository(memory, image, tmp_path):
    """Docker Hub, GHCR and Harbor give one even for public images. A missing tag does not make the login be read."""
    memory.attach(image, b"one")
    memory.answers["/token"] = (200, {}, b'{"token": "granted"}')
    challenge = (401, {"WWW-Authenticate": 'Bearer realm="/token"'}, b"")
    memory.gate = lambda asked: (
        asked.path.startswith("/v2") and asked.headers["Authorization"] != "Bearer granted" and challenge
    )
    found = fetch_evidence(image, configure(tmp_path, "{"))
    assert (list_contents(found), found.problems) == ([b"one"], ())
    assert sum(path.startswith("/token") for path, _ in memory.asked) == 1


def test_blob_storage_gets_no_login_and_its_url_is_not_printed(memory, image, tmp_path):
    """ECR wants the login in each request and redirects to S3, where the query is the credential."""
    challenge = (401, {"WWW-Authenticate": 'Basic realm="test"'}, b"")
    memory.gate = lambda asked: asked.headers["Authorization"] != f"Basic {AUTH}" and challenge
    environ = configure(tmp_path, {"auths": {memory.host: {"auth": AUTH}}})
    memory.attach(image, b"bad")
    with serve_registry() as storage:
        storage.answers["/blob"] = (200, {}, b"bad")
        memory.put(image, BAD, (307, {"Location": f"http://{storage.host}/blob?sig=hunter2"}, b""))
        assert list_contents(fetch_evidence(image, environ)) == [b"bad"]
    assert storage.asked == [("/blob?sig=hunter2", None)]
    with refusing() as url, pytest.raises(SightlineError, match="no response") as caught:  # noqa: PT012 - needs the URL
        memory.put(image, BAD, (307, {"Location": f"{url}/blob?sig=hunter2"}, b""))
        fetch_evidence(image, environ)
    assert caught.value.where == f"GET {url}/blob"


def replace_referrer(answer):
    return lambda memory, image: memory.put(image, f"manifests/{memory.attach(image, b'bad')['digest']}", answer)


def replace_blob(answer):
    return lambda memory, image: (memory.attach(image, b"bad"), memory.put(image, BAD, answer))


def refer_to_two_layers(memory, image):
    memory.refer(image, memory.put_manifest(image, [describe(b"bad", BUNDLE), describe(b"good", BUNDLE)]))


@pytest.mark.parametrize(
    ("damage", "words"),
    [
        (replace_referrer(MISSING), "listed, but missing"),
        (replace_referrer(write_index([])), "the digest does not match"),
        (replace_blob(MISSING), "the blob is missing"),
        (replace_blob(b"BAD"), "does not match: expected"),
        (replace_blob(b"bad and more"), "too large: more than 3 bytes"),
        (replace_blob((501, {}, b"")), "failed: HTTP 501"),
        (refer_to_two_layers, "read the last 1 of 2"),
        (lambda memory, image: memory.refer(image, {"digest": "../../a", "size": 1}), "no valid digest"),
        (lambda memory, image: memory.attach(image, b"bad", size=True), "no valid digest or size"),
        (lambda memory, image: memory.attach(image, b"bad", size=2**40), "more than 16 MiB"),
        (lambda memory, image: memory.attach(image, b"good", size=1), "more than 1 bytes"),
        (lambda memory, image: memory.put(image, f"manifests/{name_tag(image)}", b"[" * 9999), "not the manifest"),
        (lambda memory, image: memory.put(image, f"manifests/{name_tag(image, '.sig')}", b"\xff"), ".sig: the answer"),
    ],
)
def test_a_broken_referrer_is_a_problem_and_hides_no_good_one(damage, words, memory, image, environ):
    """Whoever can push could otherwise stop every deployment of a signed image."""
    damage(memory, image)
    memory.attach(image, b"good")
    found = fetch_evidence(image, environ)
    assert list_contents(found) == [b"good"]
    assert [words in problem for problem in found.problems] == [True], found.problems


def test_a_failing_registry_is_not_taken_for_an_unsigned_image(memory, image, environ):
    """One asks for another attempt, the other for an investigation."""
    assert fetch_evidence(image, environ).problems == ()
    memory.put(image, f"referrers/{image.digest}", (503, {"Retry-After": "0"}, b""))
    with pytest.raises(SightlineError, match="failed") as caught:
        fetch_evidence(image, environ)
    assert (caught.value.where, caught.value.why) == (str(image), "HTTP 503")


def test_an_image_must_have_the_digest_that_was_asked_for(memory, image, environ):
    """The registry's own header, which agrees with the other manifest, does not count."""
    other = memory.push()
    memory.put(image, f"manifests/{image.digest}", memory.answers[f"/v2/{image.path}/manifests/{other.digest}"])
    with pytest.raises(SightlineError, match="the digest does not match"):
        fetch_evidence(image, environ)


def test_the_platforms_of_an_index_are_listed_without_attestations(memory, image, environ):
    """BuildKit gives those the platform unknown/unknown."""
    entries = [describe(name.encode(), MANIFEST, platform={"os": name}) for name in ("linux", "unknown")]
    memory.put(image, "manifests/all", write_index(entries))
    assert list_platforms(image.retag("all"), environ) == (entries[0]["digest"],)
    assert fetch_evidence(image.retag("all"), environ).platforms == (entries[0]["digest"],)
    assert list_platforms(image, environ) == ()


@pytest.mark.real_servers
def test_what_cosign_stores_in_a_real_registry_is_found(sigstore, registry, environ):
    """It writes the fallback tag here."""
    name = registry.push("registry/evidence")
    sigstore.cosign("sign", *sigstore.keyless(sigstore.issuer.token()), "--allow-http-registry", name)
    found = fetch_evidence(parse_image(name).retag("latest"), environ)
    assert [json.loads(each)["mediaType"] for each in list_contents(found)] == [BUNDLE]
    assert (found.digest, found.problems) == (name.partition("@")[2], ())
