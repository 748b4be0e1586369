"""Open, update or close one GitHub issue with a report.

For the output of `drift --format markdown` in a scheduled job. Token, author and exit codes are as for `comment`.
"""

from pathlib import Path

import click

from sightline_datadog.commands._forge import forge_options, send_report
from sightline_datadog.options import json_option


@click.command("issue", help=__doc__)
@click.argument("report", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--title", default="Datadog has drifted from the documents", show_default=True, help="Title of a new issue."
)
@click.option("--close", "closing", is_flag=True, help="Close the issue, if it is open.")
@forge_options
@json_option
def command(report: Path, title: str, repository: str | None, author: str, *, closing: bool, as_json: bool) -> int:
    """Open, update or close the issue."""
    from sightline_datadog.forge import sticky_comments

    def send(forge: sticky_comments.Forge, text: str) -> sticky_comments.PostResult:
        if closing:
            return sticky_comments.close(forge, text, str(report), author)
        return sticky_comments.issue(forge, title, text, str(report), author)

    return send_report(report, repository, send, as_json=as_json)
