"""`--adopt`: each document takes over the object that it was imported from, or a person decides."""

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from sightline_core.cli import run
from sightline_datadog import session
from sightline_datadog.document_files import read, to_json
from sightline_datadog.documents import Document, Kind
from sightline_datadog.ownership import Mark, marked, read_mark
from sightline_datadog.sync.apply import apply
from sightline_datadog.sync.endpoints import ENDPOINTS
from sightline_datadog.sync.remote import read_remote
from sightline_datadog.sync.stale_plans import documents_of, refresh
from tests.datadog.organisation import Organisation
from tests.datadog.test_plan import list_changes, planned, push


def disk(host: str, **more: Any) -> dict[str, Any]:
    return {
        "name": "disk is full",
        "type": "metric alert",
        "query": f"max(last_5m):max:disk.used{{host:{host}}} > 90",
        "message": f"@ops-{host}",
        **more,
    }


def by_hand(there: Organisation, kind: Kind, *bodies: dict[str, Any]) -> list[str]:
    """Create unmanaged objects, and return their IDs."""
    endpoint = ENDPOINTS[kind]
    for body in bodies:
        call = endpoint.create(body)
        there.request(call.method, call.path, body=call.body)
    return list(there.objects[kind])[-len(bodies) :]


def owners(there: Organisation, kind: Kind = Kind.MONITOR) -> dict[str, str]:
    """Return the key of each managed object by its ID."""
    marks = {identity: read_mark(kind, body) for identity, body in there.objects[kind].items()}
    return {identity: mark.key for identity, mark in marks.items() if mark is not None}


def adopt(there: Organisation, documents: list[Document]) -> None:
    made = planned(there, documents, adopt=True)
    assert not made.problems, made.problems
    assert not any(each.error for each in apply(made, there, pause=lambda _seconds: None))


def test_the_id_decides_not_the_order() -> None:
    """Documents of the same name take the objects that they have the IDs of, also with another name and query."""
    there = Organisation()
    first, second = by_hand(there, Kind.MONITOR, disk("b"), disk("a"))
    documents = [
        Document(Kind.MONITOR, "a", disk("a", name="disk of a"), id=second),
        Document(Kind.MONITOR, "b", disk("c"), id=first),
    ]
    adopt(there, documents)
    assert owners(there) == {first: "b", second: "a"}
    assert planned(there, documents).empty


def test_without_ids_the_same_query_decides() -> None:
    """Files of an earlier import have no IDs; each takes the object with its query."""
    there = Organisation()
    first, second = by_hand(there, Kind.MONITOR, disk("b"), disk("a"))
    adopt(there, [Document(Kind.MONITOR, each, disk(each, message="@new")) for each in ("a", "b")])
    assert owners(there) == {first: "b", second: "a"}


@pytest.mark.parametrize(
    ("documents", "found"),
    [
        ([("a", "x", "")], "2 monitors of the same name exist (IDs 1, 2)"),
        ([("a", "b", ""), ("c", "b", "")], "cannot tell which object monitor a takes over"),
        ([("a", "x", "99")], "cannot tell which object monitor a takes over"),
        ([("a", "a", "2"), ("b", "b", "2")], "monitor a and monitor b have the same `id` 2"),
    ],
)
def test_a_doubtful_name_is_an_error(documents: list[tuple[str, str, str]], found: str) -> None:
    """Nothing is taken over by guess; the finding names the candidates and the way out."""
    there = Organisation()
    by_hand(there, Kind.MONITOR, disk("b"), disk("a"))
    made = planned(there, [Document(Kind.MONITOR, key, disk(of), id=id_) for key, of, id_ in documents], adopt=True)
    assert found in made.problems[0].message
    assert "`id`" in str(made.problems[0].help)
    assert made.blocked


def test_a_lost_origin_is_not_replaced_by_a_stranger() -> None:
    """The object was deleted, and another one has its name but another query."""
    there = Organisation()
    by_hand(there, Kind.MONITOR, disk("b"))
    lost = Document(Kind.MONITOR, "a", disk("a"), id="99")
    (problem,) = planned(there, [lost], adopt=True).problems
    assert "no monitor has its ID 99, and that of the same name (ID 1) differs" in problem.message
    adopt(there, [replace(lost, body=disk("b"))])  # the same monitor of another organisation
    assert owners(there) == {"1": "a"}


