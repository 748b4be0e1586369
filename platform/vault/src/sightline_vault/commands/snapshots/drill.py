"""Test a restore in a temporary server.

Exit code 1 if it fails.
"""

import os
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.earlier_reports import ReportPath
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_vault.commands._options import json_option, load_spec, spec_argument, statsd_option
from sightline_vault.commands.snapshots import _options as options
from sightline_vault.model.derived_names import PROGRAMS_FOLDER


@click.command("drill", help=__doc__)
@spec_argument
@options.store_options
@options.key_option
@options.public_option
@options.folder_option
@statsd_option
@click.option("--program", type=click.Path(dir_okay=False, path_type=Path), help="Path of the vault program.")
@click.option(
    "--snapshot",
    metavar="KEY",
    envvar="SIGHTLINE_SNAPSHOT",
    help="Key of the snapshot. Default: SIGHTLINE_SNAPSHOT, or the newest.",
)
@click.option("--report", type=ReportPath("application/vnd.in-toto"), help="Write a signed report to this file.")
@json_option
def command(
    *,
    spec: Path,
    bucket: str | None,
    region: str | None,
    key: Path,
    public_keys: tuple[Path, ...],
    folder: Path,
    statsd: str | None,
    program: Path | None,
    snapshot: str | None,
    report: Path | None,
    as_json: bool,
) -> int:
    """Run the drill, and report its outcome."""
    import json

    from sightline_core import atomic_files
    from sightline_datadog.clock import utc_now
    from sightline_vault.snapshots import reports
    from sightline_vault.snapshots.catalogue import NEWEST, find_entry
    from sightline_vault.snapshots.drill import DrillContext, drill
    from sightline_vault.snapshots.temporary_server import find_server_program

    console = Console.detect()
    model = load_spec(spec, console, as_json=as_json)
    metrics = options.open_statsd(statsd, model)
    access = options.build_access(model, spec, "drill")
    name = "bao" if model.software.product == "openbao" else "vault"
    try:
        signer, verifiers = access.load_signer(key), access.load_verifiers(public_keys)
        store = access.open_store(bucket, region)
        entry = find_entry(store, model.snapshots.prefix, snapshot or NEWEST, verifiers)
        if entry is None or entry.manifest is None or not entry.whole:
            why = entry.why if entry else options.describe_missing(store, model, snapshot or NEWEST)
            reports.report_drill_failure(why, metrics)
            return options.report_nothing(why, console, as_json=as_json)
        if not entry.manifest.kms_key:
            why = f"a drill needs an AWS KMS seal, but the manifest of {entry.key} names no key"
            reports.report_drill_failure(why, metrics)
            return options.report_nothing(why, console, as_json=as_json)
        executable = find_server_program(program, name, Path(PROGRAMS_FOLDER))
        context = DrillContext(executable, folder, access.open_kms(), os.environ, utc_now, tell=console.note)
        console.step(f"restoring {entry.key} into a temporary server")
        outcome = drill(store, entry, entry.manifest, model, context)
        signed = reports.sign(outcome, [signer])
        if report is not None:
            atomic_files.write_bytes(report, signed)
    except OSError as error:
        reports.report_drill_failure(str(error), metrics)
        raise SightlineError("cannot write the report", where=str(error.filename), why=str(error.strerror)) from error
    except SightlineError as error:
        reports.report_drill_failure(error.message, metrics)
        raise
    # A snapshot that was chosen for its age says nothing about the recovery point, so nobody is paged for it.
    only_old = outcome.rpo_s > model.snapshots.recovery_point_minutes * 60 and len(outcome.findings) == 1
    if not (only_old and snapshot not in {None, "", NEWEST}):
        reports.report_drill(outcome, signed, metrics)
    options.log_signed("report", signed, console)
    console.findings(outcome.findings, {})
    if as_json:
        data = {**reports.plain(outcome), "report": json.loads(signed)}
        console.out(dumps(envelope(data, outcome.findings)), end="")
    else:
        console.out_lines("\n".join(reports.describe(outcome)))
        console.note("the drill passed" if outcome.ok else "the drill failed")
    return ExitCode.OK if outcome.ok else ExitCode.FAILED
