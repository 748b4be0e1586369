"""The time and memory of the demo with each tracer; exits with 1 if the memory is above its target.

Usage: demo.py [--no-quick]. Memory is the proportional set size of all processes at the end of the run (Linux only).
"""

import json
import subprocess
import sys
import tempfile
import time

from sightline_demo.context import command


def measure(telemetry: str, options: list[str]) -> bool:
    """Print one row, and return whether it meets the target."""
    started = time.monotonic()
    with tempfile.TemporaryDirectory() as folder:
        demo = command("demo", "--free-ports", "--json", "--telemetry", telemetry, *options)
        done = subprocess.run(demo, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(done.stderr)
    memory = json.loads(done.stdout)["data"]["steps"][-1]["facts"]["memory"]
    if not memory["rows"]:
        sys.exit("error: this system does not report the proportional set size")
    total, limit = memory["total_mb"], memory["limit_mb"]
    verdict = "met" if total <= limit else "MISSED"
    print(f"{telemetry:<8}{time.monotonic() - started:>5.0f} s{total:>6.0f} MB  target {limit:.0f} MB: {verdict}")
    return total <= limit


if __name__ == "__main__":
    results = [measure(telemetry, sys.argv[1:]) for telemetry in ("ddtrace", "otel", "mixed")]
    sys.exit(not all(results))
