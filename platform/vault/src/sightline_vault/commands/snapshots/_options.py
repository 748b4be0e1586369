"""Options of the snapshot commands."""

import sys
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.files import read_bytes
from sightline_core.installation import require_extra
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs import shell
from sightline_vault.model import VaultClusterSpec
from sightline_vault.model.derived_names import SIGNER_FILE, SPEC_FILE, Naming

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_signing.key_files import FileSigner, FileVerifier
    from sightline_vault.client import VaultClient
    from sightline_vault.dogstatsd import Dogstatsd
    from sightline_vault.snapshots.manifest import Manifest
    from sightline_vault.snapshots.sealed_data import Kms
    from sightline_vault.snapshots.store import Store

_FILE = click.Path(dir_okay=False, path_type=Path)

key_option = click.option(
    "--key", type=_FILE, default=Path(SIGNER_FILE), show_default=True, help="Private key for signing."
)
folder_option = click.option(
    "--folder",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    default=Path(tempfile.gettempdir()),
    show_default=True,
    help="Directory for temporary files, as large as a snapshot.",
)
public_option = click.option(
    "--public-key",
    "public_keys",
    type=_FILE,
    multiple=True,
    default=(Path(f"{SIGNER_FILE}.pub"),),
    show_default=True,
    help="Public key of trusted manifests. Repeatable.",
)


def store_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add the bucket and its region."""
    for option in (
        click.option("--region", metavar="NAME", help="Region of the bucket. Default: from the spec."),
        click.option("--bucket", metavar="NAME", help="S3 bucket. Default: from the spec."),
    ):
        command = option(command)
    return command


@dataclass(frozen=True, slots=True)
class Access:
    """The bucket and the keys of a cluster, which only its pods may use. `advice` is the help if they are refused."""

    spec: VaultClusterSpec
    advice: str

    def open_store(self, bucket: str | None = None, region: str | None = None) -> Store:
        """Return the bucket of the snapshots."""
        from sightline_vault.snapshots.aws import S3Store

        wanted = self.spec.snapshots
        if not wanted.bucket and not bucket:
            help_text = "add `snapshots: {bucket: NAME}`; or use files: `take --out DIRECTORY`, and the path of one"
            raise SightlineError("the spec has no section `snapshots`", help=help_text)
        key = f"alias/{Naming(self.spec).store_key}" if wanted.bucket and not self.spec.existing else wanted.kms_key
        return S3Store(bucket or wanted.bucket, region or self._require_region(), key, if_denied=self.advice)

    def open_kms(self) -> Kms:
        """Return KMS in the region of the seal."""
        from sightline_vault.snapshots.aws import AwsKms

        return AwsKms(self._require_region(), self.advice)

    def open_seal(self, console: Console, obstacle: str = "") -> Kms | None:
        """Return KMS for the sealed checksum; None, with a warning, for an `obstacle` or a spec without a seal."""
        if self.spec.seal.key and not obstacle:
            return self.open_kms()
        why = obstacle or "the spec has no section `seal`"
        console.warn(f"the sealed checksum is not checked, as {why}; Vault checks it in a restore")
        return None

    def open_seal_of(self, manifest: Manifest | None, console: Console) -> Kms | None:
        """Return KMS for a stored snapshot with its trusted manifest, if any; see `open_seal`."""
        return self.open_seal(console, "the manifest names no KMS key" if manifest and not manifest.kms_key else "")

    def _require_region(self) -> str:
        if not self.spec.region:
            raise SightlineError("the spec has no `region`", help="add the AWS region of the bucket and the seal's key")
        return self.spec.region

    def load_verifiers(self, paths: Sequence[Path]) -> list[FileVerifier]:
        """Return the trusted public keys.

        Raises:
            SightlineError: A file does not exist, or is not a public key.
        """
        from sightline_signing.key_files import load_verifier

        return [load_verifier(self._require_mounted(path, "--public-key")) for path in paths]

    def load_signer(self, path: Path) -> FileSigner:
        """Return the private key for signing.

        Raises:
            SightlineError: The file does not exist, or other users can read it.
        """
        from sightline_signing.key_files import load_signer

        return load_signer(self._require_mounted(path, "--key"))

    def _require_mounted(self, path: Path, option: str) -> Path:
        if path.parent == Path(SIGNER_FILE).parent and not path.parent.is_dir():
            require_extra("vault", "boto3", what="sightline vault snapshot")
            why = f"only the pods of the jobs have this file; elsewhere, {option} names the key"
            advice = "create a key pair as docs/vault/existing.md shows" if self.spec.existing else self.advice
            raise SightlineError("signing key not found", where=str(path), why=why, help=advice)
        return path


def build_access(spec: VaultClusterSpec, path: Path, command: str, *arguments: str) -> Access:
    """Return the access for a snapshot command with its spec's path and its arguments."""
    if spec.existing:
        return Access(spec, "use AWS credentials that may use the bucket and the keys")
    if path == Path(SPEC_FILE):
        advice = "deploy the rendered aws/cloudformation.json, and check that the EKS Pod Identity Agent runs"
        return Access(spec, advice)
    job = {"take": "snapshot", "drill": "drill"}.get(command, "toolbox")
    kubectl = ("kubectl", "-n", spec.namespace)
    steps: list[tuple[str, ...]] = [(*kubectl, "create", "job", f"{job}-now", f"--from=cronjob/{spec.name}-{job}")]
    if job == "toolbox":
        inside = ("sightline", "vault", "snapshot", command, SPEC_FILE, *arguments)
        steps.append((*kubectl, "exec", "-i", "job/toolbox-now", "--", *inside))
    lines = (shell.command(*step) for step in steps)
    return Access(
        spec, "\n".join(["only the pods' roles may use the bucket and the keys; run it in the cluster:", *lines])
    )


