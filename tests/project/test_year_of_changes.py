"""Two repositories with one project name and three environments, edited and pushed in random order.

A killed push is one of which no write after the n-th reaches the backend.
"""

import math
import os
import re
import shutil
import threading
from collections import Counter
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path

import pytest
import yaml
from hypothesis import HealthCheck, Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule, run_state_machine_as_test

from tests.project.conftest import delete_objects
from tests.project.files import make_repository, write
from tests.slo.backend import WRITES, Said

ENVIRONMENTS = ("dev", "staging", "prod")
REPOSITORIES = st.sampled_from(["team-a", "team-b"])
INDEXES = st.integers(0, 59)
# Mostly one environment, so that its pushes meet what earlier ones have left, and the others fall far behind.
PUSHED = st.sampled_from([None, None, "prod", "prod", "prod", *ENVIRONMENTS])
MAX_WRITES = st.sampled_from([None, None, None, 1, 2, 3, 5, 8])
CHANGES = (
    "toggle_guard", "toggle_combine", "rename_slo", "rename_service", "rename_project", "add", "edit", "move", "delete",
    "edit_in_datadog",
)  # fmt: skip
UI_EDITS = [
    lambda body: {"message": body["message"] + "\n@slack-incidents"},
    lambda body: {"name": "[P1] " + body["name"]},
    lambda body: {"name": "[P1] " + body["name"], "message": body["message"] + " @slack-incidents"},
    lambda body: {"tags": [tag for tag in body["tags"] if not tag.startswith("sightline_")]},
    lambda _body: {"priority": 4},
]


@dataclass
class Slo:
    """A declared SLO. Its objects have the tag `uid`, which no edit changes."""

    uid: str
    service: str
    name: str
    objective: float = 99.9
    guard: bool = False
    combine: bool = False
    folder: str = "slos"

    @property
    def key(self):
        return f"{self.service}-{self.name}"

    def to_spec(self):
        slo = {
            "name": self.name,
            "objective": self.objective,
            "labels": {"uid": self.uid, "env": "${env}"},
            "sli": {"apm": {"service": self.uid, "env": "${env}", "operation": "flask.request"}},
            "alerting": {"notify": ["@pagerduty-ops"], "combine": self.combine},
        }
        slo |= {"guard": {"min_failures": 5}} if self.guard else {}
        return {"version": "sightline/v1", "service": self.service, "slos": [slo]}


@dataclass
class Repository:
    """The files of a repository. The folder `other` is a part with a project name of its own."""

    path: Path
    name: str = "monitoring"
    slos: list = field(default_factory=list)
    moved: list = field(default_factory=list)
    removed: list = field(default_factory=list)

    def move(self, kind, old, new):
        self.moved.append({"from": f"{kind}.{old}", "to": f"{kind}.{new}"})

    def check_out(self):
        os.chdir(self.path)
        for folder in ("slos", "other"):
            shutil.rmtree(folder, ignore_errors=True)
        for slo in self.slos:
            write(f"{slo.folder}/{slo.uid}.yaml", yaml.safe_dump(slo.to_spec()))
        project = {
            "version": "sightline/project/v1",
            "name": self.name,
            "environments": {env: {} for env in ENVIRONMENTS},
            "slos": ["slos", {"path": "other", "project": f"{self.path.name}-${{env}}"}],
            "moved": self.moved,
            "removed": self.removed,
        }
        write("sightline.yaml", yaml.safe_dump(project))


def read_tag(body, name):
    return next((tag.partition(":")[2] for tag in body["tags"] if tag.startswith(f"{name}:")), None)


def is_alert(monitor):
    return "@pagerduty-ops" in monitor["message"]


def read_objects(backend):
    bodies = [*backend.slos(), *backend.monitors()]
    return {str(body["id"]): {name: value for name, value in body.items() if "state" not in name} for body in bodies}


