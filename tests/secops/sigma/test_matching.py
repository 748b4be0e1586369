"""What a rule matches."""

import re
from contextlib import closing

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from sightline_secops.sigma.matches import MAX_ACTORS
from tests.secops.sigma.kit import KUBERNETES, Matcher, event, load, match, rule

INJECTION = "x') OR 1=1 --"
CASES = {
    "case is ignored": ({"a": "Ärger"}, [{"a": "äRGER"}], [{"a": "Ärgerlich"}, {"A": "Ärger"}, {}]),
    "cased": ({"a|contains|cased": "Ab"}, [{"a": "xAby"}], [{"a": "xaby"}]),
    "cased first": ({"a|cased|contains": "Ab"}, [{"a": "xAby"}], [{"a": "xaby"}]),
    "wildcards": ({"a": "a?c*"}, [{"a": "abc"}, {"a": "a\ncd"}], [{"a": "ac"}, {"a": "xabc"}]),
    "escaped wildcard": ({"a|endswith": r"s3:\*"}, [{"a": "s3:*"}], [{"a": "s3:Get"}]),
    "SQL's wildcards": ({"a|contains": "%_[a]"}, [{"a": "x%_[a]"}], [{"a": "xy[a]"}, {"a": "%_a"}]),
    "backslash": ({"a|startswith": r"C:\x"}, [{"a": r"c:\xy"}], [{"a": "c:xy"}]),
    "nested": ({"a.b.c": "x"}, [{"a": {"b": {"c": "x"}}}, {"a.b.c": "x"}, {"a": {"b.c": "x"}}], [{"a": "x"}]),
    "lists": ({"a.b": "x"}, [{"a": [{"b": "y"}, {"b": ["z", "x"]}]}], [{"a": [{"b": "y"}]}, {"a": []}]),
    "all of a list": ({"a|all": ["x", "y"]}, [{"a": ["y", "x"]}], [{"a": ["x"]}]),
    "object as text": ({"a|contains": '"b":true'}, [{"a": {"b": True}}], [{"a": {"b": False}}]),
    "number": ({"a": 403}, [{"a": 403}, {"a": "403"}], [{"a": 4030}]),
    "boolean": ({"a": True}, [{"a": True}, {"a": "True"}], [{"a": False}, {}]),
    "boolean as text": ({"a": "true"}, [{"a": True}], [{"a": 1}]),
    "comparison": ({"a|lte": 9}, [{"a": 9}, {"a": "-1.5"}], [{"a": 10}, {"a": "x"}, {"a": None}, {"a": "nan"}]),
    "null": ({"a": None}, [{}, {"a": None}], [{"a": ""}, {"a": {}}]),
    "empty": ({"a": ""}, [{"a": ""}], [{}, {"a": None}]),
    "exists": ({"a|exists": True}, [{"a": None}, {"a": []}], [{}]),
    "does not exist": ({"a|exists": False}, [{}], [{"a": None}]),
    "regex": ({"a|re": r"b\d'$"}, [{"a": "ab1'"}], [{"a": "aB1'"}, {"a": None}]),
    "regex flag": ({"a|re|i": "^ab"}, [{"a": "ABC"}], [{"a": "cab"}]),
    "IPv4": ({"a|cidr": "10.0.0.0/9"}, [{"a": "10.127.0.1"}], [{"a": "10.128.0.1"}, {"a": "10.1.example"}]),
    "IPv6": ({"a|cidr": "2001:db8::/32"}, [{"a": "2001:0DB8:0::1"}], [{"a": "2001:db9::1"}, {"a": "10.0.0.1"}]),
    "fieldref": ({"a|fieldref": "b"}, [{"a": "x", "b": "X"}], [{"a": "x", "b": "y"}, {}]),
    "base64": ({"a|base64offset|contains": "secret"}, [{"a": "bXkgc2VjcmV0"}], [{"a": "secret"}]),
    "keywords": (["evil*tool", 4711], [{"a": [{"b": "an EVIL\\tool"}]}, {"a": 4711}], [{"a": "tool"}]),
    "all keywords": ({"|all": ["x1", "y1"]}, [{"a": "x1", "b": "y1"}], [{"a": "x1"}]),
    "quotes in a value": ({"a": INJECTION}, [{"a": INJECTION}], [{"a": "x"}]),
    "quotes in a field": ({"a` OR 1=1 --": "x"}, [{"a` OR 1=1 --": "x"}], [{"a": "x"}]),
    "after a NUL": ({"a|contains": "evil"}, [{"a": "x\0evil"}, {"a": "\ud800evil"}], [{"a": "x\0"}]),
}


