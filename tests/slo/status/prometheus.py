"""A real Prometheus that scrapes nothing and holds a history that was written by promtool."""

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.support.servers.fixtures import require
from tests.support.servers.program import find, missing
from tests.support.servers.prometheus import PROGRAMS, Prometheus


def find_promtool() -> str:
    """Return promtool 3, or else Debian's promtool 2, which is all that CI has. Skip the test if there is neither."""
    found = find("promtool") or find("promtool-2") or shutil.which("promtool")
    if found is None:
        pytest.skip(missing("promtool-2"))
    return str(found)


@contextmanager
def serving(folder: Path, openmetrics: str) -> Iterator[str]:
    """Serve a history in the text of OpenMetrics with Prometheus 3; gives the address."""
    require(*PROGRAMS[3])
    with Prometheus(folder, 3, history=openmetrics) as server:
        yield server.url