def list_paging(objects):
    """Return the SLOs, by uid and environment, whose burn rate a page watches."""

    def find_slo(monitor):
        if monitor["type"] == "composite":
            return next(filter(None, (find_slo(objects[part]) for part in re.findall(r"\d+", monitor["query"]))))
        match = re.match(r'burn_rate\("(\w+)"', monitor["query"])
        return match and objects.get(match[1])

    pages = [body for body in objects.values() if "severity:page" in body["tags"] and is_alert(body)]
    return {(read_tag(slo, "uid"), read_tag(slo, "env")) for slo in map(find_slo, pages) if slo}


class Watcher:
    """Lets the writes of a push through one by one, notes the SLOs without a page after each, and kills the push."""

    def __init__(self, backend, paging, max_writes):
        self.backend = backend
        self.paging = paging
        self.writes_left = max_writes or math.inf
        self.unpaged = set()
        self.killed = False
        self.is_validation = False
        self.lock = threading.Lock()

    def admit(self, _number, method, path):
        if method not in WRITES:
            return None
        self.lock.acquire()
        self.is_validation = path.endswith("/validate")
        if self.writes_left:
            return None
        self.killed = True
        self.lock.release()
        return Said(401, {"errors": ["killed"]}, {})

    def check(self, _number):
        try:
            if not self.is_validation:
                self.writes_left -= 1
                self.unpaged |= self.paging - list_paging(read_objects(self.backend))
        finally:
            self.lock.release()


