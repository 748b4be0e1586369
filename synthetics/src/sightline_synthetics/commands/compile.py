"""`sightline journeys compile`."""

import os
import re
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.console import Console
from sightline_core.diagnostics import has_errors
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_synthetics.commands import options

if TYPE_CHECKING:
    from sightline_synthetics.datadog_tests.model import Compiled

_LOCATION = re.compile(r"(?:aws|azure|gcp|pl):[\w.-]+")
_VARIABLE = re.compile(r"([A-Z][A-Z0-9_]{2,})=([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})")


def _read_variables(_context: click.Context, _option: click.Parameter, values: tuple[str, ...]) -> dict[str, str]:
    matches = [_VARIABLE.fullmatch(value) for value in values]
    if not all(matches):
        # Without what was given, which may be the secret itself.
        raise click.BadParameter("use the variable's name in capitals and its ID, which is a UUID; never its value")
    return {match[1]: match[2] for match in matches if match}


@click.command("compile")
@click.argument("names", nargs=-1, metavar="[NAME]...")
@options.directory_option
@options.tag_option
@options.target_option
@click.option(
    "-o",
    "--out",
    required=True,
    type=click.Path(file_okay=False, path_type=Path),
    help="Write the tests to this directory, for `sightline datadog`.",
)
@click.option(
    "--location",
    "locations",
    multiple=True,
    metavar="ID",
    callback=options.require_match(_LOCATION, "use a location of Datadog, such as aws:eu-central-1 or pl:NAME"),
    help="Where Datadog runs the tests; repeatable. Default: the existing test's locations, or aws:us-east-2.",
)
@click.option(
    "--global-variable",
    "variable_ids",
    multiple=True,
    metavar="NAME=ID",
    callback=_read_variables,
    help="The ID of the global variable for a secret; repeatable. Default: the ID in the existing test file.",
)
@click.option("--strict", is_flag=True, help="Write only tests whose steps are all exact.")
@options.json_option
def compile_tests(
    *,
    names: tuple[str, ...],
    directory: Path | None,
    tags: tuple[str, ...],
    target: str,
    out: Path,
    locations: tuple[str, ...],
    variable_ids: dict[str, str],
    strict: bool,
    as_json: bool,
) -> int:
    """Compile journeys and probes to tests of Datadog Synthetics. Each journey is run once.

    Exit code 1 if the target failed or a test was refused, else 2 if a run is inconclusive or a file has errors, and 3
    if there is nothing to write.
    """
    catalog = options.read_catalog(directory)
    from sightline_datadog.document_files import write
    from sightline_synthetics import reports
    from sightline_synthetics.catalog import select_checks
    from sightline_synthetics.datadog_tests import report
    from sightline_synthetics.datadog_tests.compiler import compile_check, make_document, read_earlier_test
    from sightline_synthetics.datadog_tests.earlier_tests import fill_destination, protect_live_test
    from sightline_synthetics.datadog_tests.model import Destination
    from sightline_synthetics.runner import Runner
    from sightline_synthetics.settings import RunSettings
    from sightline_synthetics.telemetry import recording

    checks = select_checks(catalog, names, tags)
    console = Console.detect(quiet=as_json)
    if not as_json:
        console.findings(catalog.findings, catalog.sources)
    destination = Destination(locations=tuple(dict.fromkeys(locations)), variable_ids=variable_ids)
    results, described = [], []
    with recording(os.environ) as recorder, Runner(RunSettings(target=target), recorder) as runner:
        for check in checks:
            runner.find_target(check)
        for check in checks:
            earlier = read_earlier_test(out, check.name)
            compiled = compile_check(check, runner, fill_destination(destination, earlier), strict=strict)
            compiled = protect_live_test(compiled, earlier)
            file = write(out, [make_document(compiled)])[0] if compiled.body else None
            results.append(compiled)
            described.append(report.describe(compiled, file))
            if not as_json:
                for line in report.format_report(compiled, file):
                    console.out(line)
                if compiled.failed_run:
                    console.out_lines(reports.format_result(compiled.failed_run))
    if as_json:
        console.out(
            dumps(envelope({"tests": described, "steps": report.count_steps(results)}, catalog.findings)), end=""
        )
    elif results:
        console.out(report.format_summary(results))
    else:
        console.note("no journeys or probes were selected")
    # A journey that was named is compiled whatever is wrong with other files; in a selection, theirs may be missing.
    return _choose_exit_code(results, is_incomplete=not names and has_errors(catalog.findings))


def _choose_exit_code(results: Sequence[Compiled], *, is_incomplete: bool) -> int:
    from sightline_synthetics.results import Verdict

    broken = [result for result in results if result.failed_run and result.failed_run.verdict is Verdict.BROKEN]
    if sum(bool(result.error) for result in results) > len(broken):
        return ExitCode.FAILED
    if broken or is_incomplete:
        return ExitCode.ERROR
    return ExitCode.OK if any(result.body for result in results) else ExitCode.NOTHING
