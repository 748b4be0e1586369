"""Write the Prometheus rules of the project, or the Alertmanager routes or the Grafana dashboard for them.

It covers the SLOs with `backend: prometheus`. You deploy the files yourself. Nothing is written if a spec has errors.
Exit code 3 if there is no such SLO.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.console import Console
from sightline_core.diagnostics import Diagnostic, has_errors, ordered
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.project.choice import Choice

if TYPE_CHECKING:
    from sightline_core.project.model import Environment, Project
    from sightline_slo.model import Spec

_SHARED_FORMATS = ("alertmanager", "grafana")
"""The formats with one file for all environments."""


@click.command("render", help=__doc__)
@click.option("--env", metavar="NAME", help="Only this environment. Default: all.")
@click.option(
    "--format",
    "form",
    type=click.Choice(["prometheus", "prometheus-rule", *_SHARED_FORMATS]),
    default="prometheus",
    show_default=True,
    help="Output format: rule files, PrometheusRule objects, Alertmanager routes, or a Grafana dashboard.",
)
@click.option(
    "-o",
    "--out",
    type=click.Path(file_okay=False, path_type=Path),
    help="Write a folder for each environment here, and delete the files of services that no longer exist.",
)
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def command(env: str | None, form: str, out: Path | None, *, as_json: bool) -> int:
    """Print the rules, or write them."""
    from sightline_project.loader import load_project
    from sightline_slo.backends.output import output

    console = Console.detect()
    project, findings, sources = load_project()
    folders: dict[str, list[Spec]] = {}
    if project is not None:
        environments = project.select(env)
        if out is None and form not in _SHARED_FORMATS and not as_json:
            # The groups of two environments have the same names, which one file must not repeat.
            Choice(project, tuple(filter(_has_rules, environments))).require_one()
        folders, findings, sources = _compile(project, environments, form)
    if not as_json:
        console.findings(findings, sources)
    code = ExitCode.OK
    data: list[object] = []
    if has_errors(findings):
        code = ExitCode.FAILED
    elif not any(folders.values()):
        code = ExitCode.NOTHING
        console.note("the project has no SLO with `backend: prometheus`")
    elif out is not None:
        data += _write(out, folders, form, console)
    elif as_json:
        for folder, specs in folders.items():
            data += [{"file": str(Path(folder, name)), "text": text} for name, text in output(form).files(specs)]
    else:
        console.out(output(form).text([spec for specs in folders.values() for spec in specs]), end="")
    if as_json:
        console.out(dumps(envelope(data, findings)), end="")
    return code


def _has_rules(env: Environment) -> bool:
    return any(part.is_for_prometheus for part in env.parts)


def _compile(
    project: Project, environments: Sequence[Environment], form: str
) -> tuple[dict[str, list[Spec]], list[Diagnostic], dict[str, str]]:
    """Return the specs for each folder, the findings and the texts."""
    from sightline_project.compiler import compile_environment
    from sightline_slo.backends.unsupported_features import check_output

    folders: dict[str, list[Spec]] = {}
    findings: list[Diagnostic] = []
    sources: dict[str, str] = {}
    for env in environments:
        parts = tuple(part for part in env.parts if part.is_for_prometheus)
        compiled = compile_environment(project, replace(env, parts=parts, gates=()))
        specs = folders.setdefault("" if form in _SHARED_FORMATS else env.name, [])
        specs += [spec for part in compiled.parts for spec in part.specs if spec.slos]
        findings += [*compiled.findings, *check_output(compiled.prometheus_slos, form, rewrites=True)]
        sources |= compiled.sources
        keys = [slo.key for slo in compiled.prometheus_slos]
        if len(set(keys)) < len(keys):
            raise SightlineError("two parts have rules for the same SLO", help="run `sightline check`, and rename one")
    return folders, ordered(dict.fromkeys(findings)), sources


def _write(out: Path, folders: Mapping[str, Sequence[Spec]], form: str, console: Console) -> list[str]:
    from sightline_slo.backends.output import output
    from sightline_slo.files.output import write

    paths: list[str] = []
    for name, specs in folders.items():
        if not (specs or (out / name).is_dir()):
            continue
        written, deleted = write(out / name, form, output(form).files(specs))
        for verb, path in [*(("wrote", path) for path in written), *(("deleted", path) for path in deleted)]:
            console.note(f"{verb} {path}")
        paths += map(str, written)
    return paths
