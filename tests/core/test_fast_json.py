import pytest

from tests.support.tables import table

fast_json = pytest.importorskip("sightline_core.fast_json", reason="no extra with msgspec is in this environment")


def nest(depth, opening=b"[", closing=b"]"):
    return opening * depth + b"0" + closing * depth


@table(
    "text",
    {
        "at the limit": nest(1024),
        "many shallow lists": b"[" + b"[[]]," * 2000 + b"0]",
        "brackets in a string": b'"' + b"[" * 5000 + b'"',
    },
)
def test_a_value_within_the_limit_is_read(text):
    assert fast_json.loads(text)


@table(
    "text",
    {
        "lists": nest(1025),
        "objects": nest(1025, b'{"a":', b"}"),
        "closing brackets in strings": nest(1025, b'["]",'),
        "beyond the stack": nest(500_000),
    },
)
def test_a_deeper_value_is_refused(text):
    with pytest.raises(ValueError, match="more than 1024 levels"):
        fast_json.loads(text)
