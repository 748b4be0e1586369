"""Which change a plan has for each document and object, and in which order."""

from dataclasses import replace

import pytest

from sightline_core.diagnostics import Diagnostic
from sightline_datadog.documents import Kind
from sightline_datadog.ownership import Mark, read_mark
from sightline_datadog.sync.order import creation_levels, deletion_levels
from sightline_datadog.sync.plan import COPY, NOT_IN_FILES, combine, level_deletions
from sightline_datadog.sync.repositories import OTHER_REPOSITORY
from sightline_datadog.sync.target_filter import drop_other_deletions, leave_deletions, select_targets
from tests.datadog.sync.builders import (
    PAGE,
    WINDOW,
    address,
    alert,
    assert_findings,
    by_hand,
    change,
    declared,
    describe,
    moved,
    plan_of,
    planned,
    pushed,
    remote,
)
from tests.datadog.test_sync import metric, monitor, slo
from tests.support.tables import table

A, B = alert("a"), alert("b")
RENAMED = replace(A, key="b")
LOGS = {"type": "log alert", "query": 'logs("*").index("*").rollup("count").last("5m") > 1'}
QUIET = declared("downtime a", scope="*", message="quiet", monitor_identifier={"monitor_tags": ["*"]})
CORRECTION = declared("slo_correction a", slo_id="s", category="Other", start=1, duration=60)
REPLACED = "after its replacement exists"
DUPLICATE = "duplicate of another managed object"


@table(
    ("documents", "objects", "changes"),
    {
        "new": ([A], [], {"create monitor a": ""}),
        "unchanged": ([A], [pushed(A)], {"keep monitor a 1": ""}),
        "edited in Datadog": ([A], [pushed(A, name="x")], {"update monitor a 1": ""}),
        "not in the files": ([B], [pushed(A)], {"create monitor b": "", "delete monitor a 1": NOT_IN_FILES}),
        "destroyed": ([], [pushed(A)], {"delete monitor a 1": ""}),
        "of another project": ([], [pushed(A, project="shop-2"), by_hand(B, "2")], {}),
        "the older duplicate stays": (
            [A],
            [pushed(A, "10"), pushed(A, "9")],
            {"keep monitor a 9": "", "delete monitor a 10": DUPLICATE},
        ),
        "without numbers, the time of creation tells the older": (
            [slo()],
            [pushed(slo(), "a", created_at=2), pushed(slo(), "b", created_at=1)],
            {"keep slo pay b": "", "delete slo pay a": DUPLICATE},
        ),
        "a clone": (
            [A],
            [pushed(A), pushed(A, "2", name="mine")],
            {"keep monitor a 1": "", "unmanaged monitor a 2": COPY},
        ),
        "a clone of the same second": (
            [slo()],
            [pushed(slo(), "a", name="slo pay (copy)"), pushed(slo(), "b")],
            {"keep slo pay b": "", "unmanaged slo pay a": COPY},
        ),
        "another type": (
            [A],
            [pushed(A, **LOGS)],
            {"create monitor a": "replaces 1, because Datadog cannot change its type", "delete monitor a 1": REPLACED},
        ),
        "an interrupted replacement": (
            [A],
            [pushed(A, name="old", **LOGS), pushed(A, "2")],
            {"keep monitor a 2": "", "delete monitor a 1": DUPLICATE},
        ),
        "a replacement ignores strangers of its title": (
            [A],
            [pushed(A, **LOGS), by_hand(A, "2")],
            {"create monitor a": "replaces 1, because Datadog cannot change its type", "delete monitor a 1": REPLACED},
        ),
        "renamed, by title": ([RENAMED], [pushed(A)], {"update monitor b 1": "was a"}),
        "renamed, by ID": ([replace(B, id="1")], [pushed(A)], {"update monitor b 1": "was a"}),
        "the ID comes before the title": (
            [replace(RENAMED, id="2")],
            [pushed(A), pushed(alert("c"), "2")],
            {"update monitor b 2": "was c", "delete monitor a 1": NOT_IN_FILES},
        ),
        "no rename to another type": (
            [replace(RENAMED, id="1")],
            [pushed(A, **LOGS)],
            {"create monitor b": "", "delete monitor a 1": NOT_IN_FILES},
        ),
        "no rename if two documents have the title": (
            [RENAMED, replace(A, key="c")],
            [pushed(A)],
            {"create monitor b": "", "create monitor c": "", "delete monitor a 1": NOT_IN_FILES},
        ),
        "no rename of what is declared": ([A, RENAMED], [pushed(A)], {"keep monitor a 1": "", "create monitor b": ""}),
        "no rename onto a key that has an object": (
            [RENAMED, replace(A, key="c")],
            [pushed(A), pushed(RENAMED, "2")],
            {"keep monitor b 2": "", "update monitor c 1": "was a"},
        ),
        "no rename by the message of a downtime": (
            [replace(QUIET, key="b")],
            [pushed(QUIET)],
            {"create downtime b": "", "delete downtime a 1": NOT_IN_FILES},
        ),
        "moved from another project": (
            [A],
            [replace(pushed(A, project="old"), mark=Mark("shop", *A.address), former=Mark("old", *A.address))],
            {"update monitor a 1": "was a in old"},
        ),
        "pushed anew before the move was declared": (
            [B],
            [replace(pushed(A), mark=Mark("shop", *B.address), former=Mark("shop", *A.address)), pushed(B, "2")],
            {"update monitor b 1": "was a", "delete monitor b 2": DUPLICATE},
        ),
        "a field that Datadog cannot remove": (
            [CORRECTION],
            [pushed(CORRECTION, rrule="FREQ=DAILY")],
            {
                "create slo_correction a": "replaces 1, because Datadog cannot change it this way",
                "delete slo_correction a 1": REPLACED,
            },
        ),
        "an older name of the type": ([A], [pushed(A, type="metric alert")], {"keep monitor a 1": ""}),
        "a stranger with the message of a downtime": ([QUIET], [by_hand(QUIET)], {"create downtime a": ""}),
        "a moved clone": (
            [B],
            [
                replace(original, mark=Mark("shop", *B.address), former=original.mark)
                for original in (pushed(A), pushed(A, "2", name="mine"))
            ],
            {"update monitor b 1": "was a", "unmanaged monitor b 2": COPY},
        ),
        "a metric with percentiles": ([metric()], [], {"create metric http.duration": "all tags stay queryable"}),
        "a metric that needs nothing": ([declared("metric m", metric_type="gauge")], [], {"keep metric m": ""}),
    },
)
def test_each_object_gets_a_change_and_its_reason(documents, objects, changes):
    made = planned(documents, objects)
    assert list(zip(describe(made), (change.reason for change in made.changes), strict=True)) == list(changes.items())
    assert not made.blocked


