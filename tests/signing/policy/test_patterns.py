"""Patterns mean the same here and as regular expressions."""

import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.spec import ParseError
from sightline_signing.policy.patterns import matches, parse_repositories, to_regex


@pytest.mark.parametrize(
    ("pattern", "text", "expected"),
    [
        ("ghcr.io/acme/*", "ghcr.io/acme/shop", True),
        ("ghcr.io/acme/*", "ghcr.io/acme/team/shop", False),
        ("ghcr.io/acme/**", "ghcr.io/acme/team/shop", True),
        ("ghcr.io/acme/*", "ghcr.io/acme-evil/shop", False),
        ("ghcr.io/acme/shop", "ghcrxio/acme/shop", False),
        ("*.acme.com/shop", "evil.com/a.acme.com/shop", False),
        ("*@acme.com", "ci@acme.com\n", False),
        ("*@acme.com", "ci@acme.com.evil.com", False),
    ],
)
def test_a_pattern_matches_the_whole_text(pattern, text, expected):
    """One star stays within a segment, and nothing else is special."""
    assert matches(pattern, text) is expected


@given(st.text("a/*.+", max_size=7), st.text("a/*.+", max_size=7))
def test_the_regular_expression_agrees(pattern, text):
    """Kyverno gets the expression."""
    assert matches(pattern, text) == bool(re.search(to_regex(pattern), text))


def test_many_wildcards_need_no_backtracking():
    """A regular expression would not end."""
    assert not matches("**a" * 12 + "b", "a" * 2000)


@pytest.mark.parametrize(
    "text", ["acme/*", "nginx", "*/acme/shop", "**.acme.com/a", "*acme.com/a", "ghcr.io/a:1", "ghcr.io/A", "ghcr.io/"]
)
def test_a_pattern_for_repositories_names_its_registry(text):
    """Tags, capitals and open hosts are refused."""
    with pytest.raises(ParseError):
        parse_repositories(text)


@pytest.mark.parametrize("text", ["index.docker.io/library/nginx", "docker.io/nginx"])
def test_docker_hub_has_one_name(text):
    """Official images are in `library`."""
    assert parse_repositories(text) == "docker.io/library/nginx"
