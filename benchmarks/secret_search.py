"""Compares the search of `tracked-secrets` with gitleaks and detect-secrets, if they are on the PATH.

Without arguments, it counts the flagged files among the labelled examples, each filled with 10 random values.
With folders, it counts the flagged lines in each; `--list` prints their places.

    python benchmarks/secret_search.py [--list] [FOLDER ...]
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
from datetime import UTC, datetime
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from sightline_compliance.collectors.development.checkout import find_source
from sightline_compliance.collectors.development.input_files import decode
from sightline_compliance.collectors.development.secret_scanner import find_secrets
from sightline_compliance.project.development_spec import Development
from sightline_compliance.project.model import Project
from tests.compliance.development.secret_examples import HARMLESS, SECRETS, fill

SEEDS = range(10)
Places = set[tuple[str, int]]


def run_sightline(folder: Path) -> Places:
    source = find_source(Project(folder, datetime.now(UTC), {}, Development(source=".")))
    own = set(source.list_own())
    places: Places = set()
    for name in source.files:
        content = (folder / name).read_bytes()
        if b"\0" not in content[:4096]:
            places |= {(name, line) for line, _ in find_secrets(decode(content), by_name=name in own)}
    return places


def run_gitleaks(folder: Path) -> Places:
    with tempfile.NamedTemporaryFile(suffix=".json") as report:
        command = ["gitleaks", "detect", "--no-git", "--exit-code=0", "--redact", f"--report-path={report.name}"]
        subprocess.run(command, cwd=folder, check=True, capture_output=True)
        return {(found["File"], found["StartLine"]) for found in json.loads(Path(report.name).read_bytes())}


def run_detect_secrets(folder: Path) -> Places:
    # Without --no-verify, it sends what it finds to the providers.
    command = ["detect-secrets", "--cores=1", "scan", "--all-files", "--no-verify"]
    results = json.loads(subprocess.check_output(command, cwd=folder))["results"]
    return {(name, found["line_number"]) for name, in_file in results.items() for found in in_file}


def report(folder: Path, *, labelled: bool, listed: bool) -> None:
    """Print what each scanner flags, and its CPU time."""
    scanners = {"sightline": run_sightline, "gitleaks": run_gitleaks, "detect-secrets": run_detect_secrets}
    for name, run in scanners.items():
        if run is not run_sightline and not shutil.which(name):
            print(f"{name:<15} is not installed")
            continue
        before = sum(os.times()[:4])
        places = run(folder)
        cpu_s = sum(os.times()[:4]) - before
        counts = f"{len(places)} lines"
        if labelled:
            labels = [file.partition("/")[0] for file in {file for file, _ in places}]
            counts = f"{labels.count('yes')} of {len(SECRETS) * len(SEEDS)} secrets, "
            counts += f"{labels.count('no')} of {len(HARMLESS) * len(SEEDS)} harmless"
        print(f"{name:<15} {counts}, {cpu_s:.1f} s CPU")
        for file, line in sorted(places) if listed else ():
            print(f"  {file}:{line}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folders", nargs="*", type=Path, help="exports of repositories, as by `git archive`")
    parser.add_argument("--list", action="store_true")
    options = parser.parse_args()
    for folder in options.folders:
        print(folder)
        report(folder, labelled=False, listed=options.list)
    if not options.folders:
        with tempfile.TemporaryDirectory() as temporary:
            for label, examples in (("yes", SECRETS), ("no", HARMLESS)):
                for number, (name, template) in enumerate(examples):
                    for seed in SEEDS:
                        path = Path(temporary, label, f"{number}-{seed}", name)
                        path.parent.mkdir(parents=True)
                        path.write_text(fill(template, seed), encoding="utf-8")
            report(Path(temporary), labelled=True, listed=options.list)


if __name__ == "__main__":
    main()
