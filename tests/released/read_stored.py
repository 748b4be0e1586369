"""Opens stored data, and returns what the code finds in it. The release and today's code both run these readers."""

import dataclasses
import gzip
import json
import shutil
import tempfile
from collections.abc import Mapping
from contextlib import chdir, closing, contextmanager
from importlib import import_module
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

import msgspec

from sightline_aws.reader import read_needs
from sightline_compliance.collectors.development.github import connect
from sightline_compliance.collectors.operations.access import read_review
from sightline_compliance.project.model import Project
from sightline_compliance.project.time_values import parse_time
from sightline_compliance.project_loader import load_configuration
from sightline_core.project.reader import read_project
from sightline_core.time_options import MAX_TIME_MS
from sightline_drills.spec import read_drills
from sightline_eks.component_registry import components_of
from sightline_eks.loader import load
from sightline_investigation.watch.model import State as WatcherState
from sightline_investigation.watch.state_folder import SEARCHES, STATE, StateFolder
from sightline_local.config.database import Database
from sightline_local.config.group_states import GroupStates
from sightline_local.config.objects import Objects
from sightline_local.reads.journey_runs import find_run
from sightline_local.security.incident_queue import IncidentQueue
from sightline_local.store import Store
from sightline_local.web.reported_changes import find_reported_changes
from sightline_secops.detection.snapshots import read_state
from sightline_secops.runtime.feedback_journal import Journal
from sightline_secops.runtime.finding_store import list_ids, read_finding
from sightline_secops.runtime.state import open_state
from sightline_service.background import Background
from sightline_signing.policy.loader import load_policy
from sightline_signing.release.manifest import parse_manifest
from sightline_synthetics.delivery.items import State
from sightline_synthetics.delivery.spool import Spool
from sightline_synthetics.load.baseline import read_baseline
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.visit_ledger import add_up
from sightline_synthetics.probes.loader import load_probes
from sightline_synthetics.schedule.database import Storage, parse_url
from sightline_synthetics.schedule.heartbeats import StoredHeartbeats
from sightline_synthetics.schedule.maintenance import load_maintenance
from sightline_synthetics.schedule.slot_table import Ledger
from tests.released.releases import list_earlier
from tests.released.scopes import read_scope
from tests.support import service

AT = "2026-11-25T10:00:00+00:00"
NOW = int(parse_time(AT).timestamp())
"""When the data was written, as far as its writer takes a clock."""
RUN = "ab" * 16


@contextmanager
def unpacked(release, parts=("inputs", "stored")):
    """Work in a copy of a release's files. They replace those of the earlier releases."""
    with tempfile.TemporaryDirectory() as name, chdir(name):
        for folder in (*list_earlier(release), release):
            for source in filter(Path.exists, (folder / part for part in parts)):
                shutil.copytree(source, name, dirs_exist_ok=True)
        for file in list(Path().rglob("*.gz")):
            file.with_suffix("").write_bytes(gzip.decompress(file.read_bytes()))
            file.unlink()
        yield Path(name)


def read(name, release):
    """Return what a reader finds, as JSON without empty fields, with a key for each element of its lists."""
    with unpacked(release) as folder:
        found = json.loads(json.dumps(_simplify(READERS[name]())).replace(f"{folder.resolve()}/", ""))
    return {
        f"{key} {index}".strip(): element
        for key, value in found.items()
        for index, element in (enumerate(value) if isinstance(value, list) else [("", value)])
    }


def _simplify(value):
    if dataclasses.is_dataclass(value):
        value = {field.name: getattr(value, field.name) for field in dataclasses.fields(value) if field.name[0] != "_"}
    elif isinstance(value, msgspec.Struct):
        value = msgspec.structs.asdict(value)
    if isinstance(value, Mapping):
        parts = {str(key): _simplify(part) for key, part in value.items()}
        return {key: part for key, part in parts.items() if part not in (None, "", [], {})}
    if isinstance(value, set | frozenset | list | tuple):
        return [_simplify(part) for part in (sorted(value) if isinstance(value, set | frozenset) else value)]
    return value if value is None or isinstance(value, int | float | str) else str(value)


def _read_specs():
    probes, today = load_probes(Path("probes")).probes, parse_time(AT).date()
    fleet = load(Path("eks")).fleet
    company = load_configuration(Path("compliance/company.yaml"), today=today).configuration
    project = Project(company.root, parse_time(AT), {}, company.spec.development, company.spec.operations)
    return {
        "access review": read_review(project),
        "github": connect(project).known,
        "eks": [env.spec for env in fleet.environments],
        "images": {
            image.name: image.digest for part in components_of(fleet.select(["prod"])[0]) for image in part.images
        },
        "signing": [load_policy(Path(name)).policy.spec for name in ("signing.yaml", "eks/signing.yaml")],
        "probes": probes,
        "maintenance": load_maintenance(Path("probes"), ()).windows,
        "compliance": [
            load_configuration(Path("compliance", name), today=today).configuration.spec
            for name in ("compliance.yaml", "company.yaml")
        ],
        "needs": read_needs(Path("needs.yaml").read_text(), "needs.yaml")[0],
        "release": parse_manifest(Path("signed/release/shop.release.json").read_bytes(), "manifest"),
    }


