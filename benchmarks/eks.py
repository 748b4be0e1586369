"""How long the templates of all sample environments take to synthesize, in a new process with warm caches.

Prints the best of several runs: the synthesis with the start of the CDK, and the whole of `sightline eks render`.
Limit: 15 s of wall time for the synthesis.

    python benchmarks/eks.py --rounds 3
"""

import argparse
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

MAXRSS_PER_MB = 1024 * 1024 if sys.platform == "darwin" else 1024
SPECS = str(Path(__file__).resolve().parents[1] / "platform/eks")
LIMIT_S = 15
SYNTHESIZE = """
import pathlib, sys
from sightline_eks.infrastructure.synthesis import render_template
from sightline_eks.loader import load
for env in load(pathlib.Path(sys.argv[1])).fleet.environments:
    render_template(env)
"""


def measure(command: list[str]) -> tuple[float, float, float]:
    """Run a command, and return its wall seconds, its CPU seconds and the MB of its largest process."""
    began = time.perf_counter()
    variables = os.environ | {"AWS_EC2_METADATA_DISABLED": "true"}
    process = subprocess.Popen(command, env=variables, stderr=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0:
        raise SystemExit(f"{' '.join(command)} ended with {process.returncode}")
    return time.perf_counter() - began, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / MAXRSS_PER_MB


def report(what: str, command: list[str], rounds: int) -> float:
    """Print the fastest run, and return its wall seconds."""
    wall_s, cpu_s, memory_mb = min(measure(command) for _ in range(rounds))
    print(f"{what:<10} {wall_s:6.1f} s wall {cpu_s:6.1f} s CPU {memory_mb:5.0f} MB")
    return wall_s


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3, help="the first also fills the caches")
    rounds = parser.parse_args().rounds
    wall_s = report("synthesis", [sys.executable, "-c", SYNTHESIZE, SPECS], rounds)
    with tempfile.TemporaryDirectory() as folder:
        report(
            "render", [str(Path(sys.executable).with_name("sightline")), "eks", "render", SPECS, "-o", folder], rounds
        )
    print("the limit is kept" if wall_s <= LIMIT_S else f"the synthesis takes more than {LIMIT_S} s")
    return 0 if wall_s <= LIMIT_S else 1


if __name__ == "__main__":
    sys.exit(main())
