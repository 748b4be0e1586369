"""The CPU time of `sightline secops watch --kafka` for each event, against that of `replay`.

    python benchmarks/secops_kafka.py [--events 1000000] [--workers 1 2 4]

It needs `make tools ARGS=kafka`. The generated company is in four scopes, and four topics of four partitions with one
record in each message. Times are those of whole commands with all their threads and processes, without the broker.
`replay` reads one plain file for each scope, and saves no state. The incidents of both must be equal.
A virtual machine's speed drifts, so the time of `replay` is the mean of a run before the workers and one after.
"""

import argparse
import os
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from tests.secops.kafka.kit import Group, replay_scopes, write_company
from tests.support.servers import program
from tests.support.servers.kafka import run_broker

MAX_RATIO = 1.5


def read_cpu_s() -> float:
    """Return the time of the child processes that have ended, which the broker has not."""
    return os.times().children_user + os.times().children_system


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--events", type=int, default=1_000_000)
    parser.add_argument("--workers", type=int, nargs="+", default=[1, 2, 4])
    options = parser.parse_args()
    if why := program.missing("kafka"):
        print(f"not measured: {why}")
        return
    with tempfile.TemporaryDirectory() as name, run_broker((folder := Path(name)) / "broker") as broker:
        messages = write_company(folder, options.events)
        before = read_cpu_s()
        expected = replay_scopes(folder)
        replays = [read_cpu_s() - before]
        for workers in options.workers:
            before = read_cpu_s()
            with Group(broker, folder, f"bench-{len(replays)}") as group:
                group.config.write_text("")
                group.send(messages)
                for _ in range(workers):
                    group.start(*group.scopes, "--kafka-idle=30s")
                group.finish(expected, within=900)
            kafka_s = read_cpu_s() - before
            replay_scopes(folder)
            replays.append(read_cpu_s() - before - kafka_s)
            replay_s = sum(replays[-2:]) / 2
            print(
                f"workers: {workers}; {len(messages):,} events, {len(expected)} equal incidents; "
                f"{kafka_s / len(messages) * 1e6:.0f} µs an event, replay {replay_s / len(messages) * 1e6:.0f} µs: "
                f"{kafka_s / replay_s:.2f} times (wanted: at most {MAX_RATIO})",
                flush=True,
            )


if __name__ == "__main__":
    main()
