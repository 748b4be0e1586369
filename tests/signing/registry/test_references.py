"""Names are read as container runtimes read them, and URLs from a registry are checked before they are used."""

import pytest

from sightline_core.errors import SightlineError
from sightline_signing.registry.references import parse_image
from sightline_signing.registry.transport import resolve_target

DIGEST = "sha256:" + "ab" * 32


@pytest.mark.parametrize(
    ("name", "canonical", "asked"),
    [
        ("nginx", "docker.io/library/nginx:latest", "latest"),
        ("registry-1.docker.io/nginx:1", "docker.io/library/nginx:1", "1"),
        (f"GHCR.example/a/b@{DIGEST}", f"ghcr.example/a/b@{DIGEST}", DIGEST),
        (f"localhost:5000/a:1@{DIGEST}", f"localhost:5000/a:1@{DIGEST}", DIGEST),
        ("localhost:5000", "docker.io/library/localhost:5000", "5000"),
    ],
)
def test_a_name_has_one_canonical_form(name, canonical, asked):
    """Rules are matched against it; a digest counts before a tag."""
    image = parse_image(name)
    assert (str(image), image.url.rpartition("/")[2]) == (canonical, asked)


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("", "REPOSITORY:TAG"),
        ("-a.example/b", "REPOSITORY:TAG"),
        ("a" * 600, "REPOSITORY:TAG"),
        (f"a@{DIGEST[:-1]}", "64 hexadecimal digits"),
        (f"a@{DIGEST.upper()}", "64 hexadecimal digits"),
        (f"a@{DIGEST}@{DIGEST}", "64 hexadecimal digits"),
    ],
)
def test_the_error_for_an_invalid_name_shows_the_right_form(name, words):
    """A name that begins with a dash would be an option of cosign."""
    with pytest.raises(SightlineError) as caught:
        parse_image(name)
    assert words in caught.value.help


@pytest.mark.parametrize(
    ("target", "words"),
    [
        ("http://storage.example/", "without TLS"),
        ("file:///etc/hosts", "invalid URL"),
        ("https://storage.example:99999/", "invalid URL"),
        ("https://storage.example\\@127.0.0.1/", "invalid URL"),
        ("https://%31%32%37.0.0.1/", "invalid URL"),
        *(
            (f"https://{host}/", "loopback or link-local")
            for host in ("localhost", "a.LOCALHOST.", "127.1", "0x7f000001", "0.0.0.0", "[::1]", "[::ffff:127.0.0.1]")
        ),
        ("//169.254.1.1/", "loopback or link-local"),
        ("https://[fe80::1]/", "loopback or link-local"),
    ],
)
def test_a_remote_registry_cannot_name_this_machine_or_its_link(target, words):
    """The URL is checked as text, before any connection."""
    with pytest.raises(SightlineError, match=words):
        resolve_target("a.example", "https://a.example/v2/b", target)


@pytest.mark.parametrize("target", ["https://storage.example/b?signature=c", "https://10.0.0.1:9000/b"])
def test_storage_may_be_public_or_in_a_private_network(target):
    """Companies keep the blobs of Harbor in an object store of their own."""
    assert resolve_target("a.example", "https://a.example/v2/b", target) == target


def test_a_registry_on_this_machine_cannot_name_another():
    """Nothing authenticates it."""
    with pytest.raises(SightlineError, match="another machine"):
        resolve_target("localhost:5000", "http://localhost:5000/v2/b", "https://storage.example/")
