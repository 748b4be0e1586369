"""Restore a snapshot into a cluster.

SNAPSHOT is a key from `sightline vault snapshot list`, `newest`, or a file with its manifest beside it. Without
--confirm it only shows what would be done. Exit code 1 if the snapshot or the name is wrong.
"""

from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs import shell
from sightline_vault.client.options import client_options
from sightline_vault.commands._options import json_option, load_spec, spec_argument
from sightline_vault.commands.snapshots import _options as options

if TYPE_CHECKING:
    from sightline_signing.key_files import FileVerifier
    from sightline_vault.snapshots.manifest import Manifest


@click.command("restore", help=__doc__)
@spec_argument
@click.argument("snapshot")
@client_options
@options.store_options
@options.public_option
@options.folder_option
@click.option("--confirm", metavar="NAME", default="", help="Name of the target cluster.")
@click.option(
    "--from-cluster", metavar="ID", default="", help="Allow a snapshot of another cluster, with this cluster ID."
)
@click.option("--force", is_flag=True, help="Skip Vault's check that its seal can decrypt the snapshot.")
@json_option
def command(
    *,
    spec: Path,
    snapshot: str,
    bucket: str | None,
    region: str | None,
    public_keys: tuple[Path, ...],
    folder: Path,
    confirm: str,
    from_cluster: str,
    force: bool,
    as_json: bool,
    **flags: Any,
) -> int:
    """Verify the snapshot, print what would change, and restore it if confirmed."""
    from sightline_vault.snapshots import raft_archive, restore
    from sightline_vault.snapshots.catalogue import find_entry
    from sightline_vault.snapshots.cluster_api import VaultTarget
    from sightline_vault.snapshots.take import open_unnamed_file
    from sightline_vault.snapshots.verification import check_reading

    console = Console.detect()
    model = load_spec(spec, console, as_json=as_json, partial=True)
    access = options.build_access(model, spec, "restore", snapshot, "--token-file=-")
    verifiers = access.load_verifiers(public_keys)
    if Path(snapshot).is_file():
        content, signed = options.read_file(Path(snapshot))
        name, manifest = snapshot, _read_manifest(signed, verifiers, snapshot)
    else:
        store = access.open_store(bucket, region)
        entry = find_entry(store, model.snapshots.prefix, snapshot, verifiers)
        if entry is None:
            return options.report_nothing(options.describe_missing(store, model, snapshot), console, as_json=as_json)
        if entry.manifest is None or not entry.whole:
            raise SightlineError("the snapshot cannot be restored", where=entry.key, why=entry.why)
        name, manifest, content = entry.key, entry.manifest, store.get(entry.key)
    target = VaultTarget(options.open_cluster(flags, model))
    sealed = False
    with open_unnamed_file(folder) as file:
        console.step(f"fetching {name}")
        kms = None if force else access.open_seal_of(manifest, console)
        reading = raft_archive.read(content, copy=file)
        findings = list(check_reading(reading, name, manifest, kms).findings)
        servers = reading.whole.meta.servers if reading.whole else ()
        planned = restore.plan(target, manifest, servers, force=force)
        for line in restore.describe(planned):
            console.note(line)
        if not confirm and not findings:
            console.note(
                f"nothing changed; to restore it, use {shell.command('--confirm', planned.leader.cluster_name)}"
            )
            return ExitCode.FAILED
        findings += restore.refusals(planned, confirm, from_cluster)
        if not findings:
            console.step("restoring")
            sealed = not restore.restore(target, planned, file)
            # https://github.com/hashicorp/vault/issues/31742: "tls: unrecognized name".
            console.warn("restart all servers at once: they still use the old Raft TLS keys,")
            console.warn("and a server that joins or is restarted alone cannot connect")
    if sealed:
        console.warn("Vault is sealed, so its data is not checked: unseal it with the keys of the snapshot's cluster")
    console.findings(findings, {})
    if as_json:
        data = {"snapshot": name, "cluster_id": manifest.cluster_id, "restored": not findings, "sealed": sealed}
        console.out(dumps(envelope(data, findings)), end="")
    elif not findings:
        console.out(f"restored {name} into {planned.leader.cluster_name}")
    return ExitCode.FAILED if findings else ExitCode.OK


def _read_manifest(signed: bytes, verifiers: list[FileVerifier], where: str) -> Manifest:
    from sightline_vault.snapshots import manifest
    from sightline_vault.snapshots.errors import SnapshotError

    try:
        return manifest.read(signed, verifiers, where)
    except SnapshotError as error:
        raise SightlineError("the snapshot cannot be restored", where=where, why=error.message) from error
