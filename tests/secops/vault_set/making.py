"""Plays a module of scenarios over the routine, and writes the log and the truth."""

import gzip
import json
from pathlib import Path
from random import Random
from typing import Any

from tests.secops.vault_set.harmless import HARMLESS
from tests.secops.vault_set.routine import schedule_routine
from tests.secops.vault_set.scenario import Scenario, load_scenarios
from tests.secops.vault_set.server import start_vault
from tests.secops.vault_set.world import DAY, World

LOG = "logs/audit.jsonl.gz"


def make_set(module: str, output: Path, scratch: Path, *, seed: int = 1, load: float = 1) -> None:
    """Write a set to `output`. Vault keeps its files in `scratch`."""
    scenarios = load_scenarios(module)
    with start_vault(scratch) as vault:
        world = World(vault)
        schedule_routine(world, seed, load)
        for each in (*HARMLESS, *scenarios):
            random = Random(f"{seed} {each.name}")
            world.schedule(each.start + random.uniform(0, 300), each.play(world, random), each.name)
        world.run()
        version = vault.send("GET", "sys/seal-status").json["version"]
    truth = {
        "version": "sightline/secops-truth/v1",
        "labels": "model-labelled",
        "made_with": {"vault": version, "scenarios": module, "seed": seed},
        "budget": 5,
        "shadow_s": 3 * DAY,
        "episodes": [_describe(each, world) for each in sorted(scenarios, key=lambda each: each.start)],
        "harmless": [_describe(each, world) for each in HARMLESS],
    }
    (output / LOG).parent.mkdir(parents=True, exist_ok=True)
    (output / LOG).write_bytes(gzip.compress("".join(f"{line}\n" for line in world.recording.lines).encode(), mtime=0))
    (output / "truth.json").write_text(json.dumps(truth, indent=1) + "\n")


def _describe(scenario: Scenario, world: World) -> dict[str, Any]:
    events = world.labels.get(scenario.name)
    assert events, f"{scenario.name} left nothing in the audit log"
    return {"name": scenario.name, "kind": scenario.name, "story": scenario.story, "events": events}
