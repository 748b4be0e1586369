"""Digests are looked up as container runtimes do it, and only believed if they fit the manifest."""

import base64
import hashlib
import json
from urllib.parse import parse_qs, urlsplit

import pytest

from sightline_core.errors import SightlineError
from sightline_signing.registry.authentication import Login, find_login
from sightline_signing.registry.evidence import resolve_digest
from sightline_signing.registry.references import DOCKER_HUB, parse_image
from tests.core.http_server import ScriptedServer
from tests.support.servers.tls import Authority
from tests.support.socket_server import create_tls

INDEX = b'{"schemaVersion": 2, "manifests": []}'
DIGEST = f"sha256:{hashlib.sha256(INDEX).hexdigest()}"
FOUND = (200, {"Docker-Content-Digest": DIGEST}, INDEX)
TOKEN = (200, {}, b'{"token": "granted"}')
BEARER = (401, {"WWW-Authenticate": 'Bearer realm="/token",service="test",scope="repository:a/b:pull,push"'}, b"")
BASIC = (401, {"WWW-Authenticate": 'Basic realm="test"'}, b"")
AUTH = base64.b64encode(b"me:pass:word").decode()


def host_of(server):
    return urlsplit(server.url).netloc


def configure(folder, config=None):
    """Return an environment with nothing but this configuration of Docker, and the programs of the folder."""
    (folder / "config.json").write_text(config if isinstance(config, str) else json.dumps(config or {}))
    return {"DOCKER_CONFIG": str(folder), "PATH": str(folder)}


def install_helper(folder, script):
    (folder / "docker-credential-test").write_text(f"#!/bin/sh\n{script}\n")
    (folder / "docker-credential-test").chmod(0o700)


def ask(server, environ):
    try:
        return resolve_digest(parse_image(f"{host_of(server)}/a/b:1"), environ)
    except SightlineError as error:
        return error


def list_authorizations(server):
    return [headers.get("authorization") for _, _, headers, _ in server.asked]


@pytest.mark.parametrize(
    ("name", "url"),
    [
        ("redis:8", "https://registry-1.docker.io/v2/library/redis/manifests/8"),
        ("docker.io/redis:8", "https://registry-1.docker.io/v2/library/redis/manifests/8"),
        ("velero/velero:v1", "https://registry-1.docker.io/v2/velero/velero/manifests/v1"),
        ("index.docker.io/a/b:1", "https://registry-1.docker.io/v2/a/b/manifests/1"),
        ("registry.example/pause:3", "https://registry.example/v2/pause/manifests/3"),
        ("registry:5000/a__b/c-d:1_A", "https://registry:5000/v2/a__b/c-d/manifests/1_A"),
        ("localhost/a:1", "http://localhost/v2/a/manifests/1"),
        ("[::1]:5000/a:1", "http://[::1]:5000/v2/a/manifests/1"),
        ("localhost.example/a:1", "https://localhost.example/v2/a/manifests/1"),
    ],
)
def test_a_name_leads_to_its_manifest(name, url):
    """Only a registry on this machine is asked without TLS."""
    assert parse_image(name).url == url


@pytest.mark.parametrize("name", ["a/B:1", "https://a.example/b:1", "a.example/../b:1", "a:1?x", "a@sha256:0", "a:1\n"])
def test_an_invalid_name_is_refused(name):
    """It would become a part of a URL."""
    with pytest.raises(SightlineError, match="invalid name"):
        parse_image(name)


def test_a_public_image_needs_a_token_and_no_login(tmp_path):
    """A broken configuration of Docker is not even read, and the index is asked for."""
    with ScriptedServer(BEARER, TOKEN, FOUND) as server:
        assert ask(server, configure(tmp_path, "{")) == DIGEST
    assert list_authorizations(server) == [None, None, "Bearer granted"]
    assert parse_qs(urlsplit(server.asked[1][1]).query) == {"service": ["test"], "scope": ["repository:a/b:pull,push"]}
    assert "image.index" in server.asked[2][2]["accept"]


@pytest.mark.parametrize(
    ("answers", "sent"),
    [
        ([BASIC, BASIC, FOUND], [None, None, f"Basic {AUTH}"]),
        ([BEARER, (403, {}, b""), BEARER, TOKEN, FOUND], [None, None, None, f"Basic {AUTH}", "Bearer granted"]),
    ],
)
def test_a_private_image_is_found_with_the_login(answers, sent, tmp_path):
    """ECR asks for the login itself; most others give a token for it."""
    with ScriptedServer(*answers) as server:
        assert ask(server, configure(tmp_path, {"auths": {host_of(server): {"auth": AUTH}}})) == DIGEST
    assert list_authorizations(server) == sent


def test_an_identity_token_is_exchanged(tmp_path):
    """It is a refresh token, which goes into a form."""
    with ScriptedServer(BEARER, (401, {}, b""), BEARER, (200, {}, b'{"access_token": "granted"}'), FOUND) as server:
        assert ask(server, configure(tmp_path, {"auths": {host_of(server): {"identitytoken": "lasting"}}})) == DIGEST
    assert parse_qs(server.asked[3][3].decode())["refresh_token"] == ["lasting"]


def test_a_redirect_keeps_the_media_types_and_not_the_login(tmp_path):
    """Without the types, the other host would answer with the image of one platform."""
    with ScriptedServer(BASIC) as other, ScriptedServer((307, {"Location": f"{other.url}/there"}, b"")) as server:
        assert "refused" in ask(server, configure(tmp_path, {"auths": {host_of(server): {"auth": AUTH}}})).message
        other.answers = [FOUND]
        assert ask(server, configure(tmp_path)) == DIGEST
    assert set(list_authorizations(other)) == {None}
    assert all("image.index" in headers["accept"] for _, _, headers, _ in other.asked)


