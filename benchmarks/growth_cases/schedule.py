"""The commands of `sightline journeys` that read maintenance windows."""

from functools import partial
from pathlib import Path

from growth_cases import CaseError, Refusal
from growth_cases.refusals import SIZE
from growth_cases.running import on_files, repeat, time_command

PROBE = "  - {name: probe-<n>, tags: [team-<n>], http: {url: 'https://example.com/<n>'}}\n"
WINDOW = "  - {name: window-<n>, at: '02:00', duration: 1h, days: [sun], timezone: Europe/Berlin, journeys: [%s-<n>]}\n"
SHOW = "journeys maintenance --dir in"


def generate(count: int, name: str = "probe") -> dict[str, str]:
    return {
        "in/probes.yaml": "version: sightline/v1\nprobes:\n" + repeat(PROBE, count),
        "in/maintenance.yaml": "version: sightline/v1\nwindows:\n" + repeat(WINDOW % name, count),
    }


def time_large_file(folder: Path) -> float:
    (folder / "in").mkdir()
    (folder / "in/maintenance.yaml").write_bytes(b"x" * SIZE)
    seconds = time_command(SHOW, folder, exit_code=2)
    if "more than 16 MiB" not in (folder / ".output").read_text():
        raise CaseError("not refused")
    return seconds


WORKLOADS = [
    on_files("probes, a window each", 100, generate, {SHOW: 0, "journeys kubernetes --dir in --image journeys": 0}),
    on_files("windows of unknown probes", 100, partial(generate, name="prbe"), {SHOW: 0}),
]
REFUSALS = [Refusal("journeys maintenance, large file", time_large_file)]
