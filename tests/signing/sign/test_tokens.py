"""Where tokens come from, and whom they stand for."""

from datetime import UTC, datetime, timedelta

import pytest

from sightline_core.errors import SightlineError
from sightline_signing.cosign.tokens import TokenSource, decode_token
from tests.signing.sign.tokens import github_endpoint, make_github_token, make_token

NOW = datetime(2026, 1, 1, tzinfo=UTC)
ISSUER = "https://issuer.example.test"


@pytest.mark.parametrize(
    ("claims", "identity"),
    [
        (
            {"ci_config_ref_uri": "gitlab.com/a/b//.gitlab-ci.yml@refs/tags/v1"},
            "https://gitlab.com/a/b//.gitlab-ci.yml@refs/tags/v1",
        ),
        (
            {"kubernetes.io": {"namespace": "ci", "serviceaccount": {"name": "a"}}},
            "https://kubernetes.io/namespaces/ci/serviceaccounts/a",
        ),
        ({"sub": "spiffe://acme.test/build"}, "spiffe://acme.test/build"),
        ({"sub": "17", "email": "a@acme.test", "aud": ["other", "sigstore"]}, "a@acme.test"),
        ({"sub": "17", "email": 5, "kubernetes.io": [], "exp": 1e99}, ""),
    ],
)
def test_the_identity_is_the_one_that_fulcio_certifies(claims, identity):
    """An unknown kind has none, and is left to the certificate."""
    assert decode_token(make_token(iss=ISSUER, **claims), "here", now=NOW).identity == identity


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "invalid token"),
        ("planted.secret.text", "invalid token"),
        ("two words", "invalid token"),
        (make_token(iss=5), "invalid token"),
        (make_token(iss=ISSUER, aud="https://kubernetes.default.svc"), "not meant for Sigstore"),
        (make_token(iss=ISSUER, exp=NOW.timestamp()), "has expired"),
    ],
)
def test_an_unusable_token_is_refused_without_its_text(text, message):
    """The error says where it came from."""
    with pytest.raises(SightlineError, match=message) as caught:
        decode_token(text, "here", now=NOW)
    assert caught.value.where == "here"
    assert not text or text not in caught.value.frame()


def test_a_file_comes_before_the_variable_and_that_before_github(tmp_path):
    """The newline at the end of a file is no part of the token."""
    tokens = [make_token(iss=ISSUER, email=name) for name in ("file", "variable", "github")]
    (file := tmp_path / "token").write_text(f"{tokens[0]}\n")
    with github_endpoint(lambda: tokens[2]) as job:
        both = job | {"SIGSTORE_ID_TOKEN": tokens[1]}
        assert [TokenSource(*each).get(NOW).text for each in ((file, both), (None, both), (None, job))] == tokens
    assert TokenSource(None, {}).get(NOW) is None


def test_a_token_is_renewed_before_it_expires():
    """A long list of files outlasts a token of GitHub."""
    ends = [NOW + timedelta(minutes=minutes) for minutes in (5, 10)]
    tokens = iter(make_github_token(exp=end.timestamp()) for end in ends)
    with github_endpoint(lambda: next(tokens)) as job:
        source = TokenSource(None, job)
        found = [source.get(NOW + timedelta(seconds=seconds)).expires for seconds in (0, 200, 270)]
    assert found == [ends[0], ends[0], ends[1]]


def test_a_refusal_of_github_names_the_permission():
    """The response, which repeats the request's token, is not shown."""
    with github_endpoint(str) as job, pytest.raises(SightlineError, match="GitHub gave no token") as caught:
        TokenSource(None, job | {"ACTIONS_ID_TOKEN_REQUEST_TOKEN": "planted"}).get(NOW)
    assert "id-token: write" in caught.value.help
    assert "planted" not in caught.value.frame()
