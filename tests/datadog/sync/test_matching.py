"""Which object without a mark a document gets: by its tags, or with `--adopt`."""

from dataclasses import replace
from functools import partial

import pytest

from sightline_datadog.documents import Kind
from sightline_datadog.sync.adoption import measures_same
from sightline_datadog.sync.matching import match_objects
from sightline_datadog.sync.moves import apply_moves
from tests.datadog.sync.builders import (
    alert,
    assert_findings,
    by_hand,
    declared,
    describe,
    moved,
    planned,
    pushed,
    remote,
)
from tests.datadog.test_sync import monitor, slo
from tests.support.tables import table

A, B = alert("a"), alert("b")
OTHER_QUERY = B.body["query"]


def overwritten(document, identity="1", **edits):
    return pushed(document, identity, message="@ops", description="mine", **edits)


@table(
    ("documents", "objects", "keys"),
    {
        "by its title": ([A], [overwritten(A, query=OTHER_QUERY)], ["a"]),
        "by its query": ([A], [overwritten(A, name="mine")], ["a"]),
        "a clone that shares neither": ([A], [overwritten(A, name="mine", query=OTHER_QUERY)], [None]),
        "a clone beside the original": ([A], [overwritten(A), pushed(A, "2")], [None, "a"]),
        "the older of two": ([A], [overwritten(A, "10"), overwritten(A, "9")], [None, "a"]),
        "without the tags": ([A], [by_hand(A)], [None]),
        "of another project": ([A], [overwritten(A, project="shop-2")], [None]),
        "with the mark of another project": ([A], [pushed(A, project="other", tags=pushed(A).tags)], ["a"]),
        "not declared": ([B], [overwritten(A)], [None]),
        "a key with capitals": ([alert("Big")], [overwritten(alert("Big"))], ["Big"]),
        "the query needs the ID of the SLO": (
            [monitor(), slo()],
            [overwritten(monitor(), name="mine", ids={(Kind.SLO, "pay"): "s1"}), overwritten(slo(), "s1")],
            ["pay-fast", "pay"],
        ),
        "moved with its mark": ([alert("new-x")], [pushed(alert("old-x"))], ["new-x"]),
        "moved, the old SLO in its title": (
            [alert("new-x")],
            [overwritten(alert("old-x", name="old burns"))],
            ["new-x"],
        ),
        "moved, another title": ([alert("new-x")], [overwritten(alert("old-x", name="older burns"))], [None]),
    },
)
def test_tags_restore_a_lost_mark(documents, objects, keys):
    addresses = {"shop": {document.address for document in documents}}
    move = partial(apply_moves, moves=moved("slo old new"), declared=addresses, may_delete=lambda _existing: False)
    matched = match_objects(objects, documents, "shop", move)
    assert [existing.mark and existing.mark.key for existing in matched] == keys
    assert [existing.mark.project for existing in matched if existing.mark] == [
        existing.mark.project if existing.mark else "shop" for existing, key in zip(objects, keys, strict=True) if key
    ]


IMPORTED, TWIN = replace(A, id="1"), alert("b", name="a")
DOUBT = "error DDC003: cannot tell which object monitor "


