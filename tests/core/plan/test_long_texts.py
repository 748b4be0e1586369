"""What differs between two long texts is visible, wherever it is."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.plan.diff import ABSENT, FieldChange, shorten_pair

LONG = "Look at the consumers, then at the disk of the broker. " * 9


def test_every_difference_is_shown() -> None:
    """Equal parts between the differences are left out, too."""
    before, after = f"a {LONG}b {LONG}c", f"A {LONG}b {LONG}C"
    left, right = shorten_pair(before, after, 120)
    assert left == "a Look at the consumers, then at the disk…sumers, then at the disk of the broker. c"
    assert right == left.replace("a", "A", 1)[:-1] + "C"
    assert shorten_pair("short", "long", 120) == ("short", "long")


@pytest.mark.slow
@given(st.text(), st.text(), st.text(min_size=200), st.text(min_size=200))
def test_different_texts_stay_different(old: str, new: str, first: str, last: str) -> None:
    """Two versions never look the same, and equal ones are not changed."""
    before, after = f"{first}{old}{last}", f"{first}{new}{last}"
    one, other = shorten_pair(before, after, 120)
    assert (one == other) == (before == after)


def test_a_plan_shows_who_is_paged() -> None:
    """The handle at the end of a long message is the change; a new message is shown whole."""
    text = str(FieldChange("message", f"{LONG}@pagerduty-shop", f"{LONG}@pagerduty-cart"))
    assert text.endswith('broker. @pagerduty-cart"')
    assert "broker. @pagerduty-shop" in text
    assert str(FieldChange("message", ABSENT, f"{LONG}@ops")).endswith('broker. @ops"')
    assert str(FieldChange("message", None, f"{LONG}@ops")).endswith('broker. @ops"')
    assert str(FieldChange("widgets", ABSENT, [LONG])).endswith("…")