@pytest.mark.parametrize(("selection", "yes", "no"), CASES.values(), ids=CASES)
def test_selections_and_their_negations(tmp_path, selection, yes, no):
    """A selection matches as Sigma specifies, and its negation matches exactly the rest, also without the field."""
    rules, _ = load(tmp_path, rule(selection, id="is"), rule(selection, "not it", id="is not"))
    assert match(rules[:1], yes + no) == list(range(len(yes)))
    assert match(rules[1:], yes + no) == list(range(len(yes), len(yes + no)))


TEXT = st.text("aB%_[]'^-", max_size=3)


@settings(max_examples=12)
@given(st.lists(TEXT, min_size=1, max_size=3), st.lists(st.lists(TEXT, max_size=2), max_size=8))
def test_wildcards_agree_with_a_regular_expression(tmp_path_factory, parts, gaps):
    """Whatever stands between the wildcards is only text."""
    texts = ["".join(gap + part for gap, part in zip([*each, "", "", ""], parts, strict=False)) for each in gaps]
    pattern = re.compile(".*".join(map(re.escape, parts)), re.IGNORECASE)
    rules, _ = load(tmp_path_factory.mktemp("rules"), rule({"a": "*".join(parts)}))
    expected = [index for index, text in enumerate(texts) if pattern.fullmatch(text)]
    assert match(rules, [{"a": text} for text in texts]) == expected


@pytest.mark.slow
def test_a_long_list_of_values(tmp_path):
    """It is longer than SQLite's deepest expression."""
    rules, _ = load(tmp_path, rule({"a": [f"v{number}" for number in range(1200)]}))
    assert match(rules, [{"a": "v1199"}, {"a": "v1200"}]) == [0]


def test_deep_nesting_hides_nothing(tmp_path):
    """A value below 3,000 lists is found by its field, within its object and by a keyword."""
    value = "evil"
    for _ in range(3000):
        value = [value]
    for selection in ({"a.b": "evil"}, {"a|contains": "evil"}, ["evil"]):
        assert match(load(tmp_path, rule(selection))[0], [{"a": {"b": value}}]) == [0]


@pytest.mark.parametrize(
    "selection", [{"objectRef.resource": "pods"}, {"resource": "pods"}, {"hostPath": "*"}, {"capabilities": "SYS_*"}]
)
def test_both_conventions_of_kubernetes(tmp_path, selection):
    """Full paths and short names find the same record, and only in the rule's own log."""
    container = {"securityContext": {"capabilities": {"add": ["SYS_ADMIN"]}}}
    spec = {"volumes": [{"emptyDir": {}}, {"hostPath": {"path": "/"}}], "containers": [container]}
    records = [
        {"objectRef": {"resource": "secrets"}},
        {"objectRef": {"resource": "pods"}, "requestObject": {"spec": spec}},
    ]
    rules, _ = load(tmp_path, rule(selection, logsource={**KUBERNETES, "category": "application"}))
    assert match(rules, records, "kubernetes") == [1]
    assert match(rules, records, "cloudtrail") == []


@pytest.mark.slow
def test_a_broad_rule_floods_nothing(tmp_path):
    """Further actors of a day share one match, also after a restart, and no event is lost."""
    rules, _ = load(tmp_path, rule({"a": "x"}))
    with closing(Matcher(rules)) as first, closing(Matcher(rules)) as second:
        for number in range(5000):
            first.inspect({"a": "x"}, event(f"user-{number}"))
        matches = first.take()
        second.restore(first.snapshot())
        second.inspect({"a": "x"}, event("new"))
        second.inspect({"a": "x"}, event("new", time=86400))
        assert [each.actor for each in second.take()] == ["", "new"]
    assert len(matches) == MAX_ACTORS + 1
    assert sum(each.count for each in matches) == 5000
