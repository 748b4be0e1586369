"""Commands keep their exit codes, the keys and types of their JSON, and the variables that they read."""

import json

import pytest

from tests.released.comparing import list_losses, parse
from tests.released.releases import LATEST
from tests.support.servers.fixtures import require
from tests.support.versions import require_build

TIERS = {
    "benchmarks": pytest.mark.costly,
    "cluster": pytest.mark.real_servers,
    "prometheus": pytest.mark.real_servers,
    "signing": pytest.mark.real_servers,
    "vault": pytest.mark.real_servers,
}
NOT_RECORDED = {
    "compliance github": "needs GitHub's API for a whole repository; the file that it writes is stored",
    "demo": "runs the whole shop for minutes",
    "journeys serve": "runs until it is stopped; `journeys slots` is recorded",
    "sbom scan": "needs grype and its database of vulnerabilities",
    "secops watch": "runs until it is stopped; `secops replay` is recorded",
    "signing trust": "needs the trusted root of a Sigstore instance",
    "signing tuf": "needs a private Sigstore's keys in KMS",
}


@pytest.mark.timeout(600)
@pytest.mark.parametrize(
    "file",
    [
        pytest.param(file, marks=TIERS.get(file.stem, pytest.mark.slow), id=file.stem)
        for file in sorted(LATEST.glob("outputs/*.txt"))
    ],
)
def test_commands_return_what_they_returned(file):
    from tests.released.record_outputs import replay
    from tests.released.servers import PROGRAMS

    if "$ compliance report" in file.read_text():
        require_build("trestle")
    require(*PROGRAMS.get(file.stem, ()))
    assert list_losses(file.read_text(), replay(file)) == []


def test_each_json_command_is_recorded_or_has_a_reason():
    """A run that returned no data is no record of a command's keys."""
    commands = json.loads((LATEST / "commands.json").read_text())
    runs = [run for file in LATEST.glob("outputs/*.txt") for run in parse(file.read_text())]
    recorded = [line for line, facts in runs if facts & {("json", "data=object"), ("json", "data=list")}]
    offered = [words for words, command in commands.items() if "--json" in command["options"]]
    assert {words for words in offered if not any(line.startswith(f"{words} ") for line in recorded)} == set(
        NOT_RECORDED
    )
