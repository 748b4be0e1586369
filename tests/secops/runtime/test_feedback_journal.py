"""The journal of feedback."""

from dataclasses import replace

import pytest

from sightline_core.errors import SightlineError
from sightline_secops.model.feedback import Feedback
from sightline_secops.runtime.feedback_journal import Journal
from sightline_secops.runtime.state import JOURNAL

GIVEN = Feedback("one", "user-1", ("a:B",), (), (), 10, 20, "analyst-1", "planned\nwork")


def test_a_line_whose_writer_was_killed_does_not_count(tmp_path):
    """The next entry replaces it, wherever it was cut."""
    Journal(tmp_path).add(GIVEN, 10)
    line = (tmp_path / JOURNAL).read_bytes()
    for end in range(1, len(line), 40):
        (tmp_path / JOURNAL).write_bytes(line + line[:end])
        assert Journal(tmp_path).list_unrevoked() == [GIVEN]
        Journal(tmp_path).add(replace(GIVEN, id="two"), 10)
        assert list(Journal(tmp_path).read()) == ["one", "two"]


def test_a_reader_sees_a_revocation_and_it_is_final(tmp_path):
    """Adding the ID again does not bring it back."""
    reader, writer = Journal(tmp_path), Journal(tmp_path)
    writer.add(GIVEN, 10)
    assert reader.list_unrevoked() == [GIVEN]
    writer.revoke(GIVEN, "analyst-2", "a mistake", 11)
    writer.add(GIVEN, 12)
    assert reader.list_unrevoked() == []


@pytest.mark.parametrize("line", [b"{", b"\xff", b'{"version": 2}', b"[" * 5000])
def test_a_damaged_line_is_named(tmp_path, line):
    """It might have been a revocation, so it is not skipped."""
    (tmp_path / JOURNAL).write_bytes(b"\n" + line + b"\n")
    with pytest.raises(SightlineError) as raised:
        Journal(tmp_path).read()
    assert raised.value.where.endswith(f"{JOURNAL}:2")
