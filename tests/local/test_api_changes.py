"""Change events and deployments: Datadog's client sends them, and both sources of an investigation read them back."""

import json
import time
from datetime import UTC, datetime

import pytest

from sightline_core.cli import run
from sightline_datadog.settings import Target
from sightline_datadog.transport import ClientTransport
from sightline_investigation.model import ChangeEvent, Question, Window
from sightline_investigation.sources.datadog.api import Api
from sightline_investigation.sources.datadog.deployments import read_changes
from sightline_local.web import alert_groups
from tests.local.datadog_client import Client
from tests.local.kit import Clock
from tests.support.tables import table

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:Using unstable operation:UserWarning")]
AT = int(time.time()) - 600
COMMIT = "ab" * 20
FLAG = {
    "changed_resource": {"name": "new-prices", "type": "feature_flag"},
    "author": {"name": "Ann", "type": "user"},
    "impacted_resources": [{"name": "cart", "type": "service"}],
    "change_metadata": {"resource_link": "https://flags.example.com/new-prices"},
    "new_value": {"enabled": True},
    "prev_value": {"enabled": False},
}
SETTING = {"changed_resource": {"name": "pool", "type": "configuration"}, "new_value": {"size": 1}}


def stamp(seconds):
    return datetime.fromtimestamp(seconds, UTC).isoformat()


def event(details=FLAG, **fields):
    attributes = {"category": "change", "title": "Changed", "attributes": details, **fields}
    return {"data": {"type": "event", "attributes": attributes}}


def nest(levels):
    return {"a": nest(levels - 1) if levels > 1 else 1}


@pytest.fixture(scope="module")
def vendor(backend):
    client = Client(backend.addresses["api"])
    yield client
    client.close()


@pytest.fixture(scope="module")
def posted(backend, vendor):
    """Report changes and events that are none, and return the identifiers of the flag's event."""
    answer = vendor("v2", "create_event", event(tags=["env:Prod"], timestamp=stamp(AT)))
    vendor("v2", "create_event", event(SETTING, timestamp=stamp(AT + 1)))
    vendor("v2", "create_event", event(SETTING, tags=["env:qa"], timestamp=stamp(AT + 2)))
    git = {"commit_sha": COMMIT, "repository_url": "https://git.example.com/shop/web.git"}
    for env in ("prod", "qa"):
        release = {"service": "web", "env": env, "version": "7", "git": git, "custom_tags": ["author:Bo"]}
        times = {"started_at": AT + 3, "finished_at": (AT + 9) * 1000}
        vendor("v2", "create_dora_deployment", {"data": {"attributes": release | times}})
    tags = ["env:prod", "kube_kind:Deployment", "kube_namespace:shop", "kube_name:web"]
    for source in ("kubernetes", "sightline"):
        text = f"Scaled down replica set web-5d from 3 to {len(source) % 2}"
        body = {"title": "Events", "text": text, "date_happened": AT + 4, "tags": [*tags, f"source:{source}"]}
        backend.api("POST", "/api/v1/events", body)
    text = "Scaled up ReplicaSet cart-7c (revision 2) from 0 to 1"
    tags = ["env:prod", "kube_kind:Rollout", "kube_name:cart", "source:kubernetes"]
    backend.api("POST", "/api/v1/events", {"title": "Events", "text": text, "date_happened": AT + 5, "tags": tags})
    backend.store.flush()
    return answer.data.attributes.attributes.evt


EXPECTED = [
    ChangeEvent(
        "flag", AT * 1000, "cart", "new-prices", "enabled: true", "enabled: false", "Ann",
        link="https://flags.example.com/new-prices", env="prod",
    ),
    ChangeEvent("configuration", (AT + 1) * 1000, "", "pool"),
    ChangeEvent(
        "release", (AT + 3) * 1000, "web", value="7", author="Bo", commit=COMMIT,
        link=f"https://git.example.com/shop/web/commit/{COMMIT}", env="prod", finished_at=(AT + 9) * 1000,
    ),
    ChangeEvent("kubernetes", (AT + 4) * 1000, "web", "Deployment shop/web", "replicas: 0", "replicas: 3", env="prod"),
    ChangeEvent("kubernetes", (AT + 5) * 1000, "cart", "Rollout cart", "replica set cart-7c", env="prod"),
]  # fmt: skip


@pytest.mark.usefixtures("posted")
def test_the_api_gives_the_changes_of_an_environment_and_those_without_one(backend):
    api = Api(ClientTransport(Target(backend.addresses["api"], "a", "b")))
    assert read_changes(api, "prod", Window(AT * 1000, (AT + 60) * 1000)) == EXPECTED
    assert api.gaps == []


@pytest.mark.usefixtures("posted")
def test_a_local_question_gets_the_same_changes_until_now_since_a_later_one_may_undo_its_trigger(backend, monkeypatch):
    def stop(_store, question):
        raise LookupError(question.reported_changes)

    def ask(question):
        with pytest.raises(LookupError) as stopped:
            alert_groups.Investigator(backend.backend).investigate(question)
        return stopped.value.args[0]

    monkeypatch.setattr(alert_groups, "read_stored", stop)
    for end in (AT - 60, AT + 60):
        assert [change for change in ask(Question(end=end * 1000)) if change.env != "qa"] == EXPECTED


