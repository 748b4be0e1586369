"""Whose objects they are, when two repositories use one project name."""

from sightline_datadog.documents import Kind
from sightline_datadog.ownership import Mark
from sightline_datadog.sync.repositories import claim, find_foreign, report_foreign
from tests.datadog.sync.builders import assert_findings, declared, remote
from tests.support.tables import table


def marks(keys, repository):
    return [Mark("shop", Kind.SLO, key, repository) for key in keys]


@table(
    ("theirs", "ours", "keys", "foreign"),
    {
        "ours": ("a/shop", "a/shop", "", ""),
        "not recorded": ("", "a/shop", "", ""),
        "another, although all are declared": ("a/cart", "a/shop", "abcd", "abcd"),
        "a longer name": ("a/shop-api", "a/shop", "abcd", "abcd"),
        "a fork": ("b/shop", "a/shop", "abcd", ""),
        "a fork that declares most": ("b/shop", "a/shop", "abc", "d"),
        "half is no majority": ("b/shop", "a/shop", "ab", "abcd"),
        "one in four": ("b/shop", "a/shop", "a", "abcd"),
        "a moved folder": ("a/shop//old", "a/shop//ops/new", "abc", "d"),
        "another folder": ("a/shop//cart", "a/shop//pay", "", "abcd"),
        "the same folder of another": ("a/cart//ops", "a/shop//ops", "abcd", "abcd"),
        "no remote, most declared": ("a/cart", "", "abc", "d"),
        "no remote, half declared": ("a/cart", "", "ab", "abcd"),
    },
)
def test_foreign_objects(theirs, ours, keys, foreign):
    found = find_foreign(marks("abcd", theirs), ours, {(Kind.SLO, key) for key in keys})
    assert "".join(mark.key for mark in found) == foreign


def test_a_narrow_majority_counts_for_each_repository_alone():
    found = find_foreign(marks("abcde", "b/shop") + marks("f", "c/shop"), "a/shop", {(Kind.SLO, key) for key in "abc"})
    assert [mark.key for mark in found] == ["d", "e", "f"]


@table(
    ("theirs", "ours", "adopt", "recorded"),
    {
        "ours": ("a/shop", "a/shop", True, "a/shop"),
        "a fork": ("b/shop", "a/shop", False, "b/shop"),
        "adopted": ("b/cart", "a/shop", True, ""),
        "moved into a folder": ("a/shop", "a/shop//ops", False, ""),
        "moved out of a folder": ("a/shop//ops", "a/shop", False, ""),
        "without a remote": ("b/cart", "", True, "b/cart"),
    },
)
def test_a_claimed_object_loses_its_repository(theirs, ours, adopt, recorded):
    assert claim(remote("slo a", repository=theirs), ours, adopt=adopt).mark.repository == recorded
    assert claim(remote("slo"), ours, adopt=adopt).mark is None


@table(
    ("name", "ours", "finding"),
    {
        "overwritten": ("slo b", "a/shop", "error DDP007: 1 object of `b/cart` would be overwritten, such as slo b"),
        "left alone": ("monitor b", "a/shop", "warning DDP007: `b/cart` also pushes to `shop`; 2 objects left alone"),
        "our name": ("slo c", "a/shop", "set `repository: b/cart`; this repository is `a/shop`"),
        "no remote": ("slo c", "", "this folder has no Git remote"),
    },
)
def test_only_overwriting_is_an_error(name, ours, finding):
    assert_findings(report_foreign(marks("ab", "b/cart"), [declared(name)], ours), [finding])