@table(
    ("options", "changes", "findings"),
    {
        "deleted": ({}, ["create monitor pay-fast", "delete slo pay s"], ["error"]),
        "not a target": ({"others": [(Kind.SLO, "pay")]}, ["create monitor pay-fast"], []),
        "of a kind that is not managed": ({"kinds": [Kind.MONITOR]}, ["create monitor pay-fast"], []),
    },
)
def test_a_reference_to_an_undeclared_object_holds_while_that_stays(options, changes, findings):
    made = planned([monitor()], [pushed(slo(), "s")], **options)
    assert describe(made) == changes
    assert_findings(made.problems, findings)


def test_a_reference_to_a_moved_key_names_the_new_one():
    assert_findings(planned([monitor(), slo("bills")], [], moves=moved("slo pay bills")).problems, ["bills"])


def test_a_reference_to_nothing_is_an_error_also_for_a_kind_that_is_not_managed():
    assert planned([monitor()], [], kinds=[Kind.MONITOR]).blocked


def test_the_users_of_a_replaced_object_are_updated():
    objects = [pushed(slo(), "s", type="monitor"), pushed(monitor(), ids={(Kind.SLO, "pay"): "s"})]
    assert describe(planned([slo(), monitor()], objects)) == [
        "create slo pay",
        "update monitor pay-fast 1",
        "delete slo pay s",
    ]


def test_a_metric_is_compared_with_its_configuration():
    denying = remote("metric", "http.duration", **metric("env").body, exclude_tags_mode=True)
    assert_findings(planned([metric("env")], [denying]).problems, ["warning DDP006"])


def test_clones_of_other_kinds_are_not_listed():
    assert planned([], [pushed(A), pushed(A, "2", name="mine")], kinds=[Kind.SLO]).changes == ()


@pytest.mark.parametrize(("recorded", "written"), [("", "us/shop"), ("them/shop", "them/shop")])
def test_the_first_recorded_repository_stays(recorded, written):
    (update,) = planned([A], [pushed(A, repository=recorded, name="x")], repository="us/shop").changes
    assert read_mark(Kind.MONITOR, update.body).repository == written


def test_an_update_is_completed_and_a_deletion_has_the_fields_of_its_path():
    rule = remote("deployment_rule r", "r", gate_id="g", name="r")
    update, deletion = planned([A], [pushed(A, name="x", options={"of_tomorrow": 1}), rule]).changes
    assert (update.body["options"], deletion.body) == ({"of_tomorrow": 1}, {"gate_id": "g"})


