"""Today's code finds in a release's stored data all that the release found in it.

The readers import all areas, so only the tests that run them import them.
"""

import json

import pytest

from tests.released.comparing import list_differences
from tests.released.releases import FOLDERS, HERE, find_file

pytestmark = pytest.mark.slow
each_release = pytest.mark.parametrize("release", FOLDERS[1:], ids=lambda folder: folder.name)
CONTENTS = [
    pytest.param(release, file, id=f"{release.name}-{file.stem}")
    for release in FOLDERS
    for name in sorted({file.name for file in HERE.glob("*/contents/*.jsonl")})
    if (file := find_file(release, f"contents/{name}"))
]


@pytest.mark.parametrize(("release", "file"), CONTENTS)
def test_stored_data_is_read_whole(release, file):
    from tests.released.read_stored import read

    recorded = dict(map(json.loads, file.read_text().splitlines()))
    assert list(list_differences(recorded, read(file.stem, release))) == []


@each_release
def test_the_backend_serves_each_kind_of_stored_object(release):
    from tests.local.kit import running
    from tests.released.read_stored import unpacked

    with unpacked(release) as folder, running(folder) as backend:
        paths = json.loads((folder / "backend.json").read_text())["paths"]
        assert {path: backend.send("api", "GET", path).status for path in paths} == dict.fromkeys(paths, 200)


@each_release
def test_a_runner_sends_the_stored_spool_and_finds_its_evidence(release):
    from sightline_synthetics.journeys.evidence_folder import EvidenceStore
    from tests.released.read_stored import NOW, RUN, unpacked
    from tests.synthetics.delivery.kit import Clock, serve_intake

    with unpacked(release) as folder, serve_intake(Clock(NOW + 120)) as intake:
        with intake.open(folder / "runner/spool.db") as outbox:
            outbox.flush(final=True)
        assert (intake.total("runs"), intake.total("skipped"), len(intake.logs)) == (2, 1, 2)
        evidence = EvidenceStore(folder / "runner/evidence", keep_s=3600)
        log = evidence.locate_run("buy", RUN, NOW) / "try-1/console.log"
        evidence.prune(NOW)
        assert log.read_text() == "error: no such cart\n"
        evidence.prune(NOW + 7200)
        assert not log.exists()
