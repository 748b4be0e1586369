"""Names and tags are stored as the Agent and the intake write them."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_datadog.names import (
    normalize_metric,
    normalize_operation,
    normalize_service,
    normalize_tag,
    normalize_tag_value,
)


@pytest.mark.parametrize(
    ("sent", "stored"),
    [
        ("team:R&D Payments", "team:r_d_payments"),
        ("class:card,system", "class:card_system"),
        ("route:/cart/<id>/items", "route:/cart/_id_/items"),
        ("route:/cart/<id>", "route:/cart/_id"),
        ("a__b:c--d", "a_b:c--d"),
        ("123key:value", "key:value"),
        ("__tail__", "tail"),
        ("1234", ""),
        ("", ""),
        (":kept", ":kept"),
        ("ÄÖ:Übung 日本", "äö:übung_日本"),
        ("İ:²", "İ:"),
        ("a:" + "x" * 300, "a:" + "x" * 198),
        ("a:" + "日" * 300, "a:" + "日" * 133),
        ("a:" + "x" * 197 + "&z", "a:" + "x" * 197),
    ],
)
def test_tags(sent: str, stored: str) -> None:
    """The cases follow the Agent's own: lower case, one underscore for what is not allowed, 200 characters."""
    assert normalize_tag(sent) == stored


@pytest.mark.parametrize(
    ("sent", "stored"),
    [
        ("Queue size/max", "Queue_size_max"),
        ("9lives.left", "lives.left"),
        ("a_.b._c d", "a.b.c_d"),
        ("a._b", "a._b"),
        ("größe", "gr_e"),
        ("ends_", "ends"),
        ("42", ""),
        ("x" * 200, "x" * 200),
        ("x" * 201, ""),
    ],
)
def test_metric_names(sent: str, stored: str) -> None:
    """Case is kept; a name that Datadog does not store is empty."""
    assert normalize_metric(sent) == stored


def test_services_and_operations() -> None:
    """A service may begin with a digit, has at most 100 bytes, and both have a name in any case."""
    assert normalize_service("1st Shop") == "1st_shop"
    assert normalize_service("S" * 150) == "s" * 100
    assert normalize_service("") == normalize_service("&&") == "unnamed-service"
    assert normalize_operation("HTTP request") == "HTTP_request"
    assert normalize_operation("/") == "unnamed_operation"
    assert normalize_tag_value("200 OK") == "200_ok"


@given(st.text())
def test_what_is_stored_stays_as_it_is(text: str) -> None:
    """Asking for a stored tag or metric finds it."""
    for normalize in (normalize_tag, normalize_tag_value, normalize_metric):
        stored = normalize(text)
        assert len(stored) <= 200
        assert normalize(stored) == stored
