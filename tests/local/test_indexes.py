"""Indexes find what a comparison with every object finds, and little else."""

from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest

from sightline_datadog.evaluate.tag_filters import by_key, matches
from sightline_local.config.database import Database
from sightline_local.config.objects import Index, Objects
from sightline_local.corrections import find_corrections
from sightline_local.evaluator.downtimes import ActiveDowntimes
from sightline_local.tag_index import SelectorIndex, TagIndex, list_required_tags
from tests.local import examples
from tests.local.kit import NOW, Running, query

TAG_SETS = [("env:prod", f"host:h{number}") for number in range(30)] + [("host:a", "host:b", "on")]
BY_TEAM = Index("monitor", lambda monitor: monitor["teams"])


@pytest.fixture
def objects() -> Iterator[Objects]:
    with closing(Database(None)) as database:
        yield Objects(database, lambda: 0)


@pytest.mark.parametrize(
    ("text", "candidates"),
    [
        ("env:prod,host:h1", 1),
        ("HOST:H1", 1),
        ('host:"h1"', 1),
        ("host:h1*", 11),
        ("host:h1 OR host:h2", 2),
        ("host IN (a, b, h3)", 2),
        ("env:prod AND NOT host:h1", 30),
        ("host:none", 0),
        *((text, 31) for text in ("*", "on", "host:*1", "!host:h1", "host NOT IN (a)", "host:$host", "host:h1 OR on")),
    ],
)
def test_candidates_include_all_matches(text: str, candidates: int) -> None:
    """The most selective tag decides, also for items that are added after it was indexed."""
    where = query(f"sum:hits{{{text}}}").where
    index = TagIndex(lambda tags, key: by_key(tags).get(key.lower(), ()), TAG_SETS[:5])
    index.find_candidates(where)
    for tags in TAG_SETS[5:]:
        index.add(tags)
    found = index.find_candidates(where)
    expected = [tags for tags in TAG_SETS if matches(where, by_key(tags))]
    assert [tags for tags in found if tags in expected] == expected
    assert len(found) == candidates
    assert all(set(list_required_tags(where)) <= set(tags) for tags in expected)


def test_selectors_are_found_by_their_rarest_tag() -> None:
    """A tag that all require makes none a candidate; a selector without tags always is one."""
    index = SelectorIndex([*TAG_SETS, ()], lambda tags: tags)
    assert index.find_candidates(TAG_SETS[7]) == [TAG_SETS[7], ()]


def test_indexes_and_results_follow_changes(objects: Objects) -> None:
    """After an update or a deletion nothing outdated is found, and the order stays that of creation."""
    for name in "cba":
        objects.put("monitor", name, {"id": name, "teams": ["x", "x"]})
    assert len(objects.find(BY_TEAM, "x")) == 3
    assert objects.derive("monitor", list) is objects.derive("monitor", list)
    objects.put("monitor", "a", {"id": "a", "teams": ["y"]})
    objects.put("monitor", "c", {"id": "c", "teams": ["y"]})
    assert objects.derive("monitor", list) == [objects.get("monitor", name) for name in "cba"]
    assert [objects.delete("monitor", "b") for _ in range(2)] == [True, False]
    assert objects.find(BY_TEAM, "x") == []
    assert (
        objects.find(BY_TEAM, "y") == objects.derive("monitor", list) == Objects(objects._database, int).all("monitor")
    )


def test_corrections_apply_by_id_or_query(objects: Objects) -> None:
    """Queries apply with or without a tag that can be indexed; invalid ones never do."""
    objects.put("slo", "1", {"id": "1", "tags": ["Team:Shop", "env:prod"]})
    applying = [{"slo_id": "1"}, *({"slo_query": text} for text in ("team:shop env:prod", "team:s*", "-team:pay"))]
    others = [{"slo_id": "2"}, *({"slo_query": text} for text in ("team:shop env:dev", "team:pay", "("))]
    for number, attributes in enumerate(applying + others):
        objects.put("slo_correction", str(number), {"attributes": attributes})
    assert find_corrections(objects, "1") == applying


@pytest.mark.parametrize(
    ("fields", "muted"),
    [
        ({}, "ab"),
        ({"scope": ["env:prod", "host:a"]}, "a"),
        ({"scope": ["-host:a"]}, "b"),
        ({"scope": ["env:p* AND host:(b OR c)"]}, "b"),
        ({"monitor_id": 1}, "ab"),
        ({"monitor_id": 2}, ""),
        ({"monitor_tags": ["team:shop"], "scope": ["host:b"]}, "b"),
        ({"monitor_tags": ["host:a"]}, ""),
        ({"end": NOW}, ""),
        ({"scope": ["service:web"]}, "ab"),
        ({"scope": ["-service:web"]}, ""),
        ({"scope": ["status:500"]}, ""),
    ],
)
def test_downtimes_mute_the_groups_of_their_scope(fields: dict[str, Any], muted: str) -> None:
    """The ID, the tags of the monitor, its query and the group all count, and are not mixed up."""
    body = dict.fromkeys(("monitor_id", "start", "end", "canceled", "recurrence", "mute_first_recovery_notification"))
    body |= {"scope": ["*"], "monitor_tags": ["*"], "notify_end_types": [], **fields}
    query = "sum(last_5m):sum:hits{service:web,status:500} by {host} / sum:hits{service:web} by {host} > 1"
    monitor = {"id": 1, "tags": ["team:shop"], "type": "query alert", "query": query}
    find_muting = ActiveDowntimes([body], NOW).match(monitor)
    assert "".join(host for host in "ab" if find_muting(("env:prod", f"host:{host}"))) == muted


@pytest.mark.slow
def test_requests_for_one_object_do_not_list_all(backend: Running, monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise a push, which sends a request for each object, takes quadratic time."""
    monkeypatch.delattr(Objects, "all")
    monitor = backend.api("POST", "/api/v1/monitor", examples.monitor())["id"]
    slo = backend.api("POST", "/api/v1/slo", examples.slo())["data"][0]["id"]
    downtime = backend.api("POST", "/api/v2/downtime", examples.downtime_v2())["data"]["id"]
    gate = backend.api("POST", "/api/v2/deployment_gates", examples.gate())["data"]["id"]
    backend.api("GET", f"/api/local/v1/slos/{slo}")
    backend.api("GET", "/api/v1/query?query=sum:hits{*}")
    for path in (f"v1/monitor/{monitor}", f"v1/slo/{slo}", f"v2/downtime/{downtime}", f"v2/deployment_gates/{gate}"):
        for method in ("GET", "DELETE"):
            assert backend.send("api", method, f"/api/{path}").status < 300
