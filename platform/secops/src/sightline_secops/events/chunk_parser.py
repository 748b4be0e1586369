"""Parses the records of a chunk or a message, and counts each."""

import io
from collections.abc import Callable, Iterator
from contextlib import closing

from sightline_secops.events.counts import Counts, Rejected
from sightline_secops.events.formats.cluster_names import find_cluster
from sightline_secops.events.formats.reader import Chunk, Reader
from sightline_secops.events.inputs.file_reader import CHUNK
from sightline_secops.events.inputs.files import Pipe
from sightline_secops.events.parser import parse_linked
from sightline_secops.events.sources.parse_result import ParseResult, in_cluster

Reject = Callable[[Rejected], None] | None


def parse_chunk(
    chunk: Chunk, counts: Counts, reject: Reject, *, cluster: str = "", keep_records: bool = False
) -> list[ParseResult]:
    """Return the records that are events. A given `cluster` replaces the one that their envelopes name."""
    counts.read += len(chunk.records) + len(chunk.rejected) + chunk.skipped
    counts.skipped += chunk.skipped
    counts.repaired += chunk.repaired
    parsed, broken = [], list(chunk.rejected)
    for index, (record, origin) in enumerate(chunk.records):
        try:
            result = parse_linked(record, origin)
        except ValueError as error:
            broken.append(Rejected(origin, str(error)))
            continue
        if result is None:
            counts.skipped += 1
            continue
        # A customer's sign-ins are the same habit in whichever cluster serves them.
        if cluster or result.event.source in {"kubernetes", "vault"}:
            in_cluster(result, cluster or find_cluster(record, chunk.clusters.get(index, "")))
        if keep_records:
            result.record = record
        parsed.append(result)
    for rejected in broken:
        counts.broken += 1
        if reject:
            reject(rejected)
    return parsed


def parse_bytes(
    data: bytes, name: str, counts: Counts, reject: Reject, *, cluster: str = "", keep_records: bool = False
) -> Iterator[list[ParseResult]]:
    """Yield what `parse_chunk` returns for each part of a whole message, which is called `name` in origins."""
    with closing(Reader(Pipe(io.BytesIO(data), blocking=True, owned=True), name)) as reader:
        chunk = Chunk(more=True)
        while chunk.more:
            chunk = reader.take(size=CHUNK, final=True)
            yield parse_chunk(chunk, counts, reject, cluster=cluster, keep_records=keep_records)
