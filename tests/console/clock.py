"""The time of the console's tests. It stands still, so their data does not age.

`python -m tests.console.clock ARGUMENTS` runs `sightline` at that time.
"""

import sys
import time
from types import SimpleNamespace

NOW = 1_790_000_005  # 2026-09-21T14:13:25Z

if __name__ == "__main__":
    import grpc._server

    # gRPC polls until `time.time()` plus a second. With a time in the past, it would keep a core busy.
    grpc._server.time = SimpleNamespace(**vars(time))
    # The server has no option for a clock, and its classes bind `time.time` when they are imported.
    # Timers use the monotonic clock, so the backend still writes and evaluates.
    time.time = lambda: float(NOW)
    time.time_ns = lambda: NOW * 10**9

    from sightline_core.cli import main

    sys.exit(main())
