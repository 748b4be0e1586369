"""Plays a plan over the routines of the cluster and of Vault, and writes the logs and the truth."""

import gzip
import json
import re
import uuid
from datetime import datetime
from pathlib import Path
from random import Random
from typing import TYPE_CHECKING, Any
from unittest.mock import patch

from tests.secops.vault_set import routine as vault_routine
from tests.secops.vault_set import world as vault_world
from tests.secops.vault_set.company import PEOPLE
from tests.secops.vault_set.recording import format_time
from tests.secops.vault_set.server import start_vault
from tests.secops.work_set import routine
from tests.secops.work_set.cluster import Step, start_cluster
from tests.secops.work_set.nodes import NODES

if TYPE_CHECKING:
    from tests.secops.work_set.plan import Plan

Labels = dict[str, dict[str, list[str]]]
_CONTROL_PLANE = "10.40.0.2"
_COMPONENTS = ("kube-controller-manager/", "kube-scheduler/", "kubelet/")
_PEOPLE_LOAD = 0.7
_WORKLOAD_LOAD = 0.18  # With less, a service would renew its token of 12 hours too late.
_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z")
_HASH_DIGITS = "456789bcdf"
_TEMPLATE_HASH = re.compile(rf"\b[{_HASH_DIGITS}]{{8,10}}\b(?!-[0-9a-f]{{4}}-)")


def _place(steps: list[Step], now: float, random: Random, address: str = "") -> list[dict[str, Any]]:
    """Return copies of the entries at the simulated time `now`, with new IDs and a person's pauses between commands."""
    placed = []
    # Pods get other names each day, as they do after each release.
    digits = str.maketrans(_HASH_DIGITS, "".join(Random(now // vault_world.DAY).sample(_HASH_DIGITS, 10)))
    for step in steps:
        times = [datetime.fromisoformat(entry["requestReceivedTimestamp"]).timestamp() for entry in step.entries]
        shift = now - min(times, default=0)

        def move(match: re.Match[str], shift: float = shift) -> str:
            moment = datetime.fromisoformat(match[0]).timestamp() + shift
            return format_time(moment, "microseconds" if match[1] else "seconds")

        ids = {entry["auditID"]: str(uuid.UUID(int=random.getrandbits(128), version=4)) for entry in step.entries}
        for original in step.entries:
            text = _TIME.sub(move, json.dumps(original)).replace("127.0.0.1", _CONTROL_PLANE)
            entry = json.loads(_TEMPLATE_HASH.sub(lambda match: match[0].translate(digits), text))
            entry["auditID"] = ids[original["auditID"]]
            entry["sourceIPs"] = [address or step.address]
            if entry["userAgent"].startswith(_COMPONENTS):
                entry["sourceIPs"] = [NODES.get(entry["user"]["username"].rpartition(":")[2], _CONTROL_PLANE)]
            placed.append(entry)
        now = max(times, default=-shift + now) + shift + random.uniform(5, 70)
    return placed


def record_kubernetes(plan: Plan, scratch: Path, seed: int) -> tuple[list[str], Labels]:
    random = Random(seed)
    entries = []
    labels: Labels = {}
    with start_cluster(scratch) as cluster:
        routine.set_up(cluster)
        tasks = routine.record_tasks(cluster)
        for scenario in plan.on("kubernetes"):
            scenario.play(cluster)
            placed = _place(cluster.take(quiet=1.5), scenario.start + random.uniform(0, 300), random)
            entries += placed
            keys = {
                entry["auditID"]: "consequences" if entry["userAgent"].startswith(_COMPONENTS) else "events"
                for entry in placed
            }
            labels[scenario.name] = {
                key: [id_ for id_ in keys if keys[id_] == key] for key in ("events", "consequences")
            }
    for day in range(plan.days):
        for now, name, address in routine.schedule_day(day, random):
            entries += _place(random.choice(tasks[name]), now, random, address)
    entries.sort(key=lambda entry: entry["stageTimestamp"])
    return [json.dumps(entry, separators=(",", ":")) for entry in entries], labels


def record_vault(plan: Plan, scratch: Path, seed: int) -> tuple[list[str], Labels]:
    with start_vault(scratch) as vault, patch.object(vault_world, "DAYS", plan.days):
        world = vault_world.World(vault)
        # People are scheduled apart, so that they are thinned less than the workloads, which fill the log.
        with patch.object(vault_routine, "PEOPLE", {}):
            vault_routine.schedule_routine(world, seed, _WORKLOAD_LOAD)
        for name, person in PEOPLE.items():
            for day in range(plan.days):
                vault_routine.schedule_day(world, person, day, Random(f"{seed} {name} {day}"), _PEOPLE_LOAD)
        for scenario in plan.on("vault"):
            random = Random(f"{seed} {scenario.name}")
            activity = (pause * random.uniform(0.5, 1.5) for pause in scenario.play(world))
            world.schedule(scenario.start + random.uniform(0, 300), activity, scenario.name)
        world.run()
    return world.recording.lines, {name: {"events": ids, "consequences": []} for name, ids in world.labels.items()}


RECORDERS = {"kubernetes": record_kubernetes, "vault": record_vault}


def make_half(plan: Plan, system: str, output: Path, scratch: Path, seed: int) -> None:
    """Write one system's log to `output`, and replace its scenarios in the truth."""
    lines, labels = RECORDERS[system](plan, scratch, seed)
    (output / "logs").mkdir(parents=True, exist_ok=True)
    (output / f"logs/{system}.jsonl.gz").write_bytes(gzip.compress("\n".join([*lines, ""]).encode(), mtime=0))
    path = output / "truth.json"
    earlier = json.loads(path.read_text()) if path.exists() else {}
    truth: dict[str, Any] = {"version": "sightline/secops-truth/v1", "labels": "model-labelled", "budget": 5}
    truth["shadow_s"] = 7 * vault_world.DAY
    for key in ("episodes", "harmless"):
        truth[key] = [item for item in earlier.get(key, []) if item["system"] != system]
    for scenario in plan.on(system):
        item = {"name": scenario.name, "kind": scenario.name, "system": system, "story": scenario.story}
        truth["episodes" if scenario.is_misuse else "harmless"].append(item | labels[scenario.name])
    path.write_text(json.dumps(truth, indent=1) + "\n")
