"""Post a report as a pull request comment, or update it.

REPORT is written by `plan --format markdown`. The token is read from GITHUB_TOKEN or GH_TOKEN. An earlier comment by
--author is found by the HTML comment in its first line, and replaced. Exit code 2 if GitHub refuses, or if the file is
not a report.
"""

from pathlib import Path

import click

from sightline_datadog.commands._forge import forge_options, send_report
from sightline_datadog.options import json_option


@click.command("comment", help=__doc__)
@click.argument("report", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--pull-request", "number", required=True, type=click.IntRange(1), help="Number of the pull request.")
@forge_options
@json_option
def command(report: Path, number: int, repository: str | None, author: str, *, as_json: bool) -> int:
    """Post or update the comment."""
    from sightline_datadog.forge import sticky_comments

    def send(forge: sticky_comments.Forge, text: str) -> sticky_comments.PostResult:
        return sticky_comments.comment(forge, number, text, str(report), author)

    return send_report(report, repository, send, as_json=as_json)
