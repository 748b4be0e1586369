"""One matcher decides whether a downtime mutes an alert, for the evaluator, the watcher and drills."""

import pytest

from sightline_datadog.evaluate.scopes import list_scope_tags, matches_scope, selects_monitor
from sightline_datadog.monitor_groups import list_states

TAGS = frozenset({"service:web", "env:prod", "host:web-1", "team:a", "team:b", "urgent", "route:GET /a (v2)"})
SCOPES = {
    "*": True,
    "service:web": True,
    "service:Web": True,
    "service:web,env:prod": True,
    "service:web, env:dev": False,
    "service:web env:prod": True,
    "service:web AND env:dev": False,
    "service:web AND (env:dev OR env:qa)": False,
    "service:web AND (env:prod OR env:qa)": True,
    "service:web AND (env:prod OR (env:qa AND zone:a AND host:b))": True,
    "service:web AND NOT (env:prod OR env:qa)": False,
    "env:(dev OR prod)": True,
    "host:web-*": True,
    "host:*-2": False,
    "service:web AND -env:prod": False,
    "service:web AND -env:(dev OR staging)": True,
    "-zone:a": True,
    "team:(a AND b)": True,
    "team:(a AND c)": False,
    "team:(a b)": True,
    "team:(a,b)": True,  # `team:(a AND b)`, split into the list of API v1 and joined again
    "route:GET /a (v2) AND env:prod": True,
    'route:"GET /a (v2)" AND env:prod': True,
    "route:GET /a (v2),env:prod": True,
    "urgent AND env:prod": True,
    "web": False,
    "team:pay": False,
    "env:prod AND (": None,
}


@pytest.mark.parametrize("scope", SCOPES)
def test_a_scope_matches_by_the_syntax_of_searches(scope):
    """The examples follow https://docs.datadoghq.com/monitors/downtimes/#downtime-scope-syntax."""
    assert matches_scope(scope, TAGS) is SCOPES[scope]


@pytest.mark.parametrize("scope", [scope for scope, mutes in SCOPES.items() if mutes])
def test_an_index_of_scopes_asks_only_for_tags_that_a_match_has(scope):
    assert set(list_scope_tags(scope)) <= TAGS


@pytest.mark.parametrize(
    ("scope", "answer"),
    [
        ("host:a", None),
        ("-host:a", None),
        ("NOT (host:a OR host:b)", None),
        ("host:a AND -zone:b", None),
        ("env:dev AND host:a", False),
        ("env:prod AND (env:prod OR host:a)", True),
    ],
)
def test_a_scope_is_undecided_only_if_the_varying_tags_matter(scope, answer):
    assert matches_scope(scope, frozenset({"env:prod"}), frozenset({"host", "zone"})) is answer


@pytest.mark.parametrize(("envs", "muted"), [("(env:dev OR env:qa)", False), ("(env:prod OR env:qa)", True)])
@pytest.mark.parametrize("is_split", [False, True])
def test_a_group_is_muted_by_the_whole_scope_also_if_silenced_repeats_its_terms(envs, muted, is_split):
    scope = ["service:web", envs] if is_split else [f"service:web AND {envs}"]
    monitor = {
        "id": 1,
        "name": "errors",
        "state": {"groups": {"env:prod,service:web": {"status": "Alert"}}},
        "matching_downtimes": [{"scope": scope}],
        "options": {"silenced": dict.fromkeys(scope)},
    }
    assert [state.muted for state in list_states(monitor)] == [muted]


@pytest.mark.parametrize(
    ("selector", "selects"),
    [
        ({"monitor_id": 7}, True),
        ({"monitor_id": 8, "monitor_tags": ["*"]}, False),
        ({"monitor_id": None, "monitor_tags": ["*"]}, True),
        ({"monitor_tags": ["team:a", "env:prod"]}, True),
        ({"monitor_tags": ["team:a", "env:dev"]}, False),
    ],
)
def test_a_downtime_selects_a_monitor_by_its_id_or_by_all_tags(selector, selects):
    assert selects_monitor(selector, "7", TAGS) is selects
