"""Starts a service under uWSGI's default forking many times, beside busy processes, and looks for frozen workers.

A worker freezes if a thread of the master holds Python's lock at the fork, which is more likely on a busy machine.
Each start gets requests until all workers have answered. Needs `make tools ARGS=uwsgi`.
"""

import argparse
import os
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[1]))

from tests.support.servers.program import missing
from tests.support.waiting import wait_until
from tests.telemetry.servers import LAUNCHERS, count, find_uwsgi, get, read_log, serving, stop

WORKERS = 4
BATCH = 20
FROZEN_AFTER_S = 30


def start_once(mode: str, folder: Path) -> tuple[int, int, int, int]:
    """Return the numbers of frozen workers, and of requests that were sent, counted and traced."""
    command = f"{find_uwsgi()} --master --processes {WORKERS} --logto uwsgi.log --module forked_app:app"
    with serving(command, folder, mode) as (state, process, port), ThreadPoolExecutor(2 * WORKERS) as pool:
        sent = 0
        frozen = WORKERS
        deadline = time.monotonic() + FROZEN_AFTER_S
        while frozen and time.monotonic() < deadline:
            sent += len(list(pool.map(get, [port] * BATCH, ["/book?"] * BATCH)))
            frozen = WORKERS - len({line["process"] for line in read_log(folder, message="booked")})
        wait_until(lambda: len(read_log(folder, message="request")) == sent)
        time.sleep(0.2)  # uWSGI runs no exit handler in a worker that is still busy
        stop(folder, process)
    traced = sum(span.kind == "server" for span in state.spans())
    return frozen, sent, int(count(state, "http.server.requests")[()]), traced


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--starts", type=int, default=50)
    starts = parser.parse_args().starts
    if reason := missing("uwsgi"):
        print(f"skipped: {reason}")
        return
    failed = False
    with ExitStack() as stack:
        for _ in range(os.cpu_count() or 1):
            stack.callback(stack.enter_context(subprocess.Popen([sys.executable, "-c", "while True: pass"])).kill)
        print("tracer   starts  frozen workers  requests  counted  traced")
        for mode in LAUNCHERS:
            results = [
                start_once(mode, Path(stack.enter_context(tempfile.TemporaryDirectory()))) for _ in range(starts)
            ]
            frozen, sent, counted, traced = map(sum, zip(*results, strict=True))
            print(f"{mode:8}{starts:7}{frozen:16}{sent:10}{counted:9}{traced:8}", flush=True)
            failed |= frozen > 0 or not sent == counted == traced
    sys.exit(failed)


if __name__ == "__main__":
    main()
