"""Reads the records of inputs as their sources wrote them."""

import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing

from sightline_secops.events.counts import Rejected
from sightline_secops.events.formats.envelopes import Record
from sightline_secops.events.inputs.discovery import Progress
from sightline_secops.events.inputs.merged_reader import MergedReader

__all__ = ["Record", "read_records"]


def read_records(
    inputs: Sequence[str],
    *,
    environ: Mapping[str, str] = os.environ,
    reject: Callable[[Rejected], None] | None = None,
) -> Iterator[Record]:
    """Yield the JSON objects of files, folders, `s3://BUCKET/PREFIX` and `-`, without their envelopes.

    Files are read one after the other, the earliest first. Nothing is sorted or dropped; what is not a JSON object goes
    to `reject`.

    Raises:
        SightlineError: An input cannot be read.
    """
    with closing(MergedReader(inputs, Progress(), environ=environ)) as merger:
        merger.begin(must_exist=True)
        while job := merger.choose():
            chunk = merger.take(job)
            yield from map(Record._make, chunk.records)
            if reject:
                for rejected in chunk.rejected:
                    reject(rejected)
