"""What an earlier release stored opens today, and goes on. `write_stored.py` says how `stored/` was made."""

import gzip
import json
import shutil
import zlib
from pathlib import Path

import msgspec
import pytest

from sightline_secops.model.events import Event
from sightline_secops.runtime.state import open_state
from tests.secops.runtime.kit import ATTACK, record, secops, write
from tests.secops.runtime.write_stored import NOW

STORED = Path(__file__).parent / "stored"
REQUIRED = len(Event._fields) - len(Event._field_defaults)


def unpack(name, tmp_path):
    folder = shutil.copytree(STORED / name, tmp_path / "state")
    (folder / "state.db").write_bytes(gzip.decompress((folder / "state.db.gz").read_bytes()))
    return folder


def shorten(value):
    """Return a snapshot's value with events as a release with two fields fewer stored them."""
    if isinstance(value, dict):
        return {key: shorten(each) for key, each in value.items()}
    if isinstance(value, list):
        is_event = len(value) > REQUIRED and value[1] == "cloudtrail"
        return value[:-2] if is_event else [shorten(each) for each in value]
    return value


def check_it_goes_on(capsys, folder):
    (before,) = secops(capsys, "explain", "user-1", "--state", folder, "--json")[1]["incidents"]
    later = write(folder.with_name("later.jsonl"), [record(NOW + 60, "user-2", ATTACK[2])])
    _, data, err = secops(capsys, "replay", later, "--state", folder, "--json")
    by_user = {incident["actor"].rpartition("/")[2]: incident for incident in data["incidents"]}
    revised, expected = by_user["user-1"], by_user["user-2"]
    assert (data["counts"]["read"], data["counts"]["events"], err) == (1, 3, "")
    assert (revised["id"], before["event_count"]) == (before["id"], 2)
    assert tuple(step["action"] for step in revised["timeline"]) == ATTACK
    assert (expected["status"], expected["feedback"]) == ("suppressed", ["kept"])


@pytest.mark.parametrize("name", sorted(each.name for each in STORED.iterdir()))
def test_a_stored_state_goes_on(capsys, tmp_path, name):
    """The held events join the open incident, and the feedback holds."""
    check_it_goes_on(capsys, unpack(name, tmp_path))


def test_events_may_lack_the_fields_that_were_added_later(capsys, tmp_path):
    """That holds for the snapshots of the detector and of the stream."""
    folder = unpack("v1", tmp_path)
    with open_state(folder) as state:
        header, _, packed = state.read_snapshot("detector").partition(b"\n")
        lines = [json.loads(line) for line in gzip.decompress(packed).splitlines()]
        assert shorten(lines) != lines
        text = "".join(json.dumps(line) + "\n" for line in shorten(lines))
        state.write_snapshot("detector", header + b"\n" + gzip.compress(text.encode()))
        content, mark, version = state.read_snapshot("stream").rpartition(b"sightline/")
        stream = msgspec.msgpack.decode(content[:-4])
        held = stream["held"]
        held["entries"] = [msgspec.msgpack.encode(shorten(msgspec.msgpack.decode(entry))) for entry in held["entries"]]
        assert len(held["entries"]) == 2
        content = msgspec.msgpack.encode(stream)
        state.write_snapshot("stream", content + zlib.crc32(content).to_bytes(4) + mark + version)
    check_it_goes_on(capsys, folder)


@pytest.mark.parametrize("damage", ["empty", "detector", "stream"])
def test_the_advice_for_a_damaged_state_keeps_the_feedback(capsys, tmp_path, damage):
    """An empty database beside a journal is damaged, too; following the advice works."""
    folder, log = unpack("v1", tmp_path), write(tmp_path / "log", [record(NOW, "user-2", "s3:ListBuckets")])
    if damage == "empty":
        (folder / "state.db").write_bytes(b"")
    else:
        with open_state(folder) as state:
            state.write_snapshot(damage, b"other")
    code, _, err = secops(capsys, "replay", log, "--state", folder)
    assert (code, "restore state.db, or move only that file away" in err) == (2, True)
    (folder / "state.db").rename(tmp_path / "away")
    assert secops(capsys, "replay", log, "--state", folder)[0] == 0
    assert "kept" in secops(capsys, "feedback", "list", "--all", "--state", folder)[1]
