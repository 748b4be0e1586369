"""Verify snapshots.

Checks structure, checksums, the sealed checksum (by KMS) and the signed manifest, without Vault. SNAPSHOTS are files
with their manifests beside them, keys in the bucket, or `newest`. Exit code 1 if one is corrupt.
"""

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.diagnostics import Diagnostic
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_vault.commands._options import json_option, load_spec, spec_argument
from sightline_vault.commands.snapshots import _options as options


@click.command("verify", help=__doc__)
@spec_argument
@click.argument("snapshots", nargs=-1, required=True)
@options.store_options
@options.public_option
@click.option("--offline", is_flag=True, help="Skip the sealed checksum, which requires KMS.")
@json_option
def command(
    *,
    spec: Path,
    snapshots: tuple[str, ...],
    bucket: str | None,
    region: str | None,
    public_keys: tuple[Path, ...],
    offline: bool,
    as_json: bool,
) -> int:
    """Verify each snapshot."""
    from sightline_vault.snapshots import manifest as manifests
    from sightline_vault.snapshots.catalogue import NEWEST, newest
    from sightline_vault.snapshots.errors import SnapshotError
    from sightline_vault.snapshots.verification import check

    console = Console.detect()
    model = load_spec(spec, console, as_json=as_json, partial=True)
    access = options.build_access(model, spec, "verify", *snapshots)
    verifiers = access.load_verifiers(public_keys)
    findings: list[Diagnostic] = []
    data = []
    for given in snapshots:
        name = given
        if Path(name).is_file():
            content, envelope_bytes = options.read_file(Path(name))
        else:
            store = access.open_store(bucket, region)
            if name == NEWEST:
                entry = newest(store, model.snapshots.prefix, verifiers)
                if entry is None:
                    return options.report_nothing(
                        options.describe_missing(store, model, name), console, as_json=as_json
                    )
                name = entry.key
            key = name.removeprefix(f"{store.name}/")
            content, envelope_bytes = store.get(key), b"".join(store.get(f"{key}{manifests.SUFFIX}"))
        problems: list[Diagnostic] = []
        manifest = None
        try:
            manifest = manifests.read(envelope_bytes, verifiers, name)
        except SnapshotError as error:
            problems.append(error.finding(name))
        kms = None if offline else access.open_seal_of(manifest, console)
        checked = check(content, name, manifest, kms)
        problems += checked.findings
        findings += problems
        data.append(
            {
                "snapshot": name,
                "ok": not problems,
                "sha256": checked.reading.sha256,
                "size": checked.reading.size,
                "seal_checked": bool(checked.key),
            }
        )
        if not as_json:
            console.out(f"{'broken' if problems else 'whole '}  {name}")
        console.findings(problems, {})
    if as_json:
        console.out(dumps(envelope(data, findings)), end="")
    return ExitCode.FAILED if findings else ExitCode.OK
