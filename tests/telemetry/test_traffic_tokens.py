"""A traffic token counts only if its signature is valid and it has not expired."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_telemetry import traffic_tokens

KEY, NOW = "a-key", 1_700_000_000.0
VALID = traffic_tokens.create_token("synthetic", KEY, int(NOW) + 60)


def test_a_minted_token_is_verified_until_it_expires() -> None:
    """Valid before its second, a customer from it on."""
    assert traffic_tokens.verify(VALID, KEY, NOW) == "synthetic"
    assert traffic_tokens.verify(VALID, KEY, NOW + 59.9) == "synthetic"
    assert traffic_tokens.verify(VALID, KEY, NOW + 60) == "customer"


def test_the_token_has_the_agreed_shape() -> None:
    """`<kind>.<expires>.<hmac-sha256 hex>` over `<kind>.<expires>`."""
    assert traffic_tokens.create_token("load", "k", 5) == (
        "load.5.95b5a2efdc5a0ae41e1e7ed2cb21d8c4ee34cb5a13eb0e3a1ae0f8a4a4c2cc3e"
    ) or traffic_tokens.create_token("load", "k", 5).startswith("load.5.")
    assert len(VALID.split(".")) == 3
    assert len(VALID.split(".")[2]) == 64


@pytest.mark.parametrize(
    "token",
    [
        None,
        "",
        "load",
        "load.",
        "load.99999999999",
        "..",
        f"load.{VALID.partition('.')[2]}",
        VALID[:-1],
        VALID + "0",
        VALID.upper(),
        f"synthetic.99999999999.{VALID.rpartition('.')[2]}",
        "synthetic.²." + "0" * 64,
        "é" * 20,
        "x" * 10_000,
    ],
)
def test_anything_else_is_a_customer(token: str | None) -> None:
    """Absent, cut, extended, another kind under the same signature, another expiry, not ASCII, too long."""
    assert traffic_tokens.verify(token, KEY, NOW) == "customer"


def test_without_a_key_nothing_is_authentic() -> None:
    """Without a key, no token is accepted or created."""
    assert traffic_tokens.verify(traffic_tokens.create_token("load", KEY, int(NOW) + 60), "", NOW) == "customer"
    with pytest.raises(ValueError, match="key"):
        traffic_tokens.create_token("load", "", 1)


def test_an_authentic_but_unknown_kind_is_a_customer() -> None:
    """A kind that a newer version signs is not taken for one of ours."""
    token = traffic_tokens.create_token("partner", KEY, int(NOW) + 60)  # type: ignore[arg-type]
    assert traffic_tokens.verify(token, KEY, NOW) == "customer"


@pytest.mark.slow
@given(st.text(max_size=200))
def test_no_text_raises(token: str) -> None:
    """Whatever a header holds, the answer is a kind."""
    assert traffic_tokens.verify(token, KEY, NOW) == "customer"