def test_an_object_of_another_project_is_not_taken() -> None:
    """Its ID does not help; nor does a copy of a managed document steal the object of the first."""
    there = Organisation()
    body = marked(Document(Kind.MONITOR, "a", disk("a")), "other")
    (identity,) = by_hand(there, Kind.MONITOR, body)
    (problem,) = planned(there, [Document(Kind.MONITOR, "a", disk("a"), id=identity)], adopt=True).problems
    assert "an object of the project `other` (1)" in problem.message
    assert read_mark(Kind.MONITOR, there.objects[Kind.MONITOR]["1"]) == Mark("other", Kind.MONITOR, "a")
    there = Organisation()
    push(there, [Document(Kind.MONITOR, "a", disk("a"))])
    copied = [Document(Kind.MONITOR, "a", disk("a"), id="1"), Document(Kind.MONITOR, "b", disk("b"), id="1")]
    assert list_changes(planned(there, copied, adopt=True)) == ["create monitor b"]


def test_a_renamed_file_keeps_its_object_by_id() -> None:
    """Two managed objects of one name get new keys: the IDs tell which is which."""
    there = Organisation()
    push(there, [Document(Kind.MONITOR, each, disk(each)) for each in ("a", "b")])
    new = [Document(Kind.MONITOR, f"new-{each}", disk(each), id=str(at)) for at, each in enumerate("ab", 1)]
    assert list_changes(planned(there, new)) == ["update monitor new-a", "update monitor new-b"]


def test_dashboards_are_read_whole_by_their_id() -> None:
    """The list of dashboards has no widgets; an object with another title than its document is read, too."""
    there = Organisation()
    body = {"title": "old", "layout_type": "ordered", "widgets": [{"definition": {"type": "note", "content": "x"}}]}
    (identity,) = by_hand(there, Kind.DASHBOARD, body)
    (change,) = planned(
        there, [Document(Kind.DASHBOARD, "d", {**body, "title": "new"}, id=identity)], adopt=True
    ).changes
    assert [field.path for field in change.fields if not field.path.startswith("description")] == [
        "title",
        "a_field_of_tomorrow",
    ]


def test_a_saved_plan_adopts_and_creates_under_one_name() -> None:
    """The object that the plan takes over is no stranger to the one that it creates."""
    there = Organisation()
    (identity,) = by_hand(there, Kind.MONITOR, disk("a"))
    documents = [Document(Kind.MONITOR, "a", disk("a"), id=identity), Document(Kind.MONITOR, "b", disk("b"))]
    made = planned(there, documents, adopt=True)
    assert list_changes(made) == ["update monitor a", "create monitor b"]
    left = refresh(made, read_remote(there, documents_of(made), (Kind.MONITOR,), project="shop"))
    assert not left.problems


@pytest.mark.parametrize("kind", [kind for kind in ENDPOINTS if kind not in {Kind.GATE, Kind.GATE_RULE}])
def test_files_keep_the_id_of_every_kind(kind: Kind, tmp_path: Path) -> None:
    """The ID is in the file as Datadog returns it, and is read from there, from exports and from the API's envelope."""
    document = Document(kind, "a", {"type": "api"}, id="123")
    (tmp_path / f"{kind}.a.json").write_text(to_json(document))
    (tmp_path / f"{kind}.b.json").write_text(json.dumps({"data": {"id": "5-a", "attributes": {"type": "api"}}}))
    found, _, _ = read([tmp_path])
    assert [(each.id, each.body) for each in found] == [("123", {"type": "api"}), ("5-a", {"type": "api"})]
    field = {Kind.MONITOR: {"id": 123}, Kind.SYNTHETICS: {"public_id": "123"}}.get(kind, {"id": "123"})
    assert json.loads(to_json(document)) == {"type": "api", **field}


def test_import_and_adopt(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """The files of an import take exactly their objects; a file of a release without IDs is completed."""
    there = Organisation()
    monkeypatch.setattr(session, "ClientTransport", lambda *_, **__: there)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    ids = by_hand(there, Kind.MONITOR, disk("b"), disk("a"))
    out = tmp_path / "out"
    assert run(["datadog", "import", "--all", "--kind", "monitor", "--out", str(out)]) == 0
    for file in out.iterdir():
        old = {name: value for name, value in json.loads(file.read_text()).items() if name != "id"}
        file.write_text(json.dumps(old, indent=2, sort_keys=True) + "\n")
    assert run(["datadog", "import", "--all", "--kind", "monitor", "--out", str(out)]) == 0
    assert run(["datadog", "push", str(out), "--project", "shop", "--adopt"]) == 0
    assert owners(there) == dict(zip(ids, ("disk-is-full", "disk-is-full-2"), strict=True))
    assert ["host:b" in body["query"] for body in there.objects[Kind.MONITOR].values()] == [True, False]