@pytest.mark.parametrize(
    ("answers", "message"),
    [
        ([(200, {"Docker-Content-Digest": DIGEST}, INDEX + b" ")], "the digest does not match"),
        ([(200, {}, b"<html>Sign in</html>")], "not the manifest"),
        ([(200, {}, b'{"schemaVersion": 1, "layers": []}')], "not the manifest"),
        ([(404, {}, b"")], "no such repository or tag"),
        ([BASIC], "access denied"),
        ([(429, {"Retry-After": "0"}, b"")], "too many requests"),
        ([(501, {}, b"")], "failed"),
        ([BEARER, (200, {}, b"[]")], "no valid token"),
        ([(401, {"WWW-Authenticate": 'Bearer realm="http://["'}, b"")], "invalid URL"),
        ([(302, {"Location": "/again"}, b"")], "redirects more than"),
    ],
)
def test_a_wrong_answer_gives_a_reason_and_no_digest(answers, message, tmp_path):
    """Nothing is guessed."""
    with ScriptedServer(*answers) as server:
        assert message in ask(server, configure(tmp_path)).message


def test_tls_is_not_given_up_on_the_way(tmp_path, monkeypatch):
    """A server with TLS cannot send the client to one without."""
    authority = Authority(tmp_path)
    context = create_tls(authority.issue("registry", ["127.0.0.1"]))
    monkeypatch.setenv("SSL_CERT_FILE", str(authority.ca))
    with (
        ScriptedServer(TOKEN) as plain,
        ScriptedServer((401, {"WWW-Authenticate": f'Bearer realm="{plain.url}"'}, b""), tls=context) as secure,
        ScriptedServer((307, {"Location": secure.url}, b"")) as server,
    ):
        assert "without TLS" in ask(server, configure(tmp_path)).message
    assert plain.asked == []


@pytest.mark.slow
def test_a_private_ca_is_trusted_by_its_variable(tmp_path, monkeypatch):
    """Without it, the error names the variable."""
    authority = Authority(tmp_path)
    context = create_tls(authority.issue("registry", ["127.0.0.1"]))
    with ScriptedServer(FOUND, tls=context) as secure, ScriptedServer((307, {"Location": secure.url}, b"")) as server:
        assert "SSL_CERT_FILE" in ask(server, configure(tmp_path)).help
        monkeypatch.setenv("SSL_CERT_FILE", str(authority.ca))
        assert ask(server, configure(tmp_path)) == DIGEST


def test_a_helper_comes_before_the_store_and_the_file(tmp_path):
    """It is asked for Docker Hub by the URL under which Docker stores that login."""
    install_helper(tmp_path, """read -r server; printf '{"Username": "%s", "Secret": "s"}' "$server" """)
    config = {"credHelpers": {"docker.io": "test"}, "credsStore": "absent", "auths": {"docker.io": {"auth": AUTH}}}
    assert find_login(DOCKER_HUB, configure(tmp_path, config)) == Login("https://index.docker.io/v1/", "s")


def test_the_file_is_used_if_the_store_has_nothing(tmp_path):
    """Its keys may be URLs, and another host's login is never used."""
    install_helper(tmp_path, "echo credentials not found in native keychain; exit 1")
    environ = configure(tmp_path, {"credsStore": "test", "auths": {"https://a.example/v2/": {"auth": AUTH}}})
    assert [find_login(host, environ) for host in ("a.example", "b.a.example")] == [Login("me", "pass:word"), None]


@pytest.mark.parametrize(
    ("config", "script", "message"),
    [
        ("[]", "", "is invalid"),
        ({"auths": {"a.example": {"auth": "hunter2"}}}, "", "is invalid"),
        ({"credsStore": "../test"}, "", "is invalid"),
        ({"credsStore": "absent"}, "", "docker-credential-absent is not installed"),
        ({"credsStore": "test"}, "echo hunter2; exit 3", "exit code 3"),
        ({"credsStore": "test"}, "echo hunter2", "printed no login"),
    ],
)
def test_a_broken_login_is_explained_without_its_secret(config, script, message, tmp_path):
    """The reason is printed, also in CI."""
    install_helper(tmp_path, script)
    with pytest.raises(SightlineError, match=message) as caught:
        find_login("a.example", configure(tmp_path, config))
    assert "hunter2" not in caught.value.frame()


@pytest.mark.parametrize("variable", ["REGISTRY_AUTH_FILE", "XDG_RUNTIME_DIR", "XDG_CONFIG_HOME"])
def test_the_logins_of_podman(tmp_path, variable):
    """That of the closest namespace counts, and Docker's comes first."""
    file = tmp_path / "containers/auth.json"
    file.parent.mkdir()
    keys = ["a.example", "a.example/acme", "a.example/acme/shop", "b.example"]
    file.write_text(json.dumps({"auths": {key: {"username": key} for key in keys}}))
    environ = configure(tmp_path, {"auths": {"b.example": {"auth": AUTH}}})
    environ[variable] = str(file if variable == "REGISTRY_AUTH_FILE" else tmp_path)
    assert [find_login("a.example", environ, path).user for path in ("acme2/a", "acme/a", "acme/shop")] == keys[:3]
    assert find_login("b.example", environ).user == "me"
