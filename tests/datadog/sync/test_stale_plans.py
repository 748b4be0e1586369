"""What is left of a saved plan, given the objects when it was made and when it is applied."""

from sightline_datadog.documents import Kind
from sightline_datadog.sync.metric_tags import UNUSED_TAG
from sightline_datadog.sync.plan_file import Saved, from_text, to_text
from sightline_datadog.sync.stale_plans import documents_of, refresh
from tests.datadog.sync.builders import (
    alert,
    assert_findings,
    by_hand,
    change,
    describe,
    plan_of,
    planned,
    pushed,
    remote,
)
from tests.datadog.test_sync import metric, monitor, slo
from tests.support.tables import table

A = alert("a")
DONE, OLD, EDITED = pushed(A), pushed(A, name="old"), pushed(A, name="edited")
LOGS = pushed(A, type="log alert")
CHANGED = ["error DDP003: the plan is stale: monitor a was changed"]
SLO, USER = pushed(slo(), "s"), [slo(), monitor()]


@table(
    ("documents", "then", "now", "changes", "findings"),
    {
        "a creation is left": ([A], [], [], ["create monitor a"], []),
        "it was made": ([A], [], [DONE], ["keep monitor a 1"], []),
        "by somebody else": ([A], [], [EDITED], ["create monitor a"], ["was created by somebody else (ID 1)"]),
        "its name is taken": ([A], [], [by_hand(A)], ["create monitor a"], ["name of an unmanaged object (ID 1)"]),
        "an update is left": ([A], [OLD], [OLD], ["update monitor a 1"], []),
        "the update was made": ([A], [OLD], [DONE], ["keep monitor a 1"], []),
        "an edit before the update": ([A], [OLD], [EDITED], ["update monitor a 1"], CHANGED),
        "deleted before the update": ([A], [OLD], [], ["update monitor a 1"], ["monitor a was deleted"]),
        "a deletion is left": ([], [OLD], [OLD], ["delete monitor a 1"], []),
        "the deletion was made": ([], [OLD], [], ["keep monitor a 1"], []),
        "an edit before the deletion": ([], [OLD], [EDITED], ["delete monitor a 1"], CHANGED),
        "an edit of what is kept": ([A], [DONE], [EDITED], ["keep monitor a 1"], []),
        "a clone stays listed": (
            [A],
            *[[DONE, pushed(A, "2", name="x")]] * 2,
            ["keep monitor a 1", "unmanaged monitor a 2"],
            [],
        ),
        "a replacement is left": ([A], [LOGS], [LOGS], ["create monitor a", "delete monitor a 1"], []),
        "half a replacement": ([A], [LOGS], [LOGS, pushed(A, "2")], ["keep monitor a 2", "delete monitor a 1"], []),
        "a reference to what is new": (USER, [], [SLO], ["keep slo pay s", "create monitor pay-fast"], []),
        "a reference holds": (USER, [SLO], [SLO], ["keep slo pay s", "create monitor pay-fast"], []),
        "a reference was replaced": (
            USER,
            [SLO],
            [pushed(slo(), "t")],
            ["keep slo pay s", "create monitor pay-fast"],
            ["monitor pay-fast references slo pay, which was replaced or deleted"],
        ),
        "a new field would be lost": (
            [slo(target=99.9)],
            [SLO],
            [pushed(slo(), "s", of_tomorrow=1)],
            ["update slo pay s"],
            ["error DDP003: the plan does not show that it changes of_tomorrow of slo pay"],
        ),
        "an edit is named first": (
            [slo(target=99.9)],
            [SLO],
            [pushed(slo(), "s", of_tomorrow=1, name="x")],
            ["update slo pay s"],
            ["slo pay was changed"],
        ),
    },
)
def test_what_is_left_and_what_is_stale(documents, then, now, changes, findings):
    left = refresh(planned(documents, then), now)
    assert describe(left) == changes
    assert_findings(left.problems, findings)


@table(
    ("then", "now", "ids"),
    {
        "created since": ([], [DONE], ["1"]),
        "adopted": ([by_hand(A)], [by_hand(A)], ["1"]),
        "not that of the replaced one": ([LOGS], [LOGS], []),
        "that of the replacement": ([LOGS], [LOGS, pushed(A, "2")], ["2"]),
    },
)
def test_the_id_for_references(then, now, ids):
    assert [identity for _, identity in refresh(planned([A], then, adopt=True), now).ids] == ids


def test_an_update_keeps_an_option_that_came_after_the_plan():
    left = refresh(planned([A], [OLD]), [pushed(A, name="old", options={"of_tomorrow": 1})])
    assert (left.changes[0].body["options"], left.problems) == ({"of_tomorrow": 1}, ())


def test_a_plan_of_an_earlier_release_hides_no_tag():
    body = {"metric_type": "distribution", "include_percentiles": True, "tags": ["env"]}
    (creation,) = refresh(plan_of(change("create metric m", None, body)), []).changes
    assert creation.body == body | {"exclude_tags_mode": True, "tags": [UNUSED_TAG]}
    denying = remote("metric", "m", **body, exclude_tags_mode=True)
    assert_findings(
        refresh(plan_of(change("update metric m", "m", body)), [denying]).problems, ["changes exclude_tags_mode"]
    )


def test_an_update_that_keeps_a_deny_list_is_not_stale():
    objects = [remote("metric", "http.duration", metric_type="distribution", exclude_tags_mode=True, tags=["user"])]
    left = refresh(planned([metric()], objects), objects)
    assert (describe(left), left.problems) == (["update metric http.duration http.duration"], ())


def test_only_changed_objects_are_read_again():
    made = plan_of(change("keep slo a", "1"), change("update slo b", "2", {"name": "b"}), change("create slo c"))
    assert [(found.key, found.id, found.body) for found in documents_of(made)] == [
        ("b", "2", {"name": "b"}),
        ("c", "", {}),
    ]


def test_a_file_keeps_what_a_change_waits_for():
    part = change("update monitor a", "1", {}, read="hash", level=2, unknown=("x",), after="page", reason="was b")
    saved = Saved(plan_of(part, ids=(((Kind.SLO, "a:b"), "s"),)), "target", "2026-01-01T00:00:00+00:00")
    assert from_text(to_text(saved), "plan.json", "target") == saved
