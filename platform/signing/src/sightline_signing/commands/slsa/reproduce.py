"""Compare two builds, and show what differs.

A and B are files, folders, OCI layouts or folders of releases. In wheels, tar archives and layers, each member is
compared: content, mode, owner, time and order. Exit codes: 0 equal, 1 different, 2 not compared.
"""

from dataclasses import asdict
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.quantities import count_of
from sightline_signing.commands._options import json_option


@click.command("reproduce", help=__doc__)
@click.argument("first", metavar="A", type=click.Path(exists=True, path_type=Path))
@click.argument("second", metavar="B", type=click.Path(exists=True, path_type=Path))
@json_option
def command(first: Path, second: Path, *, as_json: bool) -> int:
    """Print the first differences of each kind, and the number of all."""
    from sightline_signing.release.reproducibility import compare_builds

    console = Console.detect()
    if first.samefile(second):
        console.warn("A and B are the same; build twice, and give both results")
    comparison = compare_builds(first, second)
    if as_json:
        console.out(dumps(envelope({"equal": not comparison.counts, **asdict(comparison)})), end="")
    elif comparison.counts:
        for difference in comparison.differences:
            console.out(f"{difference.kind:<8} {' > '.join(difference.place) or first.name}: {difference.detail}")
        counts = ", ".join(f"{kind} {number}" for kind, number in comparison.counts.items())
        shortened = len(comparison.differences) < sum(comparison.counts.values())
        console.out(f"different: {counts}" + ("; the first of each kind are shown" if shortened else ""))
    else:
        console.out(f"equal: {', '.join(count_of(number, noun) for noun, number in comparison.compared.items())}")
    return ExitCode.FAILED if comparison.counts else ExitCode.OK
