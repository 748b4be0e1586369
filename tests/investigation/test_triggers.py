"""When a fault began, and which change fits that time. Times are given in seconds."""

import random

import numpy as np
import pytest

from sightline_investigation.change_events import list_nearby, list_searched, merge_changes
from sightline_investigation.model import Cause, ChangeEvent, Question, Window
from sightline_investigation.triggers import (
    Samples,
    choose_surge,
    choose_trigger,
    is_convincing,
    locate_onset,
    locate_rise,
)
from tests.support.tables import table

ONSET = Window(1_000_000, 1_002_000)
WINDOW = Window(1_000_000, 1_300_000)


def change(service, at, kind="release", until=None, **fields):
    return ChangeEvent(kind, at * 1000, service, finished_at=until and until * 1000, **fields)


def seen(service, at, **fields):
    return change(service, at, seen=True, **fields)


@table(
    "done, fits",
    {
        "a version just before": (seen("bank", 985), True),
        "one that worked at first": (seen("bank", 984), False),
        "one whose rollout reaches the onset": (seen("bank", 700, until=985), True),
        "within the error of clocks": (seen("bank", 1007), True),
        "after the onset": (seen("bank", 1008), False),
        "a flag that takes two minutes to arrive": (change("bank", 880, "flag"), True),
        "an earlier one": (change("bank", 879, "flag"), False),
        "a deployment that is reported a minute late": (change("bank", 1062), True),
        "a rollback": (change("bank", 1063), False),
        "pods that are removed after the onset": (change("bank", 1008, "kubernetes"), False),
        "a caller, at the very time": (change("web", 985, "configuration"), True),
        "a caller, a little earlier": (change("web", 984, "configuration"), False),
        "a caller's long rollout": (seen("web", 700, until=1200), False),
        "a flag of no service, at the very time": (change("", 1000, "flag"), True),
        "one a minute earlier": (change("", 940, "flag"), False),
        "a service off the path": (seen("mail", 1000), False),
        "traffic": (seen("bank", 1000, kind="traffic"), False),
    },
)
def test_a_trigger_is_on_the_failing_path_and_fits_the_onset(done, fits):
    assert choose_trigger([done], ONSET, ["bank"], ["web"]) == (done if fits else None)


def test_a_vague_onset_fits_only_the_changes_of_a_suspect():
    own, callers = seen("bank", 1000), seen("web", 1000)
    assert [choose_trigger([done], Window(950_000, 1_011_000), ["bank"], ["web"]) for done in (own, callers)] == [
        own,
        None,
    ]


@table(
    "best, other",
    {
        "the exact time": (change("db", 999), change("bank", 900)),
        "the more suspect service": (change("bank", 990), change("db", 1000)),
        "a suspect before the path": (change("bank", 900, "flag"), change("web", 1000)),
        "the change before its repair": (change("bank", 900, "flag"), change("bank", 1040, "flag")),
        "the nearer one": (change("bank", 1000, "flag"), change("bank", 990)),
    },
)
def test_which_of_two_changes_is_the_trigger(best, other):
    for changes in ([best, other], [other, best]):
        assert choose_trigger(changes, ONSET, ["bank", "db"], ["web"]) == best


@table(
    "trigger, sure",
    {
        "a flag that took a minute to arrive": (change("bank", 940, "flag"), False),
        "one that took half a minute": (change("bank", 975, "flag"), True),
        "a report after the onset": (change("bank", 1008), False),
        "a long rollout": (seen("bank", 700, until=1200), False),
        "a flag of no service": (change("", 1000, "flag"), False),
    },
)
def test_which_trigger_is_sure_enough_to_be_undone(trigger, sure):
    assert choose_trigger([trigger], ONSET, ["bank"]) == trigger
    assert is_convincing(trigger, ONSET) == sure


@table(
    "service, at, fits",
    {"long before": ("web", 300, True), "after the fault": ("web", 1018, False), "elsewhere": ("jobs", 990, False)},
)
def test_a_rise_of_traffic_may_take_long_to_reach_a_limit(service, at, fits):
    surge = seen(service, at, kind="traffic")
    assert choose_surge([change("web", 990), surge], ONSET, ["web"]) == (surge if fits else None)


def locate(bad):
    starts = np.arange(len(bad)) * 1000
    return locate_onset(Samples(starts, starts + 100, np.ones(len(bad)), bad), WINDOW)


