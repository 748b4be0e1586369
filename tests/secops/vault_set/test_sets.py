"""The scenarios leave their traces in the audit log of a real Vault, and the published sets have them too."""

import gzip
import json
import re
from pathlib import Path

import pytest

from sightline_secops.knowledge.marks import find_marks
from sightline_secops.knowledge.vault_paths import name_action
from tests.secops.vault_set.making import LOG, make_set
from tests.secops.vault_set.recording import format_time
from tests.secops.vault_set.scenario import list_modules, load_scenarios
from tests.secops.vault_set.world import DAY, DAYS
from tests.support.servers import program
from tests.support.systems import require_loopback_address

PUBLISHED = Path(__file__).parents[3] / "tests/secops/datasets/vault"


def check_set(folder, module):
    text = gzip.decompress((folder / LOG).read_bytes()).decode()
    assert not re.search(r'hv[sbr]\.|-----BEGIN|"/[a-z]+/[\w.-]+/|"127\.', text), (
        "a token, a key, or a path or address of the machine"
    )
    entries = [json.loads(line) for line in text.splitlines()]
    times = [entry["time"] for entry in entries]
    assert format_time(0) <= times[0] <= times[-1] <= format_time(DAYS * DAY)
    assert times == sorted(times)
    last_entries = {entry["request"]["id"]: entry for entry in entries}
    truth = json.loads((folder / "truth.json").read_text())
    episodes = {episode["name"]: [last_entries[key] for key in episode["events"]] for episode in truth["episodes"]}
    scenarios = load_scenarios(module)
    assert len(scenarios) >= 10
    assert set(episodes) == {each.name for each in scenarios}
    for scenario in scenarios:
        actions, marks = set(), set[str]()
        for entry in episodes[scenario.name]:
            assert entry["time"] >= format_time(max(scenario.start, truth["shadow_s"])), scenario.name
            keys = ("operation", "path", "mount_type", "mount_point")
            actions.add(action := name_action(*(entry["request"].get(key, "") for key in keys)))
            if scenario.marks:  # Held-out scenarios claim none, so that nothing here judges them.
                marks.update(find_marks("vault", action, entry))
        assert scenario.actions, scenario.name
        assert actions >= set(scenario.actions), scenario.name
        assert marks >= set(scenario.marks), scenario.name


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("module", list_modules())
def test_published_set(module):
    """Each module's set is published, is small, and agrees with its scenarios."""
    assert (PUBLISHED / module / LOG).stat().st_size <= 1_500_000
    check_set(PUBLISHED / module, module)


@pytest.mark.built_server  # Vault 2, which CI has, refuses to generate a root token without a login
@pytest.mark.long
@pytest.mark.real_servers
@pytest.mark.timeout(300)
@pytest.mark.skipif(bool(program.missing("vault")), reason=program.missing("vault"))
@pytest.mark.parametrize("module", list_modules())
def test_scenarios_on_a_real_vault(module, tmp_path):
    """With another seed, and a thin routine."""
    require_loopback_address("127.20.1.11")
    make_set(module, tmp_path / "set", tmp_path / "vault", seed=2, load=0.03)
    check_set(tmp_path / "set", module)
