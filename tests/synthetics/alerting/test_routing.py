"""Downtimes and notification rules that were made for checks, when these begin to page as one site."""

from dataclasses import replace
from typing import Any

import pytest

from sightline_datadog.documents import Kind
from sightline_datadog.ownership import Mark, marked
from sightline_datadog.sync.combined_pages import check_routing
from sightline_datadog.sync.losses import find_losses
from sightline_datadog.sync.plan import plan
from sightline_datadog.sync.remote import RemoteObject
from sightline_synthetics.alerting.compiler import compile_alerts
from sightline_synthetics.alerting.policy import Policy
from sightline_synthetics.check_model import Catalog, Check

CATALOG = Catalog({name: Check(name=name, owner="@slack-web", tags=("team:web", f"area:{name}")) for name in "ab"})
SEPARATE = Policy(env="prod", objective=None)
COMBINED = replace(SEPARATE, combine_as="shop")
MISSED = "but not what pages in their place: monitor site.shop."
NOISY = "notifies for each part of"
UNMUTED = "mutes only parts of"


def list_warnings(kind: Kind, body: dict[str, Any]) -> list[str]:
    """Return the warnings of the plan that turns the option on. The monitor `journey.a.failing` has the ID 1."""
    remote = [
        RemoteObject(Kind.MONITOR, str(number), "", marked(each, "web", ""), Mark("web", Kind.MONITOR, each.key))
        for number, each in enumerate(compile_alerts(CATALOG, SEPARATE).documents, 1)
    ]
    planned = plan(compile_alerts(CATALOG, COMBINED).documents, remote, project="web", kinds=[Kind.MONITOR])
    remote.append(RemoteObject(kind, "theirs", "", body, None))
    return [finding.message for finding in (*check_routing(planned, remote), *find_losses(planned, remote))]


def test_the_pages_of_a_site_have_the_tags_that_all_checks_share() -> None:
    pages = [each for each in compile_alerts(CATALOG, COMBINED).documents if each.key.startswith("site.")]
    chosen = {tuple(tag for tag in page.body["tags"] if tag.startswith(("area", "owner", "team"))) for page in pages}
    assert chosen == {("owner:slack-web", "team:web")}


@pytest.mark.parametrize(
    ("selector", "warns"),
    [
        ({"monitor_id": 1}, True),
        ({"monitor_tags": ["area:a"]}, True),
        ({"monitor_tags": ["area:a", "severity:page"]}, True),
        ({"monitor_tags": ["journey:a", "part:site.shop"]}, True),
        ({"monitor_tags": ["team:web"]}, False),
        ({"monitor_tags": ["team:web", "severity:page"]}, False),
        ({"monitor_tags": ["site:shop"]}, False),
        ({"monitor_tags": ["journey:a"]}, False),
        ({"monitor_tags": ["team:other"]}, False),
    ],
)
def test_plan_warns_of_a_downtime_that_no_longer_mutes_the_page(selector: dict[str, Any], *, warns: bool) -> None:
    warnings = list_warnings(Kind.DOWNTIME, {"monitor_identifier": selector})
    assert [UNMUTED in warning for warning in warnings] == [True] * warns


@pytest.mark.parametrize(
    ("selector", "texts"),
    [
        ({"tags": ["team:web"]}, [NOISY]),
        ({"tags": ["area:a"]}, [NOISY, MISSED]),
        ({"tags": ["area:a", "severity:page"]}, [MISSED]),
        ({"scope": "area:a AND NOT part:*"}, [MISSED]),
        ({"scope": "(area:a OR site:shop) AND NOT part:*"}, []),
        ({"tags": ["team:web", "severity:page"]}, []),
    ],
)
def test_plan_warns_of_a_rule_that_matches_parts_or_misses_the_page(selector: dict[str, Any], texts: list[str]) -> None:
    warnings = list_warnings(Kind.NOTIFICATION_RULE, {"filter": selector})
    assert all(text in warning for text, warning in zip(texts, warnings, strict=True))
