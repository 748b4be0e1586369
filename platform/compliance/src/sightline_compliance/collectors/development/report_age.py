"""Decides whether a tool's report is recent, and about the commit that is checked out."""

import os
import re
from collections.abc import Iterable, Iterator
from datetime import UTC, datetime, timedelta
from time import localtime
from typing import Any

from sightline_compliance.collectors.development.checkout import find_source
from sightline_compliance.project.model import Project
from sightline_core.durations import format_duration
from sightline_core.outputs.times import format_elapsed
from sightline_core.quantities import count_of

_MAX_AHEAD_S = 15 * 3600
"""Many tools write local time without its zone."""
_MAX_CLOCK_SKEW_S = 300
_COMMIT = re.compile(r"[0-9a-f]{7,64}")


def check_time(project: Project, what: str, time: datetime, max_age: int | None = None) -> Iterator[str]:
    """Yield a problem if a time is in the future, or older than `development.max_age` or a job's own limit."""
    age, limit = (project.now - time).total_seconds(), max_age or project.development.max_age
    if age > limit:
        yield f"{what} is {format_elapsed(age, precise=True)} old; the limit is {format_duration(limit)}"
    elif age < -(_MAX_CLOCK_SKEW_S if max_age else _MAX_AHEAD_S):
        yield f"{what} is dated {time:%Y-%m-%d}, in the future"


def check_report(
    project: Project, name: str, time: datetime | None, commits: Iterable[str] | None = (), *, zoned: bool = True
) -> Iterator[str]:
    """Yield what is wrong with a report's time and the commits that it names; None if it is about no commit.

    A report without a time has that of its file, unless git tracks it: a checkout makes every file new. One that names
    no commit must be newer than the commit. A time that is not `zoned` may be this machine's local time.
    """
    source, file = find_source(project) if project.development.source else None, project.root / name
    written = datetime.fromtimestamp(file.stat().st_mtime, UTC)
    if time is None:
        inside = source and os.path.relpath(file.resolve(), (project.root / source.folder).resolve())
        if source and source.commit and inside in source.files:
            yield f"{name} has no date and is committed, so its age is unknown"
            return
    yield from check_time(project, name, time or written)
    if source is None or source.time is None or commits is None:
        return
    named = sorted(filter(_COMMIT.fullmatch, {commit.strip().lower() for commit in commits}))
    for commit in named:
        if not (source.commit.startswith(commit) or source.revision.startswith(commit)):
            yield f"{name} is about commit {commit[:12]}, but {source.commit[:12]} is checked out"
    behind = timedelta(seconds=0 if zoned else max(-localtime(source.time.timestamp()).tm_gmtoff, 0))
    made = time if time and time < source.time - behind else written
    if not named and made < source.time:
        committed = f"commit {source.revision[:12]} of {describe_time(source.time)}"
        yield f"{name} was written at {describe_time(made)}, before {committed}"


def describe_version(project: Project) -> tuple[str, dict[str, Any]]:
    """Return the end of a summary, and facts, that say which version of the source code reports were held against."""
    source = find_source(project) if project.development.source else None
    if source is None or not source.commit:
        return "; the version is unknown, as `development.source` names no git checkout", {}
    changed = f" with {count_of(len(source.changed), 'uncommitted file')}" if source.changed else ""
    return f"; at commit {source.commit[:12]}{changed}", source.describe()


def describe_time(time: datetime | None) -> str:
    """Return the time of a report, for an auditor."""
    return time.isoformat(timespec="seconds") if time else "not stated; the time of the file was used"
