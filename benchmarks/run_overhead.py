"""What `sightline run` adds to the backend's own start and stop, and what the unused plugin adds to pytest.

The cases take turns, and the first round only writes bytecode. Limits: 0.5 s for `run`, 0.3 s of CPU for the plugin.

    python benchmarks/run_overhead.py
"""

import os
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
SIGHTLINE = Path(sys.executable).with_name("sightline")
ENVIRON = {name: value for name, value in os.environ.items() if name != "PYTHONDONTWRITEBYTECODE"}
MAX_RUN_S = 0.5
MAX_PLUGIN_S = 0.3
ROUNDS = 11


def time_serve(data: str) -> float:
    ports = [f"--{name}-port=0" for name in ("api", "agent", "otlp", "dogstatsd")]
    command = [SIGHTLINE, "local", "serve", "--data", data, *ports]
    started = time.perf_counter()
    with subprocess.Popen(command, env=ENVIRON, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as backend:
        assert backend.stdout.readline()
        backend.terminate()
    return time.perf_counter() - started


def time_run(folder: Path) -> float:
    started = time.perf_counter()
    subprocess.run([SIGHTLINE, "run", "--", "true"], cwd=folder, env=ENVIRON, capture_output=True, check=True)
    return time.perf_counter() - started


def measure_pytest_cpu(folder: Path, *options: str) -> float:
    command = [sys.executable, "-m", "pytest", "--disable-plugin-autoload", *options]
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(command, cwd=folder, env=ENVIRON, capture_output=True, check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def measure_round(folder: Path) -> dict[str, float]:
    return {
        "local serve": time_serve(tempfile.mkdtemp(dir=folder)),
        "run, without a project": time_run(folder),
        "run, in the example `billing`": time_run(ROOT / "tests/testing/billing"),
        "run, in the shop's project": time_run(ROOT),
        "pytest (CPU)": measure_pytest_cpu(folder),
        "pytest with the plugin (CPU)": measure_pytest_cpu(folder, "-p", "sightline_testing"),
    }


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        Path(temporary, "test_own.py").write_text("".join(f"def test_{number}(): pass\n" for number in range(100)))
        rounds = [measure_round(Path(temporary)) for _ in range(ROUNDS + 1)][1:]
    medians = {case: statistics.median(times[case] for times in rounds) for case in rounds[0]}
    for case, seconds in medians.items():
        print(f"{case:<32} {seconds:.2f} s")
    serve, *runs, plain, with_plugin = medians.values()
    sys.exit(max(runs) - serve > MAX_RUN_S or with_plugin - plain > MAX_PLUGIN_S)
