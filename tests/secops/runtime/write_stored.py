"""Write a state that was stopped in the middle of an attack: `python -m tests.secops.runtime.write_stored FOLDER`.

`stored/v1` is what this wrote with the first format. Never write it again; for a new format, add a folder.
"""

import contextlib
import gzip
import sys
import tempfile
from pathlib import Path

from sightline_secops.model.feedback import Feedback
from sightline_secops.runtime.feedback_journal import Journal
from sightline_secops.runtime.pipeline import Pipeline, RunOptions
from sightline_secops.runtime.state import DATABASE, JOURNAL, open_state
from tests.secops.runtime.kit import ATTACK, START, attack, record, routine, write

BEGIN = START + 4 * 86400
NOW = BEGIN + 1500


def write_state(folder):
    """It has an open incident, a denial that waits for a spray, two held events, and feedback."""
    denied = record(BEGIN + 5, "user-3", "s3:ListBuckets", "198.51.100.7") | {"errorCode": "AccessDenied"}
    records = [*routine(120, seconds=4 * 86400), *attack(BEGIN)[:2], denied, *attack(NOW - 60)[2:]]
    write(Path("before.jsonl"), [*records, record(BEGIN + 300, "user-2", "s3:ListBuckets")])
    with open_state(folder, create=True) as state:
        pipeline = Pipeline(state, RunOptions(["before.jsonl"], follow=True), print, clock=lambda: NOW)
        list(pipeline.run(lambda: pipeline.counts.events == len(records) - 1))
        state.database.execute("VACUUM")
    actor = "arn:aws:iam::111122223333:user/user-2"
    Journal(folder).add(Feedback("kept", actor, ATTACK, (), (), NOW, NOW + 86400, "analyst-1", "planned"), NOW)


if __name__ == "__main__":
    out = Path(sys.argv[1]).resolve()
    out.mkdir(parents=True)
    with tempfile.TemporaryDirectory() as scratch, contextlib.chdir(scratch):
        write_state(Path())
        (out / f"{DATABASE}.gz").write_bytes(gzip.compress(Path(DATABASE).read_bytes(), mtime=0))
        (out / JOURNAL).write_bytes(Path(JOURNAL).read_bytes())
