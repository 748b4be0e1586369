"""Runs a Vault server on 127.0.0.1 for the duration of a `with` block, to test a restore.

Its configuration is that of the cluster, with other addresses and folders, and with the same KMS key. In the cluster,
its pod may only connect to S3, KMS and DNS (`sightline_vault.network`): a restored server revokes expired leases, which
would delete credentials in real databases.
"""

import datetime as dt
import ipaddress
import os
import re
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import BinaryIO

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from sightline_core.atomic_files import write_bytes
from sightline_core.errors import SightlineError
from sightline_core.guardian import Guardian
from sightline_core.http_client import ONCE
from sightline_core.programs import require_program, run_program
from sightline_vault.client import Connection, Secret, VaultClient
from sightline_vault.model import VaultClusterSpec
from sightline_vault.model.derived_names import AUDIT_FOLDER
from sightline_vault.render.server import Place, Places, text
from sightline_vault.snapshots import recovery_key
from sightline_vault.snapshots.cluster_api import ServerStatus, VaultTarget

START_S = 60.0
PAUSE_S = 0.1
_LOG_LINES = 12
_PREFIX = "drill-"
_RELEASE = re.compile(r"(Vault|OpenBao) v(\d+\.\d+\.\d+)")
_PASSED = ("AWS_", "PATH", "TZ", "SSL_CERT_")
"""Prefixes of the environment variables that the server gets, for its access to KMS."""

_CERTIFICATE_VALIDITY = dt.timedelta(days=1)


@dataclass(slots=True)
class TemporaryServer:
    """The running server."""

    client: VaultClient
    own_id: str
    process: subprocess.Popen[bytes]
    log: Path

    def restore(self, file: BinaryIO, within_s: float) -> ServerStatus:
        """Restore a snapshot, and return the state of the server once it has the restored data.

        Raises:
            SightlineError: The server refused the snapshot, ended, or was not ready in time.
        """
        target = VaultTarget(self.client)
        (address,) = target.addresses
        target.restore(address, file, force=False)

        def find_restored() -> ServerStatus | None:
            status = target.server_status(address)
            return status if status is not None and status.leads and status.cluster_id != self.own_id else None

        return _wait_until(find_restored, within_s, self, "serve the restored data")

    def generate_root(self, key: bytes) -> VaultClient:
        """Return a client with a root token, generated with the recovery key of the snapshot.

        Raises:
            SightlineError: The server refused the key.
        """
        path = "sys/generate-root"
        # The restore has invalidated the token.
        client = self.client.with_token(None)
        progress = attempt = client.write(f"{path}/attempt", method="PUT")
        for share in recovery_key.shares(key, int(attempt["required"])):
            progress = client.write(f"{path}/update", {"key": share, "nonce": attempt["nonce"]}, method="PUT")
        return self.client.with_token(Secret(recovery_key.decode_token(progress["encoded_token"], attempt["otp"])))

    def tail(self) -> str:
        """Return the last lines of the log."""
        return "\n".join(self.log.read_text(encoding="utf-8", errors="replace").splitlines()[-_LOG_LINES:])


def adapt_spec(spec: VaultClusterSpec, program: Path, folder: Path) -> VaultClusterSpec:
    """Return the spec of a temporary server, which allows `sys/generate-root` without a token.

    The setting for that depends on the version of the program, which is not the spec's before an upgrade.

    Raises:
        SightlineError: The program does not run, or is neither Vault nor OpenBao.
    """
    advice = "use --program with the program of Vault or OpenBao, or with a copy if it has file capabilities"
    try:
        # The program writes a cache into its home, whatever the command.
        with tempfile.TemporaryDirectory(prefix=f"{_PREFIX}{os.getpid()}-", dir=folder) as home:
            environ = {"HOME": home, "PATH": os.environ.get("PATH", os.defpath)}
            result = run_program([str(program), "version"], environ, timeout_s=START_S, fix=advice)
    except OSError as error:
        raise SightlineError("cannot write to the folder", where=str(folder), why=error.strerror or "") from error
    match = _RELEASE.search(result.text)
    if match is None:
        why = (result.stderr or result.text)[-500:]
        raise SightlineError("the program does not tell its version", where=str(program), why=why, help=advice)
    software = replace(spec.software, product="vault" if match[1] == "Vault" else "openbao", version=match[2])
    return replace(spec, software=software, unauthenticated_generate_root=True)


@contextmanager
def run_temporary_server(
    spec: VaultClusterSpec, program: Path, folder: Path, now: dt.datetime, environ: Mapping[str, str]
) -> Iterator[TemporaryServer]:
    """Start an initialised, unsealed server. It and its files are deleted at the end.

    Raises:
        SightlineError: The server does not start.
        OSError: The folder, or that of an audit device, cannot be written.
    """
    _create_audit_folders(spec)
    _delete_leftovers(folder)
    place = Path(tempfile.mkdtemp(prefix=f"{_PREFIX}{os.getpid()}-", dir=folder)).absolute()
    with ExitStack() as cleanup:
        cleanup.callback(shutil.rmtree, place, ignore_errors=True)
        crt, key = _write_certificate(place, now)
        api, cluster = _free_ports()
        config, log = place / "server.json", place / "server.log"
        (place / "data").mkdir()
        config.touch(mode=0o600)
        # OpenBao does not start if a restored audit device differs from its configuration, but drops one that is not in
        # it (`handleAuditLogSetup` in vault/audit.go). Vault has no devices in its configuration.
        config.write_text(text(replace(spec, audit=()), 0, _places(place, api, cluster, (crt, key), environ)))
        env = {name: value for name, value in environ.items() if name.startswith(_PASSED)} | {"HOME": str(place)}
        process = _start([str(program), "server", f"-config={config}"], env, log, cleanup)
        client = VaultClient(Connection((f"https://127.0.0.1:{api}",), crt), retry=ONCE)
        server = TemporaryServer(client, "", process, log)
        _initialise(server)
        yield server


