"""What an update sends besides its document, so that it changes only what the plan shows."""

from sightline_datadog.documents import Kind
from sightline_datadog.sync.comparison import LOST, list_effects, merge
from sightline_datadog.sync.metric_tags import UNUSED_TAG, find_unapplied, new_configuration
from sightline_datadog.sync.updates import complete
from tests.datadog.sync.builders import assert_findings, declared
from tests.support.tables import table

ROLES = {"restricted_roles": ["admins"]}
WEEK, MONTH = {"timeframe": "7d", "target": 99}, {"timeframe": "30d", "target": 99.5, "warning": 99.9}
BOTH, DAILY = {"thresholds": [WEEK, MONTH]}, {"rrule": "FREQ=DAILY"}


@table(
    ("body", "remote", "sent"),
    {
        "empty fields would end mutes and roles": (
            {"assets": [], "restricted_roles": None, "options": {"silenced": {}}},
            {},
            {"options": {}},
        ),
        "own mutes and roles": ({"restricted_roles": [], "options": {"silenced": {"*": None}}}, {}, None),
        "the extras of the same asset": (
            {"assets": [{"url": "a", "name": "new"}, {"url": "c"}]},
            {
                "assets": [
                    {"url": "a", "name": "old", "options": {"x": 1}, "template_variables": None},
                    {"url": "b", "options": {"y": 1}},
                ]
            },
            {"assets": [{"url": "a", "name": "new", "options": {"x": 1}}, {"url": "c"}], "options": {}},
        ),
        "only unknown options stay": (
            {},
            {"options": {"new": 1, "unset": None, "renotify_interval": 5}},
            {"options": {"new": 1}},
        ),
        "an own option wins": ({"options": {"new": 2}}, {"options": {"new": 1}}, None),
        "unknown options inside known ones": (
            {"options": {"thresholds": {"critical": 2}}},
            {"options": {"thresholds": {"critical": 1, "warning": 0, "new": 1}, "threshold_windows": {"new": 1}}},
            {"options": {"thresholds": {"critical": 2, "new": 1}}},
        ),
        "a scope is no unknown option": (
            {"options": {"silenced": {"a": 1}}},
            {"options": {"silenced": {"b": 1}}},
            None,
        ),
    },
)
def test_a_monitor(body, remote, sent):
    assert complete(Kind.MONITOR, {"type": "query alert", **body}, remote) == {"type": "query alert", **(sent or body)}


@table(
    ("kind", "body", "remote", "added"),
    {
        "a test stays paused": (
            "synthetics",
            {},
            {"status": "paused", "locations": ["a"]},
            {"status": "paused", "locations": ["a"], "options": {}},
        ),
        "unless it says so": ("synthetics", {"status": "live"}, {"status": "paused"}, {"options": {}}),
        "its steps are emptied": ("synthetics", {}, {"steps": [{}]}, {"steps": [], "options": {}}),
        "or replaced": ("synthetics", {"steps": [{"name": "a"}]}, {"steps": [{}]}, {"options": {}}),
        "its unknown options stay": (
            "synthetics",
            {"type": "api"},
            {"options": {"new": 1, "tick_every": 60}},
            {"options": {"new": 1}},
        ),
        "the server's default stays": (
            "synthetics",
            {"type": "api"},
            *[{"options": {"bits_ai_auto_investigate": False}}] * 2,
        ),
        "the primary timeframe": (
            "slo",
            BOTH,
            {"timeframe": "30d"},
            {"timeframe": "30d", "target_threshold": 99.5, "warning_threshold": 99.9},
        ),
        "without a warning": ("slo", BOTH, {"timeframe": "7d"}, {"timeframe": "7d", "target_threshold": 99}),
        "an own primary timeframe": ("slo", BOTH | {"timeframe": "7d"}, {"timeframe": "30d"}, {}),
        "a single timeframe": ("slo", {"thresholds": [WEEK]}, {"timeframe": "7d"}, {}),
        "the primary one goes": ("slo", BOTH, {"timeframe": "90d"}, {}),
        "a plain dashboard": ("dashboard", {}, {}, {}),
        "a locked one": ("dashboard", {}, *[{"is_read_only": True, "experience_type": "a"}] * 2),
        "its roles lock it": ("dashboard", {}, {"is_read_only": True, **ROLES}, {}),
        "own roles lock it": ("dashboard", ROLES, {"is_read_only": True}, {}),
        "its tags are emptied": ("dashboard", {}, {"tags": ["team:a"]}, {"tags": []}),
        "own values win": (
            "dashboard",
            {"tags": ["team:b"], "experience_type": "b"},
            {"tags": ["team:a"], "experience_type": "a"},
            {},
        ),
        "a powerpack's layout stays": (
            "powerpack",
            {"group_widget": {}},
            *[{"group_widget": {"layout": {"x": 1}}}] * 2,
        ),
        "an own layout wins": (
            "powerpack",
            {"group_widget": {"layout": {"x": 2}}},
            {"group_widget": {"layout": {"x": 1}}},
            {},
        ),
        "no layout": ("powerpack", {"group_widget": {}}, {}, {}),
    },
)
def test_other_kinds(kind, body, remote, added):
    assert complete(Kind(kind), body, remote) == body | added