def open_cluster(flags: Mapping[str, Any], spec: VaultClusterSpec) -> VaultClient:
    """Return a client with a token.

    Raises:
        SightlineError: The cluster has no Raft storage or is not initialised, or see `open_client`.
    """
    from sightline_vault.client.options import connect, open_client
    from sightline_vault.client.seal_status import require_raft
    from sightline_vault.model.partial_spec import default_addresses
    from sightline_vault.snapshots.cluster_api import require_initialised

    # Before the login, which would only report sealed servers.
    with connect(flags, default_addresses(spec)) as client:
        require_raft(client, "a snapshot", "use the backups of that storage, or `vault operator migrate`")
        require_initialised(client)
    return open_client(flags, default=default_addresses(spec))


def describe_missing(store: Store, spec: VaultClusterSpec, name: str) -> str:
    """Return the message for a snapshot that `catalogue.find_entry` did not find."""
    from sightline_vault.snapshots.catalogue import NEWEST

    if name != NEWEST:
        return f"no snapshot `{name}` in {store.name}; see `sightline vault snapshot list`"
    if spec.existing:
        return f"no complete snapshot in {store.name}/{spec.snapshots.prefix}; see `sightline vault snapshot take`"
    job = shell.command(
        "kubectl", "-n", spec.namespace, "create", "job", "first", f"--from=cronjob/{spec.name}-snapshot"
    )
    where = f"{store.name}/{spec.snapshots.prefix}"
    return f"no complete snapshot in {where} yet; once the cluster is initialised, take one with `{job}`"


def report_nothing(why: str, console: Console, *, as_json: bool) -> int:
    """Print why there is no snapshot to use, and return the exit code."""
    console.error(why)
    if as_json:
        console.out(dumps(envelope(None)), end="")
    return ExitCode.NOTHING


def log_signed(what: str, signed: bytes, console: Console) -> None:
    """Leave a signed statement in the log of a job, which auditors can read, unlike the bucket. Not on a terminal."""
    if not sys.stderr.isatty():
        console.note(f"signed {what}: {signed.decode().strip()}")


def open_statsd(address: str | None, spec: VaultClusterSpec) -> Dogstatsd:
    """Return the DogStatsD client."""
    from sightline_vault.dogstatsd import Dogstatsd

    naming = Naming(spec)
    default = "" if spec.existing else naming.statsd
    where = default if address is None else "" if address == "none" else address
    return Dogstatsd(where, naming.tags)


def read_file(path: Path) -> tuple[Iterator[bytes], bytes]:
    """Return the content of a file, and the manifest beside it."""
    from sightline_vault.snapshots.manifest import SUFFIX
    from sightline_vault.snapshots.verification import read_pieces

    beside = path.with_name(f"{path.name}{SUFFIX}")
    try:
        return read_pieces(path), read_bytes(beside)
    except OSError as error:
        raise SightlineError(
            "cannot read the manifest",
            where=str(beside),
            why=str(error.strerror),
            help="put the manifest beside the snapshot",
        ) from error