@table(
    ("documents", "objects", "adopt", "changes", "findings"),
    {
        "the same title": (
            [A],
            [by_hand(A)],
            False,
            [],
            ["error DDC003: an unmanaged monitor called `a` exists (ID 1)"],
        ),
        "several": (
            [A],
            [by_hand(A, "2"), by_hand(A)],
            False,
            [],
            ["2 unmanaged monitors called `a` exist (IDs 1, 2)"],
        ),
        "a longer title": ([A], [by_hand(A, name="ab")], True, ["create monitor a"], []),
        "another project's title": ([A], [pushed(A, project="other")], True, ["create monitor a"], []),
        "no title": ([alert("a", name="")], [by_hand(A, name="")], False, ["create monitor a"], []),
        "a managed twin is no rival": (
            [A, TWIN],
            [pushed(TWIN), by_hand(alert("c", name="a"), "2")],
            True,
            ["update monitor a 2", "keep monitor b 1"],
            [],
        ),
        "a renamed twin is none": (
            [A, replace(TWIN, id="1")],
            [pushed(alert("x")), by_hand(alert("c", name="a"), "2")],
            True,
            ["update monitor a 2", "update monitor b 1"],
            [],
        ),
        "adopted by title": ([A], [by_hand(A, query=OTHER_QUERY)], True, ["update monitor a 1"], []),
        "another type": ([A], [by_hand(A, type="log alert")], True, [], ["cannot take over ID 1"]),
        "imported": ([IMPORTED], [by_hand(A)], False, [], ["an unmanaged monitor called `a`"]),
        "imported and renamed": (
            [IMPORTED],
            [by_hand(B)],
            False,
            [],
            ["was imported from `b` (ID 1), which still exists"],
        ),
        "adopted by ID": ([IMPORTED], [by_hand(B), by_hand(A, "2")], True, ["update monitor a 1"], []),
        "copied from a project": ([IMPORTED], [pushed(A, project="other")], False, ["create monitor a"], []),
        "not taken from it": ([IMPORTED], [pushed(A, project="other")], True, [], ["of the project `other`"]),
        "taken by an ID": ([IMPORTED, TWIN], [by_hand(A)], False, ["create monitor b"], ["called `a`"]),
        "two documents, one query": ([A, TWIN], [by_hand(TWIN)], True, ["create monitor a", "update monitor b 1"], []),
        "two documents, neither query": (
            [A, TWIN],
            [by_hand(alert("c", name="a"))],
            True,
            [],
            ["another document may mean it"] * 2,
        ),
        "two objects, one query": ([A], [by_hand(TWIN), by_hand(A, "2")], True, ["update monitor a 2"], []),
        "two equal objects": ([A], [by_hand(A), by_hand(A, "2")], True, [], [DOUBT + "a takes over: 2 monitors"]),
        "one object has no document": (
            [A, TWIN],
            [by_hand(A), by_hand(alert("c", name="a"), "2")],
            True,
            ["update monitor a 1"],
            [DOUBT + "b"],
        ),
    },
)
def test_an_unmanaged_object_is_only_taken_on_request(documents, objects, adopt, changes, findings):
    made = planned(documents, objects, adopt=adopt)
    assert describe(made) == changes
    assert_findings(made.problems, findings)


@table(
    ("rules", "dry_run", "adopt", "refused"),
    {
        "our rule": ({"shop": "g"}, True, False, False),
        "no rule": ({}, True, False, True),
        "our rule is in another gate": ({"shop": "h"}, True, False, True),
        "also a rule of others": ({"shop": "g", "other": "g"}, True, False, True),
        "theirs is in another gate": ({"shop": "g", "other": "h"}, True, False, False),
        "adopted": ({"other": "g"}, True, True, False),
        "unchanged": ({"other": "g"}, False, False, False),
    },
)
def test_a_gate_is_changed_by_the_owner_of_its_rules(rules, dry_run, adopt, refused):
    gate = declared("deployment_gate g", service="pay", env="prod", identifier="default", dry_run=dry_run)
    objects = [remote("deployment_rule r", owner, project=owner, gate_id=at) for owner, at in rules.items()]
    made = planned(
        [gate], [by_hand(gate, "g", dry_run=False), remote("slo s"), *objects], adopt=adopt, kinds=[Kind.GATE]
    )
    assert_findings(made.problems, ["error DDC003: the gate `pay/prod/default` (ID g) would change"] * refused)


@pytest.mark.parametrize(
    ("kind", "field", "ours", "theirs", "same"),
    [
        ("monitor", "message", "@a", "@b", True),
        ("monitor", "options", {"renotify_interval": 10}, {"renotify_interval": 20}, True),
        ("monitor", "type", "log alert", "rum alert", False),
        ("slo", "monitor_ids", [1], [2], False),
        ("slo", "sli_specification", {"time_slice": {"threshold": 1}}, {"time_slice": {"threshold": 2}}, False),
        ("synthetics", "config", {"request": {"url": "a"}}, {"request": {"url": "b"}}, False),
        ("synthetics", "steps", [{"name": "a"}], [{"name": "b"}], False),
        ("dashboard", "widgets", [{"definition": {"type": "note", "content": "a"}}], [], False),
        ("powerpack", "group_widget", {"definition": {"title": "a"}}, {"definition": {"title": "b"}}, False),
        ("notification_rule", "filter", {"tags": ["a:1"]}, {"tags": ["a:2"]}, False),
    ],
)
def test_what_is_measured_tells_objects_apart(kind, field, ours, theirs, same):
    assert measures_same(declared(f"{kind} a", **{field: ours}), remote(kind, **{field: theirs}), {}) is same