def _start(command: list[str], env: Mapping[str, str], log: Path, cleanup: ExitStack) -> subprocess.Popen[bytes]:
    """Start a process in the folder of its log. It ends with `cleanup`, or when this process is killed."""
    guardian = cleanup.enter_context(closing(Guardian()))
    with log.open("wb") as out:
        process = subprocess.Popen(  # noqa: S603 - the program that the caller names
            command,
            cwd=log.parent,
            env=env,
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
    guardian.guard(process.pid)
    cleanup.enter_context(process)
    cleanup.callback(process.kill)
    return process


def _create_audit_folders(spec: VaultClusterSpec) -> None:
    """Create the folders of the audit devices: a restored server needs them to start."""
    for device in spec.audit:
        # The volume exists only in the pod. Elsewhere, as in tests, no folder is created outside of the temporary one.
        if device.kind == "file" and Path(AUDIT_FOLDER).is_dir():
            Path(device.path).parent.mkdir(parents=True, exist_ok=True)


def _initialise(server: TemporaryServer) -> None:
    target = VaultTarget(server.client)
    (address,) = target.addresses
    shares = {"recovery_shares": 1, "recovery_threshold": 1}

    def initialised() -> str | None:
        answer = server.client.ask("PUT", "sys/init", shares, timeout_s=30)
        return str(answer.body["root_token"]) if answer.ok else None

    server.client = server.client.with_token(Secret(_wait_until(initialised, START_S, server, "be initialised")))

    def find_leader() -> ServerStatus | None:
        status = target.server_status(address)
        return status if status is not None and status.leads else None

    server.own_id = _wait_until(find_leader, START_S, server, "become the leader").cluster_id


def _wait_until[T](check: Callable[[], T | None], within_s: float, server: TemporaryServer, what: str) -> T:
    end = time.monotonic() + within_s
    while server.process.poll() is None and time.monotonic() < end:
        with suppress(SightlineError):
            result = check()
            if result:
                return result
        time.sleep(PAUSE_S)
    code = server.process.poll()
    state = "ended" if code is not None else f"did not {what} within {within_s:g} s"
    raise SightlineError(
        f"the temporary server {state}", why=server.tail(), help="check its last log lines, printed above"
    )


def _places(place: Path, api: int, cluster: int, pair: tuple[Path, Path], environ: Mapping[str, str]) -> Places:
    own = Place(
        node="drill",
        listen=f"127.0.0.1:{api}",
        listen_cluster=f"127.0.0.1:{cluster}",
        api=f"https://127.0.0.1:{api}",
        cluster=f"https://127.0.0.1:{cluster}",
        server_name="127.0.0.1",
        certificate=str(pair[0]),
        key=str(pair[1]),
        authority=str(pair[0]),
        data=str(place / "data"),
    )
    # Vault does not read the variables that boto3 uses for another endpoint.
    endpoint = environ.get("AWS_ENDPOINT_URL_KMS") or environ.get("AWS_ENDPOINT_URL", "")
    return Places((own,), registered=False, seal_endpoint=endpoint)


def _delete_leftovers(folder: Path) -> None:
    """Delete the files of drills that were killed, as they contain the data of a cluster."""
    for leftover in folder.glob(f"{_PREFIX}*-*"):
        pid = leftover.name.removeprefix(_PREFIX).partition("-")[0]
        if pid.isdigit() and _has_ended(int(pid)):
            shutil.rmtree(leftover, ignore_errors=True)


def _has_ended(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except (OSError, OverflowError) as error:
        # Other errors mean a process of another user, or a number that is no process ID.
        return isinstance(error, ProcessLookupError)
    return False


def _free_ports() -> tuple[int, int]:
    with socket.socket() as one, socket.socket() as other:
        one.bind(("127.0.0.1", 0))
        other.bind(("127.0.0.1", 0))
        return int(one.getsockname()[1]), int(other.getsockname()[1])


def find_server_program(given: Path | None, name: str, folder: Path) -> Path:
    """Return the absolute path of Vault's or OpenBao's program: `given`, or else `name`, which may be in `folder`.

    Raises:
        SightlineError: The program does not exist.
    """
    if given is None:
        return Path(require_program(name, folders=[folder], fix="use --program"))
    if not os.access(given, os.X_OK):
        raise SightlineError("--program names no program", where=str(given))
    return given.absolute()


def _write_certificate(folder: Path, now: dt.datetime) -> tuple[Path, Path]:
    """Write a self-signed certificate for 127.0.0.1 as `tls.crt` and `tls.key`, and return their paths.

    Raises:
        OSError: The folder cannot be written.
    """
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "temporary server")])
    alternative = x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address("127.0.0.1"))])
    certificate = (
        x509.CertificateBuilder(subject_name=name, issuer_name=name, public_key=key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - dt.timedelta(minutes=5))
        .not_valid_after(now + _CERTIFICATE_VALIDITY)
        .add_extension(alternative, critical=False)
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        .sign(key, hashes.SHA256())
    )
    plain = serialization.NoEncryption()
    pem = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, plain)
    write_bytes(folder / "tls.key", pem, mode=0o600)
    write_bytes(folder / "tls.crt", certificate.public_bytes(serialization.Encoding.PEM))
    return folder / "tls.crt", folder / "tls.key"
