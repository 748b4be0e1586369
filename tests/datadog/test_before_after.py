"""A push changes what its plan shows and nothing else: the whole state of the local backend, before and after."""

import json
import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from sightline_core.cli import run
from sightline_datadog.document_files import write
from sightline_datadog.documents import NATURAL, Document, Kind
from sightline_datadog.importer.documents import ImportedObject, compose
from sightline_datadog.normalise import drop_server_fields
from sightline_datadog.normalise.monitor import OPTION_DEFAULTS
from sightline_datadog.ownership import marked
from sightline_datadog.references import resolve
from sightline_datadog.schema.loader import ROOTS, root
from sightline_datadog.sync.endpoints import ENDPOINTS, metric_path
from tests.datadog import mixed
from tests.datadog.filled import UNKNOWN, fill
from tests.local.kit import Running, running

pytestmark = pytest.mark.slow

Body = dict[str, Any]
SAMPLES = {document.address: dict(document.body) for document in mixed.documents()}
API_TEST = SAMPLES[Kind.SYNTHETICS, "shop-api"]
TEST = {name: API_TEST[name] for name in ("name", "message", "locations")}
GRAPH = {"definition": {"type": "timeseries", "title": "load", "requests": [{"q": "avg:load{*}"}]}}
PACK = {"definition": {"type": "group", "layout_type": "ordered", "widgets": [GRAPH]}}
METRIC = {"metric_type": "distribution", "include_percentiles": True, "tags": ["env"]}
TARGETS = [{"timeframe": "30d", "target": 99.0}, {"timeframe": "7d", "target": 98.0}]
DOWNTIME = {"scope": "env:dev", "monitor_identifier": {"monitor_tags": ["team:shop"]}}
WEEKLY = {"rrule": "FREQ=WEEKLY", "duration": "1h"}
CORRECTION = {"slo_id": "${slo:parent}", "start": 1_800_000_000, "category": "Deployment", "rrule": "FREQ=DAILY"}
BROWSER = {
    "config": {"request": {"method": "GET", "url": "https://shop.example/"}, "assertions": []},
    "options": {"tick_every": 300, "device_ids": ["chrome.laptop_large"]},
}
APPLICATION = {"applicationId": "a", "referenceId": "b", "referenceType": "latest"}
MOBILE = {"config": {}, "options": {"tick_every": 300, "device_ids": ["phone"], "mobileApplication": APPLICATION}}
PAUSED = {"status": "paused"}

CASES: dict[str, tuple[Kind, Body, Body]] = {
    "allow list": (Kind.METRIC, METRIC, {"tags": ["host"], "include_percentiles": False, "exclude_tags_mode": False}),
    "deny list": (Kind.METRIC, METRIC, {"tags": ["user"], "include_percentiles": False, "exclude_tags_mode": True}),
    "slo": (Kind.SLO, {**SAMPLES[Kind.SLO, "service0"], "thresholds": TARGETS}, {"timeframe": "7d"}),
    "correction": (Kind.SLO_CORRECTION, {**CORRECTION, "duration": 60}, {"timezone": "Europe/Paris"}),
    "monitor": (Kind.MONITOR, SAMPLES[Kind.MONITOR, "probe"], {"draft_status": "draft", "priority": 2}),
    "downloaded monitor": (
        Kind.MONITOR,
        {
            **SAMPLES[Kind.MONITOR, "probe"],
            "restricted_roles": None,
            "assets": [],
            "options": {"silenced": {}, "thresholds": {"critical": 1}},
        },
        {"priority": 2},
    ),
    "api test": (Kind.SYNTHETICS, {name: value for name, value in API_TEST.items() if name != "status"}, PAUSED),
    "browser test": (Kind.SYNTHETICS, {**TEST, **BROWSER, "type": "browser"}, {"status": "live"}),
    "mobile test": (Kind.SYNTHETICS, {**TEST, **MOBILE, "type": "mobile"}, PAUSED),
    "downtime": (
        Kind.DOWNTIME,
        DOWNTIME,
        {
            "display_timezone": "Europe/Paris",
            "schedule": {"start": "2090-01-01T00:00:00+00:00", "end": "2090-01-02T00:00:00+00:00"},
        },
    ),
    "recurring downtime": (
        Kind.DOWNTIME,
        {**DOWNTIME, "schedule": {"recurrences": [WEEKLY]}},
        {
            "display_timezone": "Europe/Paris",
            "schedule": {"timezone": "Europe/Paris", "recurrences": [{**WEEKLY, "start": "2090-01-01T03:00"}]},
        },
    ),
    "notification rule": (Kind.NOTIFICATION_RULE, SAMPLES[Kind.NOTIFICATION_RULE, "shop"], {}),
    "powerpack": (
        Kind.POWERPACK,
        {"name": "pack", "group_widget": PACK},
        {"group_widget": {**PACK, "layout": {"x": 0, "y": 0, "width": 5, "height": 9}}},
    ),
    "dashboard": (Kind.DASHBOARD, {"title": "board", "layout_type": "ordered", "widgets": [GRAPH]}, {}),
    "gate": (Kind.GATE, SAMPLES[Kind.GATE, "service0"], {"dry_run": True}),
    "gate rule": (Kind.GATE_RULE, {**SAMPLES[Kind.GATE_RULE, "alert"], "gate_id": "${deployment_gate:parent}"}, {}),
}
"""The kind, a document with few fields, and values of the existing object. Its other fields are generated."""

