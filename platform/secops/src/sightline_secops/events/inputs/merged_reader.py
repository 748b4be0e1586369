"""Reads all inputs side by side: always from the file whose events are furthest behind."""

import heapq
import io
import sys
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import cast

from sightline_core.errors import SightlineError
from sightline_secops.events.counts import Rejected
from sightline_secops.events.formats.reader import Chunk
from sightline_secops.events.inputs.cloudtrail_deliveries import has_no_calls
from sightline_secops.events.inputs.discovery import Listing, Progress, order
from sightline_secops.events.inputs.file_reader import FileJob, PipeJob, ReadingJob
from sightline_secops.events.inputs.files import Pipe, is_pipe, show
from sightline_secops.events.inputs.log_positions import Track

_MAX_OPEN_FILES = 96
_LOOK_AHEAD = 16
_SETTLE_POLLS = 120
"""After this many polls without a change, an incomplete end is broken, and an unreadable file is tried again."""
_MAX_KEPT_FILES = 32
_MAX_WAITING_FILES = 10_000


class MergedReader:
    """Reads in rounds: `begin`, then `choose` and `take` until there is no job.

    When following, `failed` gets the errors of inputs, which are tried again; otherwise they are raised.
    """

    def __init__(
        self,
        inputs: Sequence[str],
        progress: Progress,
        *,
        environ: Mapping[str, str],
        since: float | None = None,
        poll_s: float = 0,
        failed: Callable[[SightlineError], None] | None = None,
    ) -> None:
        names = list(dict.fromkeys(inputs))
        self._progress = progress
        self._poll_s = poll_s
        self._failed = failed
        self._pipe_names = [name for name in names if name == "-" or is_pipe(name)]
        self._due = {Listing(name, progress, since, environ): 0.0 for name in names if name not in self._pipe_names}
        self._pipes: list[PipeJob] = []
        self._open: list[ReadingJob] = []
        self._later: Iterator[FileJob] = iter(())
        self._next: deque[FileJob] = deque()
        self._waiting: dict[str, tuple[str, float]] = {}
        self._kept: dict[FileJob, float] = {}
        self.is_stale = False

    @property
    def has_ended(self) -> bool:
        """Whether nothing more can come, because all inputs are pipes that have ended."""
        return not self._due and all(pipe.track.is_done for pipe in self._pipes)

    def list_empty(self) -> list[str]:
        """Return the inputs in which no listing has found a file."""
        return [show(listing.given) for listing in self._due if listing.is_empty]

    def list_read(self) -> list[str]:
        """Return the inputs that have files, and the pipes that have given a record or ended."""
        pipes = [pipe.given for pipe in self._pipes if pipe.track.is_done or pipe.track.position.count]
        return [show(listing.given) for listing in self._due if listing.is_empty is False] + pipes

    def find_frontier(self, chosen: ReadingJob) -> float:
        """Return the time at which the unread events begin, also those of files that wait to be opened."""
        return min(chosen.track.time, self._next[0].track.time) if self._next else chosen.track.time

    def begin(self, *, must_exist: bool) -> bool:
        """List the inputs that are due, and return whether all were. With `must_exist`, errors are always raised."""
        self.is_stale, later = False, []
        while self._pipe_names:
            self._pipes.append(self._open_pipe(self._pipe_names.pop(0)))
        self._open = [pipe for pipe in self._pipes if not pipe.track.is_done]
        for listing in [listing for listing, due in self._due.items() if due <= time.monotonic() or not self._failed]:
            try:
                begun, others = listing.list_jobs(must_exist=must_exist)
            except SightlineError as error:
                if must_exist or not self._failed:
                    raise
                self._failed(error)
            else:
                self._open += [job for job in begun if self._admit(job)]
                later.append(self._guard(others))
            self._due[listing] = time.monotonic() + (listing.polls - 1) * self._poll_s
        self._open += self._find_moved()
        self._later = filter(self._admit, heapq.merge(*later, key=order))
        return len(later) == len(self._due)

    def choose(self) -> ReadingJob | None:
        """Return the job to take from next; None at the end of the round."""
        while len(self._next) < _LOOK_AHEAD and (job := next(self._later, None)):
            self._next.append(job)
            if job.file.prefetch and not has_no_calls(job.file):
                job.file.prefetch()
        first = min(self._open, key=order, default=None)
        if self._next and (
            first is None or (order(self._next[0]) < order(first) and len(self._open) < _MAX_OPEN_FILES)
        ):
            first = self._next.popleft()
            first.track.is_begun = True
            self._open.append(first)
        return first

    def take(self, job: ReadingJob) -> Chunk:
        """Return the next records of a job."""
        if not isinstance(job, FileJob):
            chunk = job.take()
        elif job.is_delivery and has_no_calls(job.file):
            chunk = Chunk(skipped=1)
            self._progress.deliveries.add(job.file)
        else:
            chunk = self._take_from_file(job)
        if not chunk.more:
            job.track.is_begun = False
            self._open.remove(job)
        return chunk

    def pause(self) -> None:
        """Wait for one poll, or until a pipe has more."""
        pipe = next((job.pipe for job in self._pipes if not job.track.is_done), None)
        if pipe:
            pipe.wait(self._poll_s)
        else:
            time.sleep(self._poll_s)

    def close(self) -> None:
        """Release all files and connections."""
        for job in (*self._open, *self._pipes, *self._kept):
            job.close()
        for listing in self._due:
            listing.close()

    def _take_from_file(self, job: FileJob) -> Chunk:
        file, deliveries = job.file, self._progress.deliveries
        try:
            chunk = job.take()
        except (OSError, SightlineError) as error:
            job.close()
            return self._explain(job, error)
        if job.is_delivery and chunk.more:
            deliveries.begun[file.name] = job.track.position
        if chunk.more:
            return chunk
        self._waiting.pop(file.name, None)
        job.track.is_done = not job.is_waiting
        if job.is_waiting:
            self._wait_for(job)
        elif job.is_delivery:
            deliveries.add(file)
        self._keep(job)
        return chunk

    def _explain(self, job: FileJob, error: OSError | SightlineError) -> Chunk:
        if isinstance(error, SightlineError):
            if not self._failed:
                raise error
            self._failed(error)
            # The other objects would fail, too. The next listing finds them again.
            self._later = iter(())
            self._next.clear()
        elif isinstance(error, FileNotFoundError):
            self.is_stale = True
        else:
            is_new = job.file.name not in self._waiting
            self._wait_for(job)
            if is_new:
                return Chunk(rejected=[Rejected(job.file.name, f"the file cannot be read: {error.strerror}")])
        return Chunk()

    def _wait_for(self, job: FileJob) -> None:
        if len(self._waiting) >= _MAX_WAITING_FILES:
            del self._waiting[next(iter(self._waiting))]
        self._waiting[job.file.name] = job.file.version, time.monotonic() + _SETTLE_POLLS * self._poll_s

    def _admit(self, job: FileJob) -> bool:
        """Return whether a file is to be read now, and tell the job whether it may still be written to."""
        version, until = self._waiting.get(job.file.name, (None, 0))
        unchanged = version == job.file.version
        job.is_final = not self._failed or unchanged
        return not unchanged or time.monotonic() >= until

    def _keep(self, job: FileJob) -> None:
        """Keep a followed log open for a while: if it is moved out of sight, its writer may still add to it."""
        if not self._failed or job.is_delivery or job.file.name.startswith("s3://"):
            job.close()
            return
        self._kept.setdefault(job, time.monotonic())
        if len(self._kept) > _MAX_KEPT_FILES and (oldest := next(iter(self._kept))) not in self._open:
            del self._kept[oldest]
            oldest.close()

    def _find_moved(self) -> list[ReadingJob]:
        """Return the kept logs that no listing shows any more, and close those that are no longer needed."""
        logs, now = self._progress.logs, time.monotonic()
        former = {id(track) for track in logs.former}
        moved: list[ReadingJob] = []
        for job, seen in list(self._kept.items()):
            if any(tracks.get(job.file.name) is job.track for tracks in logs.inputs.values()):
                self._kept[job] = now
            elif id(job.track) in former and job.is_open and now - seen < _SETTLE_POLLS * self._poll_s:
                moved.append(job)
            else:
                del self._kept[job]
                job.close()
        return moved

    def _guard(self, jobs: Iterator[FileJob]) -> Iterator[FileJob]:
        try:
            yield from jobs
        except SightlineError as error:
            if not self._failed:
                raise
            self._failed(error)

    def _open_pipe(self, name: str) -> PipeJob:
        try:
            stream = sys.stdin.buffer if name == "-" else Path(name).open("rb")  # noqa: SIM115 - `close` closes it
        except (OSError, AttributeError) as error:
            raise SightlineError("cannot read the logs", where=show(name), why="the pipe cannot be opened") from error
        track = self._progress.pipes.setdefault(show(name), Track("stdin" if name == "-" else show(name)))
        track.is_done = False
        pipe = Pipe(cast("io.BufferedIOBase", stream), blocking=not self._failed, owned=name != "-")
        return PipeJob(pipe, track, show(name))
