"""The time of an SBOM, which is that of its source, so that a second run gives the same bytes.

A timestamp is one of NTIA's minimum elements: https://www.ntia.gov/report/2021/minimum-elements-software-bill-materials-sbom
"""

import re
from collections.abc import Callable, Mapping
from pathlib import Path

from sightline_core.git import query_git
from sightline_core.outputs.times import format_timestamp

NO_TIMESTAMP = "the SBOM has no timestamp; set SOURCE_DATE_EPOCH, or run this in the Git repository of the source"
_SECONDS = re.compile("[0-9]{1,11}")


def find_timestamp(environ: Mapping[str, str], *folders: Path, warn: Callable[[str], None]) -> str:
    """Return the time of SOURCE_DATE_EPOCH, or else of the commit of the first folder that has one; else nothing.

    A malformed value is ignored with a warning. Its format: https://reproducible-builds.org/specs/source-date-epoch/
    """
    if seconds := environ.get("SOURCE_DATE_EPOCH"):
        if _SECONDS.fullmatch(seconds):
            return format_timestamp(int(seconds))
        warn("SOURCE_DATE_EPOCH is ignored; set it to seconds since 1970, as `git log -1 --format=%ct` prints them")
    for folder in folders:
        seconds = query_git(folder, "log", "-1", "--no-show-signature", "--format=%ct")
        if _SECONDS.fullmatch(seconds):
            return format_timestamp(int(seconds))
    return ""