EXCLUSIVE = {Kind.SLO_CORRECTION: ("end", "slo_query")}
"""Fields that cannot be set together with those of the case."""
DERIVED = re.compile(
    r"(.*\.)?(modified(_at|_by)?|modifier|updated_at|stepCount|current_downtime|warning_(display|threshold))(\..*)?"
    r"|group_widget.*\.id|assets.*\.monitor_id"
)
"""What the server derives from other fields, or sets at each update."""


class Account:
    """The local backend with three objects for each case: unmanaged, of another project, and to adopt."""

    def __init__(self, server: Running, *, zero: bool) -> None:
        self.server, self.zero = server, zero
        self.metrics: list[str] = []
        self.ids: dict[str, str] = {}
        self.documents: dict[str, Document] = {}
        parents = {(kind, "parent"): self.create(kind, SAMPLES[kind, "service0"], "") for kind in (Kind.SLO, Kind.GATE)}
        for case, (kind, sample, existing) in CASES.items():
            for role in ("unmanaged", "other", "adopted"):
                key = f"{role}.{case}".replace(" ", "_")
                names = {field: key for field in ("name", "title", "service") if field in sample}
                document = Document(kind, key, resolve(sample | names, parents))
                body = {**(marked(document, "other") if role == "other" else document.body), **existing}
                identity = self.ids[key] = self.create_filled(kind, body, key)
                self.documents[case] = replace(document, id="" if kind in NATURAL else identity)

    def create(self, kind: Kind, body: Body, key: str) -> str:
        if kind is Kind.METRIC:
            self.server.api("POST", metric_path(key), {"data": {"type": "manage_tags", "id": key, "attributes": body}})
            self.metrics.append(key)
            return key
        endpoint = ENDPOINTS[kind]
        call = endpoint.create(body)
        return str(endpoint.unwrap(self.server.api(call.method, call.path, call.body))["id"])

    def create_filled(self, kind: Kind, body: Body, key: str) -> str:
        if kind is Kind.DOWNTIME:  # It is stored in another form, and refuses unknown fields.
            filled = fill(root(kind, body), body, zero=self.zero)
            return self.create(kind, {name: body.get(name, filled[name]) for name in filled if name != UNKNOWN}, key)
        # Many options exclude each other, so they are stored without the checks of the API.
        identity, objects = self.create(kind, body, key), self.server.backend.objects
        stored = objects.get(kind.value, identity)
        assert stored is not None, kind
        fields = stored.get("attributes", stored)
        filled = drop_server_fields(kind, fill(root(kind, body), fields, zero=self.zero))
        fields.update({name: value for name, value in filled.items() if name not in EXCLUSIVE.get(kind, ())})
        objects.put(kind.value, identity, stored)
        return identity

    def read(self, kinds: Iterable[Kind] = Kind) -> dict[tuple[Kind, str], Body]:
        """Return every object as the API does."""
        return {(kind, body["id"]): body for kind in kinds for body in self._list(kind)}

    def _list(self, kind: Kind) -> Iterator[Body]:
        if kind is Kind.METRIC:
            for name in self.metrics:
                yield {**self.server.api("GET", metric_path(name))["data"]["attributes"], "id": name}
            return
        endpoint = ENDPOINTS[kind]
        path = endpoint.page(0, parent=self.documents["gate rule"].body["gate_id"]).path
        for body in endpoint.listed(self.server.api("GET", path)):
            if endpoint.partial(body):
                yield endpoint.unwrap(self.server.api("GET", endpoint.read(body["id"], body).path))
            elif body.get("type") != "synthetics alert":  # It follows its test.
                yield body


