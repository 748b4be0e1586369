"""How long a backtest of many SLOs over thirty days at one minute takes.

    python benchmarks/slo_backtest.py [--slos 1000] [--days 30] [--history parquet|csv|json] [--before PROGRAM]

Each SLO has its own history (uneven traffic, some faults), three pairs of windows and a list of incidents. The clock
runs over the replays alone. Then the command runs in a process of its own, from a file whose rows are sorted by time
to the report. `--before` names the `sightline` of another version, which gets the same file.
"""

import argparse
import json
import tempfile
import time
from pathlib import Path

import numpy as np
from slo_compile import SIGHTLINE, cost

from sightline_slo.backtest.incidents import Incident
from sightline_slo.backtest.replay import replay
from sightline_slo.compiler import compile_specs
from sightline_slo.evaluate.history import History
from sightline_slo.model import Backend

START = 1_767_225_600
"""2026-01-01."""


def spec(count: int) -> str:
    """Write a spec of `count` SLOs that both backends measure."""
    slos = [
        f"""\
  - name: slo-{number}
    objective: {(99, 99.5, 99.9, 99.95)[number % 4]}
    sli:
      events:
        prometheus:
          error_query: sum(rate(failed{{slo="{number}"}}[{{{{.window}}}}]))
          total_query: sum(rate(tried{{slo="{number}"}}[{{{{.window}}}}]))
        datadog:
          error_query: sum:failed{{slo:{number}}}.as_count()
          total_query: sum:tried{{slo:{number}}}.as_count()
"""
        for number in range(count)
    ]
    return "version: sightline/v1\nservice: bench\nslos:\n" + "".join(slos)


def history(number: int, minutes: int) -> History:
    """Make one SLO's month: ten to one between noon and night, a background of failures, three faults."""
    rng = np.random.default_rng(number)
    wave = 550 - 450 * np.cos(np.arange(minutes) * 2 * np.pi / 1440)
    total = rng.poisson(wave).astype(np.float64)
    share = np.full(minutes, 0.0005)
    for begins in rng.integers(0, minutes, 3):
        share[begins : begins + rng.integers(5, 300)] = rng.choice([0.02, 0.1, 1.0])
    return History(START, rng.binomial(total.astype(np.int64), share).astype(np.float64), total)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--slos", type=int, default=1000)
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--history", choices=("parquet", "csv", "json"), default="parquet")
    parser.add_argument("--before", metavar="PROGRAM")
    options = parser.parse_args()
    minutes = options.days * 1440
    compiled = compile_specs({"bench.yaml": spec(options.slos)})
    assert not compiled.broken
    incidents = [Incident(START + day * 86400, START + day * 86400 + 3600) for day in range(0, options.days, 3)]
    for backend in Backend:
        wall, cpu, pages, tickets = 0.0, 0.0, 0, 0
        for number, slo in enumerate(compiled.slos):
            past = history(number, minutes)
            began, worked = time.perf_counter(), time.process_time()
            made = replay(slo, past, backend, incidents)
            wall, cpu = wall + time.perf_counter() - began, cpu + time.process_time() - worked
            pages += sum(episode.severity == "page" for episode in made.episodes)
            tickets += sum(episode.severity == "ticket" for episode in made.episodes)
        what = f"{backend}: {options.slos} SLOs x {options.days} d at 1 min"
        print(f"{what}: {wall:.1f} s, {cpu:.1f} s CPU; {pages} pages, {tickets} tickets")
    measure_command(options.slos, minutes, options.history, [*filter(None, [options.before]), SIGHTLINE])


def write_history(file: Path, slos: int, minutes: int) -> None:
    """Write the same traffic for all SLOs, shifted in time, in the format of the file's suffix."""
    past = history(0, minutes)
    if file.suffix == ".json":
        series = [
            {
                "metric": {"slo": f"bench-slo-{number}", "count": name},
                "values": list(zip(past.clock.tolist(), map(str, np.roll(counts, number)), strict=True)),
            }
            for number in range(slos)
            for name, counts in (("bad", past.bad), ("total", past.total))
        ]
        file.write_text(json.dumps({"data": {"result": series}}), encoding="utf-8")
        return
    # Imported here, because it starts threads, and `growth.py` forks.
    import duckdb

    with duckdb.connect(config={"threads": 1}) as connection:
        connection.execute("SET enable_progress_bar = false")
        connection.register("past", {"minute": np.arange(minutes), "bad": past.bad, "total": past.total})
        connection.execute(
            f"COPY (SELECT 'bench-slo-' || i % {slos} AS slo, {START} + 60 * (i // {slos}) AS time, bad, total "  # noqa: S608 - our own numbers
            f"FROM range({slos * minutes}) AS r(i) JOIN past ON minute = (i // {slos} + i % {slos}) % {minutes}) "
            f"TO '{file}'"
        )


def measure_command(slos: int, minutes: int, suffix: str, programs: list[str]) -> None:
    with tempfile.TemporaryDirectory() as folder:
        file, specs = Path(folder) / f"history.{suffix}", Path(folder) / "bench.yaml"
        specs.write_text(spec(slos), encoding="utf-8")
        write_history(file, slos, minutes)
        print(f"the command, from {file.stat().st_size / 1024**2:.0f} MB of {suffix}:")
        for program in programs:
            spent = cost([program, "slo", "backtest", str(specs), "--history", str(file), "--backend", "datadog"])
            print(f"  {program}: {spent.cpu_s:.1f} s CPU, {spent.memory_mb:.0f} MB (limit: 1,000 MB)")


if __name__ == "__main__":
    main()
