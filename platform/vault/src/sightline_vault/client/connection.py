"""The addresses, TLS settings and tokens of a cluster, from options and the environment variables of Vault's CLI."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.http_client import is_http_url, require_encryption

TIMEOUT_S = 15.0


@dataclass(frozen=True, slots=True)
class Connection:
    """The API addresses of the servers (`https://HOST:PORT`) and the TLS settings.

    The default of `ca_file` is the system's CAs; the default of `server_name` is the host of the address.
    """

    addresses: tuple[str, ...]
    ca_file: Path | None = None
    server_name: str = ""
    timeout_s: float = TIMEOUT_S


def connection(
    environ: Mapping[str, str],
    addresses: Sequence[str] = (),
    *,
    ca_file: Path | None = None,
    server_name: str = "",
    default: Sequence[str] = (),
) -> Connection:
    """Return the connection to `addresses`, or else to those in `VAULT_ADDR` (comma-separated), or else to `default`.

    Raises:
        SightlineError: No address is given, an address is invalid or without TLS, or TLS verification is turned off.
    """
    if environ.get("VAULT_SKIP_VERIFY", "").lower() not in {"", "0", "f", "false"}:
        raise SightlineError(
            "refused to send a token without TLS verification",
            where="VAULT_SKIP_VERIFY",
            help="unset it, and set the CA certificate by --ca-file or VAULT_CACERT",
        )
    urls = [*addresses] or [url.strip() for url in environ.get("VAULT_ADDR", "").split(",") if url.strip()]
    urls = urls or [*default]
    if not urls:
        raise SightlineError("missing Vault address", help="use --address, or set VAULT_ADDR")
    for address in urls:
        _check_address(address)
    ca = ca_file or (Path(environ["VAULT_CACERT"]) if environ.get("VAULT_CACERT") else None)
    if ca is not None and not ca.is_file():
        raise SightlineError("CA certificate not found", where=str(ca), help="use --ca-file with a PEM file")
    name = server_name or environ.get("VAULT_TLS_SERVER_NAME", "")
    return Connection(tuple(url.rstrip("/") for url in urls), ca, name)


def _check_address(address: str) -> None:
    if not is_http_url(address):
        raise SightlineError(f"invalid address `{address}`", help="use one such as https://vault.vault.svc:8200")
    require_encryption(address, why="http:// is only allowed for loopback addresses")


@dataclass(frozen=True, slots=True, repr=False)
class Secret:
    """A text that only `reveal` returns; `str` and `repr` hide it from logs, tracebacks and plans."""

    _text: str

    def reveal(self) -> str:
        """Return the text, for a request."""
        return self._text

    def __bool__(self) -> bool:
        return bool(self._text)

    def __repr__(self) -> str:
        return "Secret(hidden)"

    __str__ = __repr__