@pytest.fixture(scope="module", params=[False, True], ids=["values", "zeros"])
def account(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Account]:
    with running(tmp_path_factory.mktemp("backend")) as server:
        yield Account(server, zero=request.param)


def leaves(value: Any, path: str = "") -> Body:
    """Return the values that are not empty by their paths; a list of texts is one value."""
    if isinstance(value, dict):
        parts = [leaves(inner, f"{path}.{name}".lstrip(".")) for name, inner in value.items()]
    elif isinstance(value, list) and any(isinstance(element, dict) for element in value):
        parts = [leaves(element, f"{path}[{index}]") for index, element in enumerate(value)]
    else:
        return {} if value in (None, "", []) else {path: sorted(value, key=str) if isinstance(value, list) else value}
    return {name: leaf for part in parts for name, leaf in part.items()}


def covers(planned: str, path: str) -> bool:
    """Whether a field of a plan is, or contains, a path. A plan names widgets by title, and sums up their layouts."""
    if planned == "widgets":
        return path.startswith("widgets[0].layout")
    prefixes = {planned.replace('[timeseries "load"]', place) for place in ("[0]", "[0].definition")}
    return any(path == prefix or path.startswith((f"{prefix}.", f"{prefix}[")) for prefix in prefixes)


def test_every_kind_and_schema_has_a_case() -> None:
    """A new kind cannot be added without one."""
    assert {root(kind, body) for kind, body, _ in CASES.values()} == {
        name for kind in Kind for name in ROOTS[kind].values()
    }


@pytest.mark.parametrize("case", [case for case in CASES if CASES[case][0] is not Kind.METRIC])
def test_an_import_names_every_field_that_it_leaves_out(account: Account, case: str) -> None:
    """Each value of the object is in the document, or a warning names its field."""
    kind = CASES[case][0]
    key = f"unmanaged.{case}".replace(" ", "_")
    body = account.read([kind])[kind, account.ids[key]]
    warnings: list[str] = []
    (document,) = compose([ImportedObject(kind, body)], warnings.append)
    named = ["id", "public_id", *(name for warning in warnings for name in warning.rpartition(": ")[2].split(", "))]
    missing = {re.sub(r"\[\d+\]", "[]", path) for path in leaves(body).keys() - leaves(document.body).keys()}
    assert [path for path in missing if not any(covers(name, path) for name in named)] == []


@pytest.mark.parametrize("case", CASES)
def test_the_state_changes_as_the_plan_shows(
    account: Account, case: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Only the adopted object changes, in exactly the fields of the plan. `destroy` deletes nothing else."""
    monkeypatch.setenv("DD_HOST", account.server.addresses["api"])
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setenv("SIGHTLINE_PROJECT", "shop")
    monkeypatch.chdir(tmp_path)
    document = account.documents[case]
    address = document.kind, account.ids[document.key]
    write(tmp_path / "in", [document])
    before = account.read()
    if document.kind is not Kind.METRIC:
        assert run(["datadog", "push", "in"]) == 1
    assert run(["datadog", "plan", "in", "--adopt", "--out", "plan.json"]) == 1
    assert account.read([document.kind])[address] == before[address]

    assert run(["datadog", *(["push", "in", "--adopt"] if account.zero else ["apply", "plan.json"])]) == 0
    after = account.read()
    assert run(["datadog", "plan", "in"]) == 0
    run(["datadog", "destroy", "--yes"])
    defaults = leaves({"options": OPTION_DEFAULTS}) if document.kind is Kind.MONITOR else {}
    old, new = (defaults | leaves(state.pop(address)) for state in (before, after))
    assert before == after == {name: body for name, body in account.read().items() if name != address}

    (change,) = json.loads((tmp_path / "plan.json").read_text())["plan"]["changes"]
    planned = [field["path"] for field in change["fields"]]
    changed = [path for path in old | new if old.get(path) != new.get(path) and not DERIVED.fullmatch(path)]
    unplanned = [path for path in changed if not any(covers(field, path) for field in planned)]
    untrue = [field for field in planned if not any(covers(field, path) for path in changed)]
    assert (unplanned, untrue) == ([], []), (unplanned, untrue)
