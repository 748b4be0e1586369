"""Compare two SBOMs, or the SBOMs of two releases.

OLD and NEW are SBOMs in the JSON of CycloneDX or SPDX, Sigstore bundles with one, or two folders with such files.
Signatures are not verified. Exit codes: 0 no differences, 1 differences, 2 not compared.
"""

from dataclasses import asdict
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_signing.commands._options import json_option


@click.command("diff", help=__doc__)
@click.argument("old", type=click.Path(exists=True, path_type=Path))
@click.argument("new", type=click.Path(exists=True, path_type=Path))
@click.option("--format", "form", type=click.Choice(["text", "markdown", "json"]), default="text", show_default=True)
@json_option
def command(old: Path, new: Path, form: str, *, as_json: bool) -> int:
    """Print the differences."""
    from sightline_signing.sbom.diff import compare_releases, compare_sboms, has_both_formats, name_artifact
    from sightline_signing.sbom.printer import describe_comparisons, describe_in_markdown
    from sightline_signing.sbom.reader import read_folder, read_sbom

    console = Console.detect()
    if old.is_dir() != new.is_dir():
        raise click.UsageError("Give two files or two folders.")
    if old.is_dir():
        before, after = read_folder(old), read_folder(new)
        comparisons = compare_releases(before, after)
    else:
        before, after = [read_sbom(old)], [read_sbom(new)]
        comparisons = [compare_sboms(before, after, name_artifact(after[0]))]
    if as_json or form == "json":
        console.out(dumps(envelope({"artifacts": [asdict(comparison) for comparison in comparisons]})), end="")
    else:
        for line in (describe_in_markdown if form == "markdown" else describe_comparisons)(comparisons):
            console.out(line)
        if any(sbom.attested for sbom in (*before, *after)):
            console.note("signatures were not verified; `sightline verify` does that")
    if has_both_formats(sboms := [*before, *after]) and any(sbom.files for sbom in sboms):
        console.note("files are not compared between CycloneDX and SPDX")
    return ExitCode.FAILED if any(result.changes or result.only_in for result in comparisons) else ExitCode.OK