def test_a_slow_answer_is_reused_until_a_change_is_reported_or_it_is_20_seconds_old(backend, monkeypatch):
    clock = Clock(0)
    read_stored = alert_groups.read_stored

    def read_slowly(*arguments):
        clock.now += 15
        return read_stored(*arguments)

    monkeypatch.setattr(alert_groups, "read_stored", read_slowly)
    investigator = alert_groups.Investigator(backend.backend, clock)
    first = investigator.investigate(Question())
    clock.now += 19
    assert investigator.investigate(Question()) is first
    monkeypatch.setattr(alert_groups, "find_reported_changes", lambda *_: (ChangeEvent("flag", AT * 1000, "web"),))
    second = investigator.investigate(Question())
    assert second is not first
    clock.now += 21
    assert investigator.investigate(Question()) is not second


@table(
    "query",
    {
        "category": "@evt.category:change env:prod",
        "resource": "@changed_resource.type:feature_flag",
        "item of a list": "@impacted_resources.name:cart",
    },
)
def test_a_search_returns_a_change_with_its_attributes(vendor, posted, query):
    where = {"query": query, "from": str(AT * 1000), "to": str((AT + 60) * 1000)}
    (found,) = vendor("v2", "search_events", {"filter": where}).data
    details = found.attributes.attributes.to_dict()
    assert {key: details[key] for key in FLAG} == FLAG
    assert details["evt"] == {**posted.to_dict(), "category": "change", "integration_id": "custom-events"}


def test_the_console_and_the_api_v1_list_a_change_once(backend, posted):
    listed = backend.api("GET", "/api/local/v1/events")["events"]
    assert [(row["kind"], row["title"]) for row in listed if row["at"] == AT * 1000] == [("change", "Changed")]
    (old,) = backend.api("GET", f"/api/v1/events?start={AT - 1}&end={AT + 1}")["events"]
    assert old == backend.api("GET", f"/api/v1/events/{posted.id}")["event"]
    assert "details" not in old


@table(
    ("body", "detail"),
    {
        "as recorded": (
            event(category="invalid"),
            'JSON validation failed at $.data.attributes.category: value must be one of: ["alert", "change"].',
        ),
        "an alert without a status": (event({}, category="alert"), "status"),
        "an alert with a status of the API v1": (event({"status": "warning"}, category="alert"), "status"),
        "an alert with the fields of a change": (event(FLAG | {"status": "ok"}, category="alert"), "changed_resource"),
        "an alert without links": (event({"status": "ok", "links": []}, category="alert"), "links"),
        "a deep alert": (event({"status": "ok", "custom": nest(11)}, category="alert"), "custom: more than"),
        "no data": ({}, "at $: "),
        "no resource": (event({}), "changed_resource"),
        "unknown type": (event({"changed_resource": {"name": "a", "type": "pod"}}), "changed_resource.type"),
        "blank name": (event({"changed_resource": {"name": " ", "type": "configuration"}}), "changed_resource.name"),
        "unknown field": (event(FLAG | {"link": "a"}), "link"),
        "a value that is no object": (event(FLAG | {"new_value": "on"}), "new_value"),
        "an author without a type": (event(FLAG | {"author": {"name": "Ann"}}), "author"),
        "empty tags": (event(tags=[]), "tags"),
        "empty message": (event(message=""), "message"),
        "long title": (event(title="a" * 501), "title"),
        "no time": (event(timestamp="today"), "ISO 8601"),
        "too old": (event(timestamp=stamp(AT - 18 * 3600)), "18 hours"),
        "too late": (event(timestamp="9999-01-01T00:00:00Z"), "future"),
        "deep metadata": (event(FLAG | {"change_metadata": nest(11)}), "10 levels"),
        "wide metadata": (event(FLAG | {"change_metadata": dict.fromkeys(map(str, range(101)))}), "100 properties"),
    },
)
def test_what_the_specification_forbids_is_refused(backend, body, detail):
    answer = backend.send("api", "POST", "/api/v2/events", json.dumps(body).encode())
    (error,) = answer.json()["errors"]
    assert (answer.status, error["status"], error["title"]) == (400, "400", "Bad Request")
    assert detail in error["detail"]


def test_what_the_commands_report_comes_back(backend, monkeypatch):
    monkeypatch.setenv("DD_HOST", backend.addresses["api"])
    shared = ["--service", "till", "--env", "test", "--author", "Ann Lee"]
    at = AT + 200
    flag = ["--flag", "fast", "--value", "on", "--previous", "off", "--link", "https://example.com/a", "--at", str(at)]
    assert run(["datadog", "changed", *shared, *flag]) == 0
    assert run(["datadog", "deployed", *shared, "--version", "2", "--finished-at", str(at + 1)]) == 0
    assert run(["datadog", "changed", "--configuration", "limits.yaml", "--at", str(at + 2)]) == 0
    backend.store.flush()
    api = Api(ClientTransport(Target(backend.addresses["api"], "a", "b")))
    first, second, third = read_changes(api, "test", Window(at * 1000, (at + 9) * 1000))
    assert first == ChangeEvent("flag", at * 1000, "till", "fast", "on", "off", "Ann Lee", "", flag[7], "test")
    assert (second.kind, second.value, second.author) == ("release", "2", "Ann Lee")
    assert (third.kind, third.name, third.service, third.env) == ("configuration", "limits.yaml", "", "")


def test_metadata_may_have_ten_levels(backend):
    body = event(FLAG | {"change_metadata": nest(10)}, timestamp=stamp(AT + 300))
    assert backend.send("api", "POST", "/api/v2/events", json.dumps(body).encode()).status == 202
