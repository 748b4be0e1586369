"""How much CPU time `sightline check` takes for many discovered services, beside an earlier release of Sightline.

The earlier release writes the specs with the code of `slo suggest`, from a week of each service's own traffic and
failures. Both versions then check the same files, each with an empty cache, and must pass as many tests. Limits: 2.5
times the time of 0.4.0, which runs no monitors, and a tenth of that of 0.3.0, which takes several minutes.

    python benchmarks/project_check.py --services 300 --release 0.4.0
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
COMMITS = {"0.4.0": "23fcf26c", "0.3.0": "d3369c5d"}
MAX_RATIOS = {"0.4.0": 2.5, "0.3.0": 0.1}
PROJECT = "version: sightline/project/v1\nname: shop\nenvironments:\n  prod: {}\nslos: slos\n"
MAIN = "import sys; from sightline_core.cli import main; sys.exit(main())"
# A text, because it runs with the earlier release's modules.
WRITER = """
import sys
from pathlib import Path
import numpy as np
from sightline_slo.evaluate.history import History
from sightline_slo.suggestions.measurements import Measurement, choose_silence
from sightline_slo.suggestions.objectives import Traffic, choose_objective
from sightline_slo.suggestions.spec_writer import write_spec
from sightline_slo.telemetry.traces import Spans

random = np.random.default_rng(1)
steps, step_s = 8 * 144, 600
for number in range(int(sys.argv[1])):
    name = f"service-{number}"
    total = random.poisson(10 ** random.uniform(0, 5), steps).astype(float)
    traffic = Traffic(float(total.sum()), steps * step_s)
    failed, slow = (
        History(0, random.binomial(total.astype(int), 10 ** random.uniform(-5, -1.7)).astype(float), total, step_s)
        for _ in range(2)
    )
    latency = int(random.choice([100, 200, 300, 500, 750, 1000])), choose_objective(slow, traffic)[0]
    spans, silence = Spans(name, "prod", "flask.request"), choose_silence(failed, lambda: True)
    measured = Measurement(spans, traffic, *choose_objective(failed, traffic), latency, (), silence)
    Path(f"slos/{name}.yaml").write_text(write_spec(measured, name, "${env}", ["@slack-ops"], steps * step_s))
"""


def run(checkout: Path, project: Path, *arguments: str) -> tuple[float, str]:
    """Run Python with the packages of a checkout; return its CPU seconds and its output."""
    packages = os.pathsep.join(str(path) for pattern in ("*/src", "*/*/src") for path in checkout.glob(pattern))
    with tempfile.TemporaryDirectory() as cache:
        env = {**os.environ, "PYTHONPATH": packages, "XDG_CACHE_HOME": cache}
        before = os.times()
        done = subprocess.run(
            [sys.executable, "-c", *arguments], cwd=project, env=env, capture_output=True, text=True, check=False
        )
        after = os.times()
    if done.returncode != 0:
        raise SystemExit(f"{checkout} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return after.children_user + after.children_system - before.children_user - before.children_system, done.stdout


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--services", type=int, default=300)
    parser.add_argument("--release", default="0.4.0", choices=MAX_RATIOS, help="the earlier release")
    chosen = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        earlier, project = Path(name, "earlier"), Path(name, "project")
        earlier.mkdir()
        (project / "slos").mkdir(parents=True)
        archive = subprocess.run(["git", "archive", COMMITS[chosen.release]], cwd=ROOT, capture_output=True, check=True)
        subprocess.run(["tar", "-x"], cwd=earlier, input=archive.stdout, check=True)
        # Python compiles the modules first, which is no cost of `check`.
        (project / "sightline.yaml").write_text(PROJECT)
        run(earlier, project, WRITER, "1")
        for checkout in (earlier, ROOT):
            run(checkout, project, MAIN, "check", "--json")
        run(earlier, project, WRITER, str(chosen.services))
        lines = {line.strip() for spec in project.glob("slos/*") for line in spec.read_text().splitlines()}
        objectives, rates = (sum(line.startswith(key) for line in lines) for key in ("objective:", "traffic:"))
        print(f"{chosen.services} services with {objectives} objectives and {rates} series of traffic", flush=True)
        now_s, report = run(ROOT, project, MAIN, "check", "--json")
        print(f"this checkout: {now_s:.1f} s CPU for {json.loads(report)['data'][0]['counts']}", flush=True)
        before_s, report_before = run(earlier, project, MAIN, "check", "--json")
    limit = MAX_RATIOS[chosen.release]
    print(f"{chosen.release}: {before_s:.1f} s CPU\nratio {now_s / before_s:.3f}, limit {limit}")
    is_same = json.loads(report)["data"] == json.loads(report_before)["data"]
    if not is_same:
        print(f"the results differ; before:\n{report_before}")
    return 0 if is_same and now_s <= limit * before_s else 1


if __name__ == "__main__":
    sys.exit(main())
