"""The published sets are whole, and hold nothing of the machine that recorded them."""

import gzip
import json
from pathlib import Path

import pytest

SETS = Path(__file__).parents[1] / "datasets/work"
PRIVATE = ("hvs.", "hvb.", "hvr.", "-----BEGIN", "eyJhbGci", "127.0.0.1", '"127.', '"/tmp/', '"/work/')


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "chores", "misuses"), [("development", 14, 6), ("after_freeze", 20, 10), ("held_out", 20, 10)]
)
def test_set_is_whole(name: str, chores: int, misuses: int) -> None:
    truth = json.loads((SETS / name / "truth.json").read_text())
    logged = {}
    for system in ("kubernetes", "vault"):
        text = gzip.decompress((SETS / name / f"logs/{system}.jsonl.gz").read_bytes()).decode()
        assert [part for part in PRIVATE if part in text] == []
        logged[system] = {
            entry.get("auditID") or entry["request"]["id"] for entry in map(json.loads, text.splitlines())
        }
    assert len(truth["harmless"]) >= chores
    assert len(truth["episodes"]) >= misuses
    for scenario in truth["harmless"] + truth["episodes"]:
        assert scenario["events"], scenario["name"]
        assert {*scenario["events"], *scenario["consequences"]} <= logged[scenario["system"]], scenario["name"]
