"""Render the admission policies, their monitors, the lines for CI, and a private Sigstore."""

import re
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.quantities import count_of
from sightline_signing.commands._options import json_option, policy_option

MANIFEST = ".sightline-signing.json"


def _check_clusters(_context: click.Context, _option: click.Parameter, names: tuple[str, ...]) -> tuple[str, ...]:
    if not all(re.fullmatch(r"[0-9A-Za-z][A-Za-z0-9_-]{0,99}", name) for name in names):
        raise click.BadParameter("use the name of a cluster: letters, digits, - and _")
    return tuple(dict.fromkeys(names))


@click.command("render", help=__doc__)
@policy_option
@click.option(
    "-o",
    "--out",
    type=click.Path(file_okay=False, path_type=Path),
    help="Output directory; default: rendered, beside the policy.",
)
@click.option(
    "--cluster",
    "clusters",
    metavar="NAME",
    multiple=True,
    callback=_check_clusters,
    help="Render monitors for this cluster, by its tag kube_cluster_name; can be repeated.",
)
@click.option("--check", is_flag=True, help="Write nothing. Exit code 1 if the directory is not up to date.")
@json_option
def command(policy_file: Path, out: Path | None, clusters: tuple[str, ...], *, check: bool, as_json: bool) -> int:
    """Write changed files, and delete those of an earlier run that are no longer rendered."""
    from sightline_core.diagnostics import has_errors
    from sightline_core.json_output import dumps, envelope
    from sightline_core.rendered_folder import compare, write
    from sightline_signing.instance.renderer import render_file

    console, out = Console.detect(), out or policy_file.parent / "rendered"
    rendering = render_file(policy_file, clusters)
    if not as_json:
        console.findings(rendering.findings, rendering.sources)
    if has_errors(rendering.findings):
        if as_json:
            console.out(dumps(envelope(None, rendering.findings)), end="")
        return ExitCode.ERROR
    files = rendering.files
    differs = (compare if check else write)(out, files, MANIFEST, only=rendering.only)
    if as_json:
        data = {"files": sorted(files), "changed": differs.changed, "missing": differs.missing, "stale": differs.stale}
        console.out(dumps(envelope(data, rendering.findings)), end="")
    else:
        for line in differs.describe(written=not check):
            console.note(line)
        state = ", up to date" if not differs else ", out of date: render them" if check else ""
        if not clusters and any(name.startswith("admission/") for name in files):
            console.note("no monitors: name the clusters with --cluster")
        console.note(f"{count_of(len(files), 'file')} in {out}{state}")
    return ExitCode.FAILED if check and differs else ExitCode.OK