@pytest.mark.parametrize("share", [1, 0.5, 0.1])
def test_the_true_onset_is_within_the_located_times(share):
    draw = random.Random(1).random
    onsets = [locate([draw() < (share if second >= 300 else 0.005) for second in range(600)]) for _ in range(50)]
    assert sum(onset.start <= 300_000 <= onset.end for onset in onsets) >= 48
    assert np.median([onset.seconds for onset in onsets]) <= 12 / share


@table("bad", {"none is bad": [0] * 50, "all are": [1] * 50, "a recovery": [1] * 25 + [0] * 25})
def test_without_a_rise_no_change_fits(bad):
    assert choose_trigger([change("bank", 1000), change("bank", 10)], locate(bad), ["bank"]) is None


def test_without_a_baseline_the_onset_is_around_the_start_of_the_window():
    assert locate([]) == Window(940_000, 1_060_000)


@table(
    "before",
    {
        "steady traffic": range(0, 300_000, 2000),
        "earlier faults are left out": [*range(-900_000, -600_000, 2000), *range(200_000, 300_000, 2000)],
        "traffic was a little higher lately": [*range(-9_000_000, 0, 2200), *range(0, 300_000, 1500)],
    },
)
def test_traffic_rises_where_requests_begin_to_come_faster(before):
    times = [*before, *range(300_000, 400_000, 250)]
    assert locate_rise(times, np.ones(len(times)), 0.5, 4) == 300_000


REPORTED = {"value": "2", "author": "deploy-bot", "commit": "abc1234", "link": "https://git.example.com/c"}
SEEN = seen("bank", 1000, value="2", previous="1", until=1040)


@table(
    "reports, shown, expected",
    {
        "only seen": ([], SEEN, [("2", 1000, "")]),
        "reported too": ([change("bank", 1050, **REPORTED)], SEEN, [("2", 1000, "deploy-bot")]),
        "a pipeline that began long before": ([change("bank", 600, **REPORTED)], SEEN, [("2", 1000, "deploy-bot")]),
        "one that stopped the old version first": (
            [change("bank", 900, **REPORTED)], seen("bank", 1000, value="2", until=920), [("2", 920, "deploy-bot")]
        ),
        "under another name": (
            [change("bank", 1050, **REPORTED | {"value": "abc1234"})], SEEN, [("2", 1000, "deploy-bot")]
        ),
        "the same version before a nearer one": (
            [change("bank", 1010, value="3"), change("bank", 1050, **REPORTED)], SEEN,
            [("2", 1000, "deploy-bot"), ("3", 1010, "")],
        ),
        "the rollback": ([change("bank", 1050, value="1", author="ops")], SEEN, [("2", 1000, ""), ("1", 1050, "ops")]),
        "another service": ([change("web", 1050, value="7")], SEEN, [("2", 1000, ""), ("7", 1050, "")]),
        "another environment": ([change("bank", 1050, env="staging", **REPORTED)], SEEN, [("2", 1000, "")]),
        "long before or after": ([change("web", 99), change("web", 1360)], SEEN, [("2", 1000, "")]),
    },
)  # fmt: skip
def test_a_change_that_is_reported_and_seen_is_listed_once(reports, shown, expected):
    changes = merge_changes(Question(reported_changes=tuple(reports)), [shown], "prod", WINDOW)
    assert [(row.value, row.at // 1000, row.author) for row in changes] == expected


@table(
    "last_request, replaced_by",
    {"its last request is in the newest interval": (1125, "1"), "it goes on serving beside a canary": (1290, "")},
)
def test_a_reported_successor_that_has_just_been_seen_replaces_a_version(last_request, replaced_by):
    shown = [SEEN, seen("bank", 1100, value="1", previous="2", until=last_request)]
    question = Question(reported_changes=(change("bank", 1100, value="1"),))
    assert [row.replaced_by for row in merge_changes(question, shown, "prod", WINDOW)] == [replaced_by, ""]


def test_nearby_changes_leave_out_triggers_and_begin_with_the_failing_path():
    trigger, own, caller, far, near = (
        change(*row) for row in (("bank", 1000), ("bank", 500), ("web", 700), ("ads", 900), ("mail", 1001))
    )
    cause = Cause("bank", "", 1, (), ("web", "bank"), trigger=trigger)
    assert list_nearby([far, near, caller, own, trigger], [cause], WINDOW.start) == (own, caller, near, far)


def test_files_are_not_said_to_have_been_searched_for_reports():
    assert list_searched(Question(), ["versions"]) == ("versions",)
    assert list_searched(Question(reported_changes=()), ["versions"]) == ("deployments", "change events", "versions")
