"""Render Helm values, server configuration and manifests."""

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode


@click.command("render", help=__doc__)
@click.argument("spec", type=click.Path(path_type=Path))
@click.option("-o", "--out", type=click.Path(file_okay=False, path_type=Path), required=True, help="Output directory.")
@click.option("--check", is_flag=True, help="Write nothing. Exit code 1 if the directory is not up to date.")
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def command(spec: Path, out: Path, *, check: bool, as_json: bool) -> int:
    """Write changed files, and delete those of an earlier run that are no longer rendered."""
    from sightline_core.json_output import dumps, envelope
    from sightline_core.rendered_folder import compare, write
    from sightline_vault.commands._options import load_spec_with_findings
    from sightline_vault.render.output_files import MANIFEST, render_all
    from sightline_vault.render.values import warn_of_proxy_step

    console = Console.detect()
    cluster, text, findings = load_spec_with_findings(spec, console, as_json=as_json)
    if not as_json:
        console.findings(findings, {str(spec): text})
    files = render_all(cluster)
    warn_of_proxy_step(out / "values.yaml", files["values.yaml"], console.warn)
    differs = (compare if check else write)(out, files, MANIFEST)
    if as_json:
        data = {"files": list(files), "changed": differs.changed, "missing": differs.missing, "stale": differs.stale}
        console.out(dumps(envelope(data, findings)), end="")
    else:
        for line in differs.describe(written=not check):
            console.note(line)
        console.note(f"{len(files)} files of {cluster.name}" + (", up to date" if not differs else ""))
    return ExitCode.FAILED if check and differs else ExitCode.OK