@table(
    ("page_tags", "part_tags", "exists", "after"),
    {
        "a window loses its handles": (PAGE, WINDOW, True, "page"),
        "a new window has none to lose": (PAGE, WINDOW, False, ""),
        "the window of another SLO": (PAGE, ["slo:pay-api", "part:window"], True, ""),
        "a ticket": (PAGE, ["slo:pay"], True, ""),
        "a page that is not combined": (["slo:pay", "severity:page"], WINDOW, True, ""),
    },
)
def test_a_window_is_updated_after_its_combined_page(page_tags, part_tags, exists, after):
    page = alert("page", type="composite", query="${monitor:a} && 7", tags=page_tags)
    made = planned([alert("a", tags=part_tags), page], [pushed(alert("a", message="@ops"))] if exists else [])
    first, second = made.changes
    assert [(first.key, first.after), (second.key, second.after)] == (
        [("page", ""), ("a", "page")] if after else [("a", ""), ("page", "")]
    )
    assert first.level < second.level


@table(
    ("references", "levels"),
    {
        "metrics and gates come first": ({"metric m": "", "deployment_gate g": "", "slo a": ""}, [0, 0, 1]),
        "a chain": ({"monitor c": "${slo:b}", "slo b": "${monitor:a}", "monitor a": ""}, [3, 2, 1]),
        "the highest counts": ({"slo a": "", "slo b": "${slo:a}", "slo c": "${slo:a} ${slo:b}"}, [1, 2, 3]),
        "what is not pushed does not count": ({"slo b": "${slo:a}", "slo a": "${slo:other}"}, [2, 1]),
        "itself": ({"monitor a": "${monitor:a}"}, [1]),
        "a cycle ends": ({"monitor a": "${monitor:b}", "monitor b": "${monitor:a}"}, [2, 1]),
    },
)
def test_an_object_is_created_above_what_it_references(references, levels):
    found = creation_levels([declared(name, query=query) for name, query in references.items()])
    assert [found[address(name)] for name in references] == levels


@table(
    ("body", "level"),
    {
        "in a query": ({"query": "12 && 34"}, 1),
        "as a number in a list": ({"monitor_ids": [12]}, 1),
        "deep inside": ({"widgets": [{"definition": {"alert_id": "12"}}]}, 1),
        "part of a longer ID": ({"query": "123 && a-12", "monitor_ids": [120]}, 0),
    },
)
def test_an_object_is_deleted_after_those_that_have_its_id(body, level):
    gone = [remote("monitor a", "12", id=12), remote("slo b", "s", **body)]
    assert deletion_levels(gone) == {"monitor/12": level, "slo/s": 0}


def test_within_a_level_kinds_are_created_in_order_and_deleted_in_reverse():
    assert describe(planned([B, A, slo("z")], [])) == ["create slo z", "create monitor a", "create monitor b"]
    names = ["slo a", "monitor b", "deployment_rule c", "dashboard d"]
    objects = [remote(name, str(10 + number)) for number, name in enumerate(names)] + [remote("monitor e", "9")]
    assert [change.key for change in planned([], objects).changes] == ["d", "c", "e", "b", "a"]


def test_deletions_of_several_project_names_get_common_levels():
    objects = [remote("slo a", "s"), remote("monitor b", "7", query="s"), remote("dashboard c", "d", text="7")]
    plans = [
        plan_of(change("delete slo a", "s"), change("update dashboard c", "d", level=5)),
        plan_of(change("delete monitor b", "7")),
    ]
    assert [[change.level for change in part.changes] for part in level_deletions(plans, objects)] == [[1, 5], [0]]


def test_a_combined_plan_has_all_changes_and_problems_with_their_projects():
    first = plan_of(change("create slo a"))
    second = plan_of(change("create slo b"), project="more", problems=(Diagnostic.error(OTHER_REPOSITORY, "no"),))
    assert combine([first], "both") is first
    both = combine([first, second], "both")
    assert [change.label for change in both.changes] == ['slo a  "a" in shop', 'slo b  "b" in more']
    assert (both.project, both.blocked, [part.project for part in both.parts]) == ("both", True, ["shop", "more"])


@table(
    ("patterns", "selected", "deleted"),
    {
        "none": ([], "a b c", "d dd"),
        "with references": (["monitor.c"], "a b c", ""),
        "without users": (["slo.b"], "a b", ""),
        "a whole name": (["monitor.d"], "", "d"),
        "any pattern": (["monitor.a", "*.d*"], "a", "d dd"),
        "capitals count": (["monitor.D", "monitor.A"], "", ""),
    },
)
def test_targets(patterns, selected, deleted):
    documents = [
        declared("monitor a", message="${monitor:a} ${slo:elsewhere}"),
        declared("slo b", query="${monitor:a}"),
        declared("monitor c", query="${slo:b}"),
    ]
    assert [document.key for document in select_targets(documents, patterns)] == selected.split()
    made = plan_of(change("create slo b"), change("delete monitor d"), change("delete monitor dd"))
    assert [change.key for change in drop_other_deletions(made, patterns).changes] == ["b", *deleted.split()]


def test_no_delete_lists_what_it_leaves():
    made = plan_of(change("update slo a"), change("delete slo b"))
    assert describe(leave_deletions(made)) == ["update slo a", "unmanaged slo b"]
