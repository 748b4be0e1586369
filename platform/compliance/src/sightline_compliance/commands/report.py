"""Write the report for an auditor: HTML, Statement of Applicability, OSCAL, signed files.

The exit code is 0 whatever the status of the controls; it is 3, and nothing is written, if there is no run.
"""

from datetime import datetime
from pathlib import Path

import click

from sightline_compliance.commands import _options
from sightline_core import rendered_folder
from sightline_core.console import Console
from sightline_core.earlier_reports import ReportPath
from sightline_core.exit_codes import ExitCode
from sightline_core.installation import require_extra
from sightline_core.json_output import dumps, envelope

_MANIFEST = ".sightline-report.json"


def _list_verdicts(folder: Path) -> list[Path]:
    """Return the files of a folder's report, without its copies of the evidence."""
    return [
        folder / name for name in rendered_folder.read_manifest(folder / _MANIFEST) if not name.startswith("signed/")
    ]


@click.command("report", help=__doc__)
@click.option(
    "--out",
    type=ReportPath("", _list_verdicts),
    default="compliance-report",
    show_default=True,
    help="The folder to write to.",
)
@_options.at_option
@_options.anchor_option
@_options.config_option
@_options.json_option
def command(out: str, at: datetime | None, anchor: str | None, file: Path, *, as_json: bool) -> int:
    """Write the files, and delete those of an earlier report that are no longer part of it."""
    require_extra("compliance", "trestle", what="`sightline compliance report`")
    from sightline_compliance.reports import bundle, json_report, terminal

    console = Console.detect()
    folder = Path(out)
    configuration = _options.require_configuration(file, console, as_json=as_json)
    assessment = _options.assess_project(configuration, console, at, anchor, thorough=True)
    files = bundle.render_bundle(assessment, configuration.keys) if assessment.run or assessment.warnings else {}
    if files:
        rendered_folder.write(folder, files, _MANIFEST)
    if as_json:
        paths = [str(folder / name) for name in files]
        console.out(dumps(envelope(json_report.describe_overview(assessment) | {"files": paths})), end="")
    elif files:
        console.out_lines("\n".join([*terminal.describe_summary(assessment), "", str(folder / "report.html")]))
    else:
        console.note("nothing was written: there is no run up to that time")
    return ExitCode.OK if files else ExitCode.NOTHING
