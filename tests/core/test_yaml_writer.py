"""Strings in YAML: what they are for readers of YAML 1.1, YAML 1.2 and go-yaml."""

import re

import pytest
import yaml
from hypothesis import example, given
from hypothesis import strategies as st

from sightline_core.yaml_writer import dump, format_string

# The tables of https://yaml.org/spec/1.2.2/#1032-tag-resolution and https://yaml.org/type/.
CORE = re.compile(
    r"null|Null|NULL|~||true|True|TRUE|false|False|FALSE|[-+]?[0-9]+|0o[0-7]+|0x[0-9a-fA-F]+"
    r"|[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?|[-+]?(\.inf|\.Inf|\.INF)|\.nan|\.NaN|\.NAN"
)
OLD = re.compile(
    r"y|Y|yes|Yes|YES|n|N|no|No|NO|on|On|ON|off|Off|OFF|=|<<|[-+]?0b[0-1_]+|[-+]?0[0-7_]+|[-+]?(0|[1-9][0-9_]*)"
    r"|[-+]?0x[0-9a-fA-F_]+|[-+]?[1-9][0-9_]*(:[0-5]?[0-9])+|[-+]?([0-9][0-9_]*)?\.[0-9_]+([eE][-+][0-9]+)?"
    r"|[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+\.[0-9_]*|[0-9]{4}-[0-9]{2}-[0-9]{2}"
)
NUMBERS = [
    "1e3",
    "123e4",
    "0o17",
    "0x1F",
    "0b1",
    "017",
    "1_000",
    "1_0e3",
    "12:30",
    "1:30.5",
    ".5",
    "5.",
    "+.inf",
    ".NaN",
    "2026-01-31",
    "1.21.0",
    "10.0.0.0/8",
]
WORDS = ["y", "N", "Off", "~", "null", "=", "<<", "-", "#", "@x", "`", "%{a}", "*a", "&a", "!a", "'", '"', "\\"]
SPACES = ["", "- a", "a: b", "a #b", "2026-1-31 12:00:00", " a ", "a\n", "\n\na \n", "a\tb"]
RARE = ["a\x85b", "a\u2028b", "\ufeffa", "\x7f", "\x00", "\U0001f600"]
ODD = [*NUMBERS, *WORDS, *SPACES, *RARE]
TEXTS = st.one_of(st.sampled_from(ODD), st.text(), st.from_regex(r"[-+]?[0-9a-fA-FxXobe._:+-]{1,8}", fullmatch=True))


def scalar_of(text):
    found = [event for event in yaml.parse(text, Loader=yaml.CSafeLoader) if isinstance(event, yaml.ScalarEvent)]
    return found[-1]


@given(TEXTS)
@example("1e3")
def test_every_reader_gets_the_string_that_was_written(text):
    """As a value and as a key; a plain scalar matches no other type of either version."""
    for written in (f"a: {format_string(text)}\n", dump({"a": text})):
        assert yaml.safe_load(written) == {"a": text}
        event = scalar_of(written)
        assert event.style in {"'", '"', "|"} or not (CORE.fullmatch(event.value) or OLD.fullmatch(event.value)), (
            written
        )
    assert yaml.safe_load(f"{format_string(text)}: 1\n") == {text: 1}


@pytest.mark.parametrize("text", ["production", "1.21.0", "10.0.0.0/8", "2160h", "a b", "/vault/audit.log", "0.9.x"])
def test_unambiguous_strings_have_no_quotes(text):
    """Files stay readable, and those that were written before stay the same."""
    assert dump({"a": text}) == f"a: {text}\n"


def test_repeated_values_are_written_in_full():
    """Not as anchors, which some readers refuse."""
    same = {"a": "b"}
    assert dump([same, same], "x") == "---\n- a: b\n- a: b\n--- x\n"
