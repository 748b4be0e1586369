"""The commands of `sightline slo` that need no server."""

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from slo_backtest import START, spec, write_history
from slo_compile import HEAD, SLO

from growth_cases import Workload
from growth_cases.datadog import format_snapshot
from growth_cases.running import on_files, repeat, time_command, write_files
from sightline_datadog.documents import Kind

OPENSLO = """\
---
apiVersion: openslo/v1
kind: SLI
metadata: {name: requests-<n>}
spec:
  ratioMetric:
    counter: true
    good: {metricSource: {type: Datadog, spec: {query: "sum:good{app:<n>}.as_count()"}}}
    total: {metricSource: {type: Datadog, spec: {query: "sum:all{app:<n>}.as_count()"}}}
---
apiVersion: openslo/v1
kind: SLO
metadata: {name: success-<n>}
spec: {service: shop, indicatorRef: requests-<n>, budgetingMethod: Occurrences, objectives: [{target: 0.99}]}
"""
PYRRA = """\
---
apiVersion: pyrra.dev/v1alpha1
kind: ServiceLevelObjective
metadata: {name: success-<n>, namespace: shop}
spec: {target: "99", window: 4w, indicator: {ratio: {errors: {metric: failed_<n>}, total: {metric: tried_<n>}}}}
"""
SUPPRESSION = "    alerting: {page_alert: {disable: true}}\n    suppress: [{code: SLO022, reason: known to the team}]\n"
SCENARIO = "    tests: [{name: quiet, traffic: 800/m, errors: 0x1h, expect: {page: none}}]\n"


def generate_specs(count: int, fields: str = "") -> dict[str, str]:
    return {
        "in/all.yaml": spec(count).replace("    sli:\n", f"{fields}    sli:\n"),
        "old": format_snapshot(Kind.SLO, []),
    }


def generate_files(count: int) -> dict[str, str]:
    return {f"in/{number}.yaml": spec(1).replace("bench", f"service-{number}") for number in range(count)}


def generate_sloth(count: int) -> dict[str, str]:
    return {"all.yaml": HEAD.format(file=0) + repeat(SLO.format(file=0, number="<n>", window="{{.window}}"), count)}


@contextmanager
def prepare_revision(folder: Path, count: int) -> Iterator[Path]:
    write_files(folder, generate_specs(count))
    for command in ("init -q", "add in", "-c user.name=Bench -c user.email=bench@example.com commit -qm Specs"):
        subprocess.run(["git", *command.split()], cwd=folder, check=True)
    write_files(folder, generate_specs(count, "    description: Changed.\n"))
    yield folder


def on_history(suffix: str, size: int, minutes: int) -> Workload[Path]:
    @contextmanager
    def prepare(folder: Path, count: int) -> Iterator[Path]:
        write_files(folder, generate_specs(count))
        write_history(folder / f"all.{suffix}", count, minutes)
        yield folder

    command = f"slo backtest in --history all.{suffix}"
    return Workload(f"SLOs of {minutes:,} minutes", size, prepare, {command: partial(time_command, command)})


def generate_incidents(count: int) -> dict[str, str]:
    starts = range(START, START + count * 7200, 7200)
    return generate_specs(1) | {
        "all.csv": "time,bad,total\n" + "".join(f"{start},100,100\n{start + 3600},0,100\n" for start in starts),
        "known": "start,end\n" + "".join(f"{start},{start + 600}\n" for start in starts),
    }


VALIDATE, COMMENT = "slo validate in", "slo comment in --against HEAD"
BACKENDS = ("prometheus", "prometheus-rule", "datadog", "terraform", "openslo")
WORKLOADS = [
    on_files(
        "SLOs in one file",
        100,
        generate_specs,
        {
            f"{VALIDATE} --backend datadog --format junit": 0,
            "slo explain bench-slo-0 in": 0,
            "slo gates in --env prod": 0,
        },
    ),
    on_files(
        "SLOs in one file",
        40,
        generate_specs,
        {f"slo compile in --backend {name}": 0 for name in BACKENDS} | {"slo plan in --project p --snapshot old": 1},
    ),
    on_files("files", 40, generate_files, {"slo compile in --out out": 0}),
    on_files("unknown fields", 200, partial(generate_specs, fields="    onwer: shop\n"), {VALIDATE: 1}),
    on_files("suppressions", 100, partial(generate_specs, fields=SUPPRESSION), {VALIDATE: 0}),
    on_files("SLOs with a test", 3, partial(generate_specs, fields=SCENARIO), {"slo test in": 0}),
    on_files("OpenSLO references", 100, lambda count: {"in/all.yaml": repeat(OPENSLO, count)}, {VALIDATE: 0}),
    on_files("SLOs", 30, lambda count: {"in/all.yaml": repeat(PYRRA, count)}, {"slo import pyrra in": 0}),
    on_files("SLOs", 150, generate_sloth, {"slo sloth generate -i all.yaml": 0, "slo sloth validate -i all.yaml": 0}),
    Workload("changed SLOs", 25, prepare_revision, {COMMENT: partial(time_command, COMMENT)}),
    on_history("parquet", 30, 14400),
    on_history("csv", 30, 1440),
    on_history("json", 30, 720),
    on_files("incidents", 400, generate_incidents, {"slo backtest in --history all.csv --incidents known": 0}),
]
