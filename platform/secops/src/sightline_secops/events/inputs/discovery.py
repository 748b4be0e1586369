"""Finds what there is to read in one input, in order of time."""

import heapq
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from typing import TYPE_CHECKING

import msgspec

from sightline_secops.events.inputs.cloudtrail_deliveries import Deliveries, Lane, find_time, share
from sightline_secops.events.inputs.file_reader import FileJob, ReadingJob
from sightline_secops.events.inputs.files import File, list_path, show
from sightline_secops.events.inputs.log_positions import Logs, Track

if TYPE_CHECKING:
    from sightline_secops.events.inputs.s3 import Bucket

_MAX_LISTED_FILES = 20_000
"""Of more files of CloudTrail in a folder, the earliest are read before it is listed again."""
_DELIVERY_S = 600
"""A file's events begin about this long before the time in its name."""
_FILES_PER_POLL = 2000
_S3_POLLS = (20, 1200)


class Progress(msgspec.Struct):
    """How far all inputs were read."""

    logs: Logs = msgspec.field(default_factory=Logs)
    deliveries: Deliveries = msgspec.field(default_factory=Deliveries)
    pipes: dict[str, Track] = {}


def order(job: ReadingJob) -> tuple[float, str]:
    """Return the key by which files are read."""
    return job.track.time, job.track.name


class Listing:
    """A file, a folder or a prefix in S3.

    Attributes:
        given: The input.
        polls: After how many polls it should be listed again. Large folders take time, and S3's listings cost money.
        is_empty: Whether no listing has found a file; None before the first.
    """

    def __init__(self, given: str, progress: Progress, since: float | None, environ: Mapping[str, str]) -> None:
        self.given = given
        self._progress = progress
        self._since = since
        self._environ = environ
        self._bucket: Bucket | None = None
        self._ignored: dict[str, str] = {}
        self.polls = 1
        self.is_empty: bool | None = None

    def list_jobs(self, *, must_exist: bool) -> tuple[list[FileJob], Iterator[FileJob]]:
        """Return the logs that an earlier run has begun, and all other jobs in order.

        Raises:
            SightlineError: The input cannot be listed. The iterator may raise it, too.
        """
        logs: list[File] = []
        lanes: list[str] = []
        first = self._choose(self._sort_out(logs, lanes, must_exist=must_exist), (0, ""))
        unread = self._progress.logs.update(show(self.given), logs, self._ignored)
        jobs = sorted((FileJob(file, track, show(self.given)) for file, track in unread), key=order)
        others = [self._list_lane(lane, share(len(lanes))) for lane in lanes]
        waiting = [job for job in jobs if not job.track.is_begun]
        return [job for job in jobs if job.track.is_begun], heapq.merge(
            waiting, self._continue(first), *others, key=order
        )

    def close(self) -> None:
        """Release the connections."""
        if self._bucket:
            self._bucket.close()
            self._bucket = None

    def _sort_out(self, logs: list[File], lanes: list[str], *, must_exist: bool) -> Iterator[tuple[float, File]]:
        """Yield CloudTrail's files with their times, and collect the rest."""
        count = 0
        for entry in self._list(must_exist=must_exist):
            count += 1
            if isinstance(entry, str):
                lanes.append(entry)
            elif (time := find_time(entry)) is None:
                logs.append(entry)
            else:
                yield time, entry
        self.is_empty = not count and self.is_empty is not False
        self.polls = 1 + count // _FILES_PER_POLL
        if self._bucket:
            self.polls = min(_S3_POLLS[1], max(_S3_POLLS[0], 4 * len(lanes) + count // 100))

    def _list(self, *, must_exist: bool) -> Iterator[File | str]:
        if not self.given.startswith("s3://"):
            return list_path(self.given, must_exist=must_exist)
        # Imported here, because boto3 takes long to import and 30 MB.
        from sightline_secops.events.inputs.s3 import Bucket

        self.polls = _S3_POLLS[0]
        self._bucket = self._bucket or Bucket(self.given, self._environ)
        return self._bucket.list_top()

    def _choose(self, files: Iterator[tuple[float, File]], after: tuple[float, str]) -> list[tuple[float, File]]:
        wanted = (file for file in files if (file[0], file[1].name) > after and self._is_wanted(*file))
        return heapq.nsmallest(_MAX_LISTED_FILES, wanted, key=lambda item: (item[0], item[1].name))

    def _continue(self, chosen: list[tuple[float, File]]) -> Iterator[FileJob]:
        while chosen:
            yield from (self._plan(*item) for item in chosen)
            if len(chosen) < _MAX_LISTED_FILES:
                return
            after = chosen[-1][0], chosen[-1][1].name
            chosen.clear()
            chosen = self._choose(self._sort_out([], [], must_exist=False), after)

    def _list_lane(self, name: str, size: int) -> Iterator[FileJob]:
        assert self._bucket is not None  # noqa: S101 - only a bucket has lanes
        floor = self._progress.deliveries.lanes.get(name, Lane()).floor
        day = "" if self._since is None else f"{datetime.fromtimestamp(self._since, UTC):%Y/%m/%d}"
        for file in self._bucket.list_lane(name, name + floor if floor else "", day, size):
            time = find_time(file) or file.modified
            if self._is_wanted(time, file):
                yield self._plan(time, file)

    def _is_wanted(self, time: float, file: File) -> bool:
        is_recent = self._since is None or time + _DELIVERY_S >= self._since
        return is_recent and not self._progress.deliveries.has(file)

    def _plan(self, time: float, file: File) -> FileJob:
        track = Track(file.name, time=time - _DELIVERY_S)
        track.position = self._progress.deliveries.begun.get(file.name, track.position)
        return FileJob(file, track, show(self.given), is_delivery=True)