@table(
    ("schedule", "status", "current", "sent"),
    {
        "a later start stays": ({}, "scheduled", {"start": "9:00", "end": "10:00"}, {"start": "9:00", "end": None}),
        "a past start is not sent": ({"end": "11:00"}, "active", {"start": "9:00"}, {"end": "11:00"}),
        "an own start wins": ({"start": "8:00"}, "scheduled", {"start": "9:00"}, {"start": "8:00", "end": None}),
        "no start is known": ({}, "scheduled", {}, {"end": None}),
        "recurrences by position": (
            {"recurrences": [DAILY | {"start": "8:00"}, DAILY, DAILY]},
            "active",
            {"recurrences": [{"start": "9:00"}, {"start": "10:00"}]},
            {"recurrences": [DAILY | {"start": "8:00"}, DAILY | {"start": "10:00"}, DAILY]},
        ),
    },
)
def test_a_downtime(schedule, status, current, sent):
    assert complete(Kind.DOWNTIME, {"schedule": schedule}, {"status": status, "schedule": current}) == {
        "schedule": sent
    }


@table(("kind", "notes"), {"an SLO loses it": (Kind.SLO, [LOST]), "a monitor keeps it": (Kind.MONITOR, [])})
def test_an_unknown_field_that_is_left_out(kind, notes):
    assert [field.note for field in list_effects(kind, {"name": "a", "new": 1}, {"name": "a"})] == notes


def allow(*tags, **fields):
    return {
        "metric_type": "distribution",
        "include_percentiles": True,
        "exclude_tags_mode": False,
        "tags": list(tags),
    } | fields


def deny(*tags, **fields):
    return allow(*tags, exclude_tags_mode=True, **fields)


GAUGE = {"metric_type": "gauge", "exclude_tags_mode": False, "tags": ["env"]}
PLAIN = allow("env", include_percentiles=False)


@table(
    ("body", "remote", "sent", "findings"),
    {
        "an allow list grows": (allow("env"), allow("host"), allow("env", "host"), []),
        "percentiles come": (allow("env"), PLAIN, allow("env"), []),
        "percentiles stay": (PLAIN, allow("env"), allow("env"), []),
        "no percentiles": (PLAIN, PLAIN, PLAIN, []),
        "a deny list stays": (allow("env"), deny("user"), deny("user"), []),
        "a needed tag is denied": (
            allow("env", "host"),
            deny("env"),
            deny("env"),
            ["warning DDP006: metric m: queries cannot use the tags of its deny list: env;"],
        ),
        "a deny list is not applied": (deny("user"), allow("env"), allow("env"), ["it differs in user;"]),
        "nor shortened": (deny("a"), deny("a", "b"), deny("a", "b"), ["it differs in b;"]),
        "an equal deny list": (deny(), deny(UNUSED_TAG), deny(UNUSED_TAG), []),
        "the type stays": (allow("env"), GAUGE, GAUGE, ["it stays a gauge, and cannot become a distribution"]),
    },
)
def test_a_metric_never_loses_a_tag(body, remote, sent, findings):
    assert merge(Kind.METRIC, body, remote) == sent
    assert_findings(find_unapplied(declared("metric m", **body), remote), findings)


@table(
    ("name", "body", "sent", "findings"),
    {
        "percentiles": ("tracer.time", allow("env"), deny(UNUSED_TAG), []),
        "only tags": ("m", GAUGE, None, ["no allow list is created"]),
        "a trace metric": ("trace.web", allow("env"), None, ["trace metrics are not configured"]),
    },
)
def test_a_new_configuration_hides_no_tag(name, body, sent, findings):
    assert new_configuration(name, body) == sent
    assert_findings(find_unapplied(declared(f"metric {name}", **body), None), findings)