class Year(RuleBasedStateMachine):
    def __init__(self, cli, api, backend, root, done):
        super().__init__()
        self.cli = cli
        self.api = api
        self.backend = backend
        self.root = root
        self.done = done
        self.numbers = count(100)

    @initialize()
    def start(self):
        delete_objects(self.backend)
        self.api.log.clear()  # the proxy reads it for each request
        by_hand = {"name": "By hand", "type": "query alert", "query": "avg(last_5m):avg:a{*} > 1", "message": "@a"}
        self.backend.call("POST", "/api/v1/monitor", by_hand)
        self.repositories = {name: Repository(self.root / name) for name in ("team-a", "team-b")}
        self.ids = {}
        self.owners = {}
        for name, repository in self.repositories.items():
            make_repository(repository.path, f"git@git.example.com:{name}/monitoring.git")
            # The first two stay, because a part must not be empty.
            for folder in ("slos", "other", "slos"):
                self.create(repository, folder)
            self.push_environment(repository, "prod")

    def create(self, repository, folder="slos", service=None):
        number = next(self.numbers)
        slo = Slo(f"u{number}", service or f"s{number}", f"n{number}", combine=number % 3 == 0, folder=folder)
        repository.slos.append(slo)
        self.owners[slo.uid] = repository
        return slo

    def pick(self, name, index, first=0):
        repository = self.repositories[name]
        slos = repository.slos[first:]
        return repository, slos[index % len(slos)] if slos else None

    # One rule, because Hypothesis would leave out some rules in each run, and most runs would then never push.
    @rule(change=st.sampled_from(CHANGES), name=REPOSITORIES, index=INDEXES, env=PUSHED, max_writes=MAX_WRITES)
    def step(self, change, name, index, env, max_writes):
        self.done[change] += 1
        getattr(self, change)(name, index)
        if env is not None:
            self.push_environment(self.repositories[name], env, max_writes)

    def add(self, name, index):
        repository, neighbour = self.pick(name, index)
        self.create(repository, service=neighbour.service if index % 2 else None)

    def edit(self, name, index):
        slo = self.pick(name, index)[1]
        slo.objective = 99.5 if slo.objective == 99.9 else 99.9

    def rename_slo(self, name, index):
        repository, slo = self.pick(name, index)
        old = slo.key
        slo.name = f"r{next(self.numbers)}"
        repository.move("slo", old, slo.key)

    def rename_service(self, name, index):
        repository, picked = self.pick(name, index)
        old = picked.service
        new = f"r{next(self.numbers)}"
        repository.move("service", old, new)
        for slo in repository.slos:
            if slo.service == old:
                slo.service = new

    def rename_project(self, name, _index):
        repository = self.repositories[name]
        old = repository.name
        repository.name = f"r{next(self.numbers)}"
        repository.move("project", old, repository.name)

    def move(self, name, index):
        repository, slo = self.pick(name, index, first=2)
        if slo is not None:
            names = [repository.name, name] if slo.folder == "slos" else [name, repository.name]
            repository.move("project", *names)
            slo.folder = "other" if slo.folder == "slos" else "slos"

    def delete(self, name, index):
        repository, slo = self.pick(name, index, first=2)
        if slo is not None:
            repository.slos.remove(slo)
            repository.removed.append(f"slo.{slo.key}")

    def toggle_guard(self, name, index):
        slo = self.pick(name, index)[1]
        slo.guard = not slo.guard

    def toggle_combine(self, name, index):
        slo = self.pick(name, index)[1]
        slo.combine = not slo.combine

    def edit_in_datadog(self, _name, index):
        monitors = [monitor for monitor in self.backend.monitors() if read_tag(monitor, "uid")]
        monitor = monitors[index % len(monitors)]
        self.backend.call("PUT", f"/api/v1/monitor/{monitor['id']}", UI_EDITS[index % len(UI_EDITS)](monitor))

    def push_environment(self, repository, env, max_writes=None):
        repository.check_out()
        before = read_objects(self.backend)
        declared = {(slo.uid, env) for slo in repository.slos}
        watcher = Watcher(self.backend, list_paging(before) & declared, max_writes)
        self.api.before = watcher.admit
        self.api.after = watcher.check
        result = self.cli(f"push --env {env} --yes --json", None)
        self.api.before = lambda *_: None
        self.api.after = lambda _number: None
        assert not watcher.unpaged
        after = read_objects(self.backend)

        def is_own(body):
            return self.owners.get(read_tag(body, "uid")) is repository and read_tag(body, "env") == env

        foreign = [{key: body for key, body in found.items() if not is_own(body)} for found in (before, after)]
        assert foreign[0] == foreign[1]
        own = [body for body in after.values() if is_own(body)]
        slos = [body for body in own if "thresholds" in body]
        for body in slos:
            assert self.ids.setdefault((read_tag(body, "uid"), env), body["id"]) == body["id"]
        if watcher.killed:
            self.done["killed"] += 1
            return
        self.done["completed"] += 1
        assert result.code == 0, result.text
        assert self.cli(f"plan --env {env} --json").data["empty"]
        assert sorted(read_tag(body, "uid") for body in slos) == sorted(uid for uid, _ in declared)
        assert list_paging(after) >= declared
        monitors = [body for body in own if "thresholds" not in body]
        alerts = Counter(read_tag(body, "uid") for body in monitors if is_alert(body))
        assert alerts == {slo.uid: 2 if slo.combine else 3 for slo in repository.slos}
        assert len(monitors) == sum((9 if slo.guard else 3) + slo.combine for slo in repository.slos)


def run_year(cli, api, backend, root, *, examples, steps):
    """Run the state machine, and return how often it did what."""
    done = Counter()
    options = settings(
        max_examples=examples,
        stateful_step_count=steps,
        phases=[Phase.generate],  # shrinking would take hours
        suppress_health_check=list(HealthCheck),
    )
    run_state_machine_as_test(lambda: Year(cli, api, backend, root, done), settings=options)
    return done


@pytest.mark.costly
@pytest.mark.slow
def test_a_month_of_changes(cli, api, backend, tmp_path):
    done = run_year(cli, api, backend, tmp_path, examples=6, steps=20)
    assert all(done[name] for name in (*CHANGES, "killed", "completed")), done


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.timeout(5400)
def test_a_year_of_changes(cli, api, backend, tmp_path):
    done = run_year(cli, api, backend, tmp_path, examples=50, steps=50)
    print(done)  # noqa: T201 - shown with `-s`
    assert sum(done[change] for change in CHANGES) >= 2000
