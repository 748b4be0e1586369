"""The series that a release's rules recorded in Prometheus, for two environments that share the server."""

import re
import time
from contextlib import contextmanager

from tests.project.prometheus.projects import call
from tests.project.prometheus.week import HOUR, Counters, Recorder
from tests.support.servers.prometheus import Prometheus

MINUTES = 6 * HOUR
OUTAGES = {"prod": ((3 * HOUR + 2, 3 * HOUR),), "staging": ((3 * HOUR + 6, 3 * HOUR),)}


def record_series(project, now):
    """Return the series that the project's rules record until a Unix second, in the text of OpenMetrics."""
    assert call(project, "render --out rules") == 0
    with Prometheus(project / "past", 2, history=_format_counters(now) + "# EOF\n") as server:
        recorder = Recorder(server.url, now)
        for env in OUTAGES:
            recorder.record((project / f"rules/{env}/billing.yaml").read_text(), MINUTES)
    return recorder.format()


def _format_counters(now):
    processes = (
        Counters(f'job="billing",env="{env}"', outages, alive=(MINUTES + 10, 0)) for env, outages in OUTAGES.items()
    )
    return "".join(counters.format(now) for counters in processes)


@contextmanager
def serve_series(project, written_at, *, with_counters=False):
    """Start a server with the stored series, moved to the present, and today's rules. The project then names it."""
    now = int(time.time())
    stored = (project / "series.txt").read_text()
    history = re.sub(r"(?m)\d+$", lambda second: str(int(second[0]) + now - written_at), stored)
    if with_counters:
        history += _format_counters(now)
    assert call(project, "render --out rules") == 0
    rules = [project / f"rules/{env}/*.yaml" for env in OUTAGES]
    with Prometheus(project / "server", 2, history=history + "# EOF\n", rule_files=rules) as server:
        file = project / "sightline.yaml"
        file.write_text(file.read_text().replace("http://127.0.0.1:1", server.url))
        server.wait_for_evaluation()
        yield server
