"""Commands keep their exit codes, the keys and types of their JSON, and the variables that they read."""

import json
from pathlib import Path

import pytest

from tests.released.comparing import list_losses, parse
from tests.support.servers.fixtures import require

RELEASE = Path(__file__).parent / "5abf7925"
NOT_RECORDED = {
    "compliance github": "needs GitHub's API for a whole repository; the file that it writes is stored",
    "demo": "runs the whole shop for minutes",
    "journeys serve": "runs until it is stopped; `journeys slots` is recorded",
    "sbom scan": "needs grype and its database of vulnerabilities",
    "secops bench cloudtrail": "needs an outside data set",
    "secops watch": "runs until it is stopped; `secops replay` is recorded",
    "signing trust": "needs the trusted root of a Sigstore instance",
    "signing tuf": "needs a private Sigstore's keys in KMS",
}


@pytest.mark.timeout(600)
@pytest.mark.parametrize(
    "name",
    [
        pytest.param("local", marks=pytest.mark.slow),
        pytest.param("benchmarks", marks=pytest.mark.long),
        pytest.param("signing", marks=pytest.mark.real_servers),
        pytest.param("vault", marks=pytest.mark.real_servers),
    ],
)
def test_commands_return_what_they_returned(name):
    from tests.released.record_outputs import replay
    from tests.released.servers import PROGRAMS

    require(*PROGRAMS.get(name, ()))
    file = RELEASE / f"outputs/{name}.txt"
    assert list_losses(file.read_text(), replay(file)) == []


def test_each_json_command_is_recorded_or_has_a_reason():
    """A run that returned no data is no record of a command's keys."""
    commands = json.loads((RELEASE / "commands.json").read_text())
    runs = [run for file in RELEASE.glob("outputs/*.txt") for run in parse(file.read_text())]
    recorded = [line for line, facts in runs if facts & {("json", "data=object"), ("json", "data=list")}]
    offered = [words for words, command in commands.items() if "--json" in command["options"]]
    assert {words for words in offered if not any(line.startswith(f"{words} ") for line in recorded)} == set(
        NOT_RECORDED
    )
