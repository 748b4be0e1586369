"""Files of probes, and scripts of Playwright's recorder."""

import shutil
from dataclasses import replace
from functools import partial
from pathlib import Path

from growth_cases import CaseError, Refusal
from growth_cases.refusals import SIZE, time_refusal
from growth_cases.running import on_files, repeat, time_command

HEAD = "version: sightline/v1\nprobes:\n"
PROBE = "  - name: probe-<n>\n    http:\n      url: /items/<n>\n      expect: {status: 200, json: {id: <n>}}\n"
ACTIONS = '    page.get_by_label("Note <n>").fill("text")\n    page.get_by_role("link", name="Next").click()\n'
LIST = "journeys list --dir in"
RECORD = "journeys record long --from script.py --dir out"


def time_conversion(folder: Path) -> float:
    shutil.rmtree(folder / "out", ignore_errors=True)
    return time_command(RECORD, folder)


def time_large_file(folder: Path) -> float:
    (folder / "in").mkdir()
    (folder / "in/big.yaml").write_bytes(b"x" * SIZE)
    seconds = time_command(LIST, folder, exit_code=2)
    if "more than 16 MiB" not in (folder / ".output").read_text():
        raise CaseError("not refused")
    return seconds


SCRIPTS = on_files("recorded actions", 500, lambda count: {"script.py": "def run():\n" + repeat(ACTIONS, count)}, {})
WORKLOADS = [
    on_files("probes in one file", 500, lambda count: {"in/probes.yaml": HEAD + repeat(PROBE, count)}, {LIST: 0}),
    replace(SCRIPTS, cases={RECORD: time_conversion}),
]
REFUSALS = [
    Refusal("journeys list, big.yaml", time_large_file),
    Refusal("journeys record it --from big.py", partial(time_refusal, "journeys record it --from big.py")),
]