def _read_project():
    found = {}
    for name in ("project.yaml", "project-fields.yaml"):
        project, findings = read_project(Path(name).read_text(), Path(name))
        assert project, findings
        found[f"{name} parts"] = [(part.area, part.path, part.owner, part.spec) for part in project.parts]
        found[f"{name} environments"] = [
            (env.name, env.variables, [gate for gate, _ in env.gates]) for env in project.environments
        ]
        found[f"{name} changes"] = {
            "moved": [env.moves for env in project.environments],
            "removed": project.removed,
            "repository": project.repository,
        }
        found[f"{name} servers"] = [env.prometheus for env in project.environments]
        found[f"{name} rule labels"] = [env.prometheus_rule_labels for env in project.environments]
        found[f"{name} tests"] = {"coverage": project.coverage, "cardinality": project.cardinality}
    drills, findings = read_drills(Path("drills.yaml").read_text(), "drills.yaml")
    assert drills, findings
    return found | {"drills": drills.value}


def _read_external_hub():
    fleet = load(Path("eks-external")).fleet
    hub = fleet.external
    return {"hub": [fleet.shared, hub.vault, hub.argocd], "eks": [env.spec for env in fleet.environments]}


def _read_applications():
    spec = Path("eks/prod.yaml")
    spec.write_text(spec.read_text() + Path("eks-applications.yaml").read_text())
    return {"applications": load(Path("eks")).fleet.select(["prod"])[0].spec.applications}


def _read_baseline():
    baseline = read_baseline(LoadSettings(baseline="baseline.json"), 1, "")
    return {"endpoints": baseline.endpoints, "seconds": baseline.seconds}


def _read_backend():
    # With a clock before the recording, nothing is old enough to be deleted.
    with closing(Store.open(Path(), clock=lambda: NOW)) as store, closing(Database(Path("config.sqlite"))) as database:
        objects, states = Objects(database, lambda: NOW * 1000), GroupStates(database)
        queue, index = IncidentQueue(objects, lambda: NOW), json.loads(Path("backend.json").read_text())
        return {
            **{table: store.rows(f"SELECT {table} FROM {table} ORDER BY ALL") for table in index["tables"]},  # noqa: S608 - our own names
            **{f"object {kind}": objects.all(kind) for kind in index["kinds"]},
            "run": find_run(store, RUN),
            "states": states.every(),
            "transitions": [states.transitions(monitor) for monitor in sorted(states.every())],
            "events": states.events(),
            "changes": find_reported_changes(
                SimpleNamespace(store=store, objects=objects, group_states=states), 0, MAX_TIME_MS
            ),
            "incidents": queue.list_incidents(),
            "feedback": queue.list_feedback(),
        }


def _read_services():
    found = {}
    with service.peer(lambda _: (503, None)) as peer:
        for name, paths in json.loads(Path("services.json").read_text()).items():
            create = import_module(f"sightline_{name}.app").create
            peers = dict.fromkeys(("cart", "catalog", "payments"), peer.url)
            # Background jobs would expire rows by today's date. The lease is taken anew at each start.
            with (
                mock.patch.object(Background, "run"),
                service.running(name, create, Path.cwd(), peers=peers) as running,
            ):
                found |= {f"{name} {path}": running.client.get(path).json for path in paths}
                for table in (
                    row["name"]
                    for row in running.rows(
                        "SELECT name FROM sqlite_master WHERE type = 'table' AND name != 'kpi_lease'"
                    )
                ):
                    found[f"{name} {table}"] = running.rows(f"SELECT * FROM {table}")  # noqa: S608 - our own names
    return found


def _read_journeys():
    with closing(Storage(parse_url("", Path("runner")))) as storage, closing(Spool(Path("runner/spool.db"))) as spool:
        storage.prepare()
        beats = StoredHeartbeats(storage)
        return {
            "slots": Ledger(storage).list_slots(),
            "heartbeat": {"last": beats.last_beat("backup"), "since": beats.watched_since("backup")},
            "items": spool.list_items(list(State)),
            "standings": spool.list_health_records(),
            "tallies": spool.count(),
            "ledger": add_up(Path("ledger.jsonl").read_text().splitlines()),
        }


def _read_detector():
    with open_state(Path("secops-state")) as state:
        return {
            "settings": state.read_settings(),
            "findings": [read_finding(state, name) for name in list_ids(state)],
            "feedback": list(Journal(state.folder).read().values()),
            **_simplify(read_state(state.read_snapshot("detector"))),
        }


def _read_watcher():
    folder = StateFolder(Path("watch"), print)
    return {**_simplify(folder.load(STATE, WatcherState)), "searches": folder.load(SEARCHES, list[float])}


READERS = {
    "specs": _read_specs,
    "backend": _read_backend,
    "services": _read_services,
    "journeys": _read_journeys,
    "detector": _read_detector,
    "project": _read_project,
    "external-hub": _read_external_hub,
    "applications": _read_applications,
    "baseline": _read_baseline,
    "scope": read_scope,
    "watcher": _read_watcher,
}
