"""Compile specs to Datadog, Prometheus, Terraform or OpenSLO.

`--backend alertmanager` gives the routes for the alerts of Prometheus, and `grafana` a dashboard for its series.
Nothing is written if a spec is invalid.
"""

from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.json_output import dumps, envelope
from sightline_slo.backends.output import FORMATS, Output
from sightline_slo.commands._options import env_option, exit_code, read_and_compile, specs_options, summarize
from sightline_slo.model import Backend

if TYPE_CHECKING:
    from sightline_slo.compiler import Compiled


@click.command("compile", help=__doc__)
@specs_options
@env_option
@click.option(
    "--backend",
    type=click.Choice(list(FORMATS)),
    help="Output format. Default: datadog, or prometheus if there are only queries for it.",
)
@click.option(
    "-o",
    "--out",
    type=click.Path(file_okay=False),
    help="Write files to this directory, and delete files of SLOs that no longer exist.",
)
@click.option("--compat", type=click.Choice(["sloth"]), help="Write Prometheus rules exactly as Sloth does.")
@click.option("--no-rewrites", is_flag=True, help="Fail if an SLO must be converted for a backend (SLO022).")
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def command(
    backend: str | None,
    out: str | None,
    *,
    env_name: str | None,
    compat: str | None,
    no_rewrites: bool,
    as_json: bool,
    **chosen: Any,
) -> int:
    """Compile for one backend, or as Sloth does with --compat."""
    if compat and backend in {"alertmanager", "grafana"}:
        raise click.UsageError(f"--backend {backend} cannot be used with --compat")
    if compat:
        from sightline_slo.commands.sloth import report
        from sightline_slo.sloth.command.run import compile_as_sloth

        filters = {name: chosen[name] for name in ("include", "exclude")}
        return compile_as_sloth(chosen["specs"], out, report=report, **filters)
    from sightline_slo.backends.output import output

    console = Console.detect()
    if env_name is not None:
        from sightline_slo.commands._slo_selection import select

        chosen["environment"] = select(chosen["specs"], chosen["variables"], None, env_name, None).choice.require_one()
    if backend is None:
        result = read_and_compile(**chosen, by_queries=True, rewrites=not no_rewrites)
        backend = _report_default(result, console)
    else:
        backends = tuple(target for target in (output(backend).backend,) if target is not None)
        result = read_and_compile(**chosen, backends=backends, output=backend, rewrites=not no_rewrites)
    output_format = output(backend)
    if not as_json:
        console.findings(result.findings, result.sources)
    has_output = bool(result.slos) and not result.broken
    if not has_output:
        console.note(summarize(result))
    written = _write_files(result, output_format, backend, out, console) if has_output and out is not None else None
    if as_json:
        data = written if written is not None else _as_data(result, output_format, backend) if has_output else []
        console.out(dumps(envelope(data, result.findings)), end="")
    elif has_output and out is None:
        console.out(output_format.text(result.specs), end="")
    return exit_code(result)


def _report_default(result: Compiled, console: Console) -> str:
    """Return the output format without `--backend`, and say why it was chosen."""
    from sightline_slo.compiler import default_output

    backend = default_output(result.slos)
    others = [other for other in Backend if other != backend]
    why = f"no SLO has a query for {others[0]}" if backend != Backend.DATADOG else "the default"
    if result.slos:
        console.note(f"backend: {backend} ({why})")
    return backend


def _write_files(result: Compiled, output_format: Output, backend: str, out: str, console: Console) -> list[str]:
    from sightline_slo.files.output import write

    written, deleted = write(Path(out), backend, output_format.files(result.specs))
    for path in written:
        console.note(f"wrote {path}")
    for path in deleted:
        console.note(f"deleted {path}")
    return [str(path) for path in written]


def _as_data(result: Compiled, output_format: Output, backend: str) -> list[dict[str, Any]]:
    if backend == Backend.DATADOG:
        return [{"kind": document.kind, "key": document.key, "body": document.body} for document in result.documents]
    return [{"file": name, "text": text} for name, text in output_format.files(result.specs)]
