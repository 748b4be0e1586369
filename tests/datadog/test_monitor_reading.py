"""The one reader of monitors: their list, their roles, and the documents that they belong to."""

from functools import partial
from types import SimpleNamespace

import pytest

from sightline_core.errors import SightlineError
from sightline_core.project.moves import Move
from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitor_roles import ParsedMonitor, Role
from sightline_datadog.ownership import Mark, marked
from sightline_datadog.sync.listing import list_monitors
from sightline_datadog.sync.matching import match_objects
from sightline_datadog.sync.moves import apply_moves
from sightline_datadog.sync.remote import to_object
from sightline_datadog.transport_protocol import Answer

FULL_PAGE = [{"id": number, "name": "a"} for number in range(1000)]


def read(*pages):
    def request(_method, _path, *, query):
        return Answer(*pages[int(dict(query)["page"])], {})

    return list_monitors(SimpleNamespace(request=request))


def test_all_pages_are_read():
    assert [body["id"] for body in read((200, FULL_PAGE), (200, [{"id": 1000, "name": "b"}]))] == list(range(1001))
    assert read((200, [])) == []


@pytest.mark.parametrize("before", [[], [(200, FULL_PAGE)]], ids=["first", "second"])
@pytest.mark.parametrize("page", [(500, []), (200, None), (200, {}), (200, ""), (200, {"errors": ["a"]}), (200, [{}])])
def test_a_page_that_is_no_list_of_monitors_is_an_error(before, page):
    with pytest.raises(SightlineError, match="cannot list monitors"):
        read(*before, page)


def push(key, project="shop", **body):
    return marked(Document(Kind.MONITOR, key, {"name": "errors", **body}), project)


@pytest.mark.parametrize(
    ("key", "tags", "role", "implied"),
    [
        ("a-page-fast", ["slo:a"], Role.ALERT, None),
        ("a-page", ["alerting.combine:true"], Role.COMBINED_PAGE, None),
        ("a-page-fast", ["part:window"], Role.WINDOW, None),
        ("a-page-fast-events", ["part:events"], Role.GUARD, None),
        ("a-page-traffic", ["part:window"], Role.WINDOW, None),
        ("a-traffic", [], Role.TRAFFIC, "a"),
        ("journey.buy.failing", ["service:journeys", "journey:buy"], Role.ALERT, "journeys-buy"),
        ("journey.buy.failing", ["service:journeys", "journey:buy", "part:site.x"], Role.SITE_CHECK, "journeys-buy"),
        ("journey.buy.alone", ["service:journeys", "journey:buy"], Role.ALERT, None),
    ],
)
def test_a_monitor_has_its_role_also_if_its_message_was_overwritten(key, tags, role, implied):
    body = push(key, tags=tags)
    for monitor in map(ParsedMonitor, (body, body | {"message": "mine"})):
        assert (monitor.role, monitor.implied_slo) == (role, implied and Mark("shop", Kind.SLO, implied))


def test_a_composite_has_the_slos_of_its_parts():
    burn = {"type": "slo alert", "query": 'error_budget("a1").over("30d") > 90'}
    composite = ParsedMonitor({"type": "composite", "query": "1 && !(2 || 3)"})
    assert composite.list_slo_ids({"2": burn, "3": {"type": "query alert", "query": "a1"}}.get) == {"a1"}


@pytest.mark.parametrize(
    ("body", "move", "is_matched"),
    [
        (push("billing-api-up", "Shop"), None, True),
        (push("billing-api-up", "other"), None, False),
        (push("billing-api-up", "Shop") | {"message": "mine"}, None, True),
        (push("billing-api-up", "Shop") | {"message": "mine", "name": "a clone", "query": "other"}, None, False),
        (push("old", "Shop"), Move("monitor", "old", "billing-api-up"), True),
        (push("old", "Shop") | {"message": "mine"}, Move("monitor", "old", "billing-api-up"), True),
        (push("billing-api-up", "old"), Move("project", "old", "Shop"), True),
        (push("pay-api-up", "Shop", tags=["service:pay"]), Move("service", "pay", "billing"), True),
        (push("pay-api-up", "Shop", tags=["service:pay-api"]), Move("service", "pay", "billing"), False),
    ],
)
def test_an_object_belongs_to_a_document_by_mark_move_or_tags(body, move, is_matched):
    document = Document(Kind.MONITOR, "billing-api-up", {"name": "errors", "query": "mine"})
    declared = {"Shop": {document.address}}
    follow = partial(apply_moves, moves=[move] if move else [], declared=declared, may_delete=lambda _: False)
    entry = body | {"id": "1"}
    (found,) = match_objects([to_object(Kind.MONITOR, entry, entry)], [document], "Shop", follow)
    assert (found.mark == Mark("Shop", *document.address)) is is_matched
