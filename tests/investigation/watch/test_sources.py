"""Which source of causes the watcher takes, and what it makes of its answers. No request is sent."""

from dataclasses import asdict, replace
from types import SimpleNamespace

import pytest

from sightline_core.errors import SightlineError
from sightline_core.http_client.responses import NoAnswerError
from sightline_datadog.monitor_groups import is_paging
from sightline_datadog.transport_protocol import Answer
from sightline_investigation.alert_groups import Group
from sightline_investigation.model import Change, Window
from sightline_investigation.watch.model import State
from sightline_investigation.watch.monitors import Selection
from sightline_investigation.watch.sources import DatadogSource, LocalSource
from sightline_investigation.watch.watcher import connect
from tests.investigation.watch.builders import alert, at, likely, report
from tests.support.tables import table

KEYS = {"DD_API_KEY": "key", "DD_APP_KEY": "key"}
HOST = {"DD_HOST": "http://127.0.0.1:9", **KEYS}
DATADOG, LOCAL = (90, 30, 90), (3, 15, 60)


@table(
    "environ, name, seconds, link",
    {
        "a site": (KEYS | {"DD_SITE": "datadoghq.eu"}, None, DATADOG, "https://app.datadoghq.eu/monitors/7"),
        "a proxy": (HOST | {"DD_SITE": "datadoghq.eu"}, None, DATADOG, "https://app.datadoghq.eu/monitors/7"),
        "its older name": (
            HOST | {"DATADOG_SITE": "datadoghq.eu"}, None, DATADOG, "https://app.datadoghq.eu/monitors/7"
        ),
        "no site": (HOST, "datadog", DATADOG, ""),
        "the local backend": (HOST, "local", LOCAL, "http://127.0.0.1:9/#/monitors/7"),
    },
)  # fmt: skip
def test_the_delay_the_pause_the_patience_and_the_links_of_a_source(environ, name, seconds, link):
    source = connect(environ, source=name).tracker.source
    assert (source.delay_ms / 1000, source.retry_ms / 1000, source.patience_ms / 1000) == seconds
    assert source.link_monitor(7) == link


@table(
    "options, selection",
    {
        "paging monitors": ({}, Selection(matches=is_paging)),
        "a rule": ({"select": bool}, Selection(matches=bool)),
        "a selection": ({"select": Selection(env="qa")}, Selection(env="qa")),
    },
)
def test_a_watcher_has_its_selection_and_goes_on_with_its_state(options, selection):
    state = State(polled_at=1)
    watcher = connect(HOST, state=state, **options)
    assert (watcher.monitors.selection, watcher.tracker.state is state) == (selection, True)


def test_without_a_state_it_begins_with_an_empty_one():
    assert connect(HOST).tracker.state == State()


def test_without_an_answer_only_the_analysis_fails():
    def request(*_, **__):
        raise NoAnswerError("no response", maybe_done=False)

    cause = replace(likely("bank"), changes=(Change("bank", "errors", "errors", 0, 1, "ratio", 9),))
    source, found = DatadogSource(SimpleNamespace(request=request), ""), report(cause)
    assert source.complete(found) == found
    assert source.list_deployments("prod", ["bank"], Window(at(-60), at(0))) == []
    with pytest.raises(SightlineError, match="no response"):
        source.explain([alert("web").alert], "prod", at(0))


def test_the_local_backend_is_asked_about_the_alerts_and_its_links_become_absolute():
    found, web = report(likely("bank"), link="#/report"), alert("web").alert

    def request(*target, body):
        assert (target, body) == (("POST", "/api/local/v1/incidents"), {"env": "prod", "alerts": (asdict(web),)})
        return Answer(200, {"groups": [asdict(Group((0,), found))]}, {})

    source = LocalSource(SimpleNamespace(request=request), "http://console")
    assert source.explain([web], "prod", at(0)) == [Group((0,), replace(found, link="http://console/#/report"))]
