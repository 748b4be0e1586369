"""The command line options for the address, the TLS settings and the token of a cluster."""

import os
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.errors import SightlineError
from sightline_core.files import STDIN, STDIN_NAME, read_text, read_texts
from sightline_core.http_client import secret_text
from sightline_vault.client.client import VaultClient
from sightline_vault.client.connection import Secret, connection

if TYPE_CHECKING:
    from sightline_vault.model import VaultClusterSpec

_FILE = click.Path(dir_okay=False, path_type=Path)
_TOKEN_FILE = click.Path(dir_okay=False, readable=False, allow_dash=True, path_type=Path)


def client_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add the options; `open_client` evaluates them."""
    for option in (
        click.option(
            "--login-token", type=_TOKEN_FILE, help="File with the service account token. Default: the pod's."
        ),
        click.option("--login-mount", metavar="MOUNT", help="Path of the auth method, such as kubernetes/hub."),
        click.option("--login", metavar="ROLE", help="Log in with this role and a service account token."),
        click.option(
            "--token-file", type=_TOKEN_FILE, help="File with the token, or - for stdin. Default: VAULT_TOKEN."
        ),
        click.option("--server-name", metavar="NAME", help="TLS server name."),
        click.option("--ca-file", type=_FILE, help="CA certificate. Default: VAULT_CACERT."),
        click.option(
            "--address", multiple=True, metavar="URL", help="Address of a server. Default: VAULT_ADDR. Repeatable."
        ),
    ):
        command = option(command)
    return command


def open_client(flags: Mapping[str, Any], *, default: Sequence[str] = (), token: bool = True) -> VaultClient:
    """Return a client for the options. With `--login`, it is logged in.

    Args:
        flags: the values of the options of `client_options`.
        default: the addresses, if no option and no variable has one.
        token: whether a token is required.

    Raises:
        SightlineError: An address, the CA or the token is missing, or the login was refused.
    """
    from sightline_vault.client.kubernetes_login import TOKEN_FILE, login

    client = connect(flags, default)
    if flags["login"]:
        if not flags["login_mount"]:
            raise SightlineError("missing auth method for --login", help="add --login-mount, such as kubernetes/hub")
        jwt = secret_file(flags["login_token"] or Path(TOKEN_FILE))
        return client.with_token(login(client, flags["login_mount"], flags["login"], jwt).token)
    secret = secret_file(flags["token_file"]) if flags["token_file"] is not None else secret_variable(os.environ)
    if secret is None and token:
        raise SightlineError(
            "missing Vault token",
            help="set VAULT_TOKEN, or use --token-file, or --login ROLE in a pod",
        )
    return client.with_token(secret)


def connect(flags: Mapping[str, Any], default: Sequence[str]) -> VaultClient:
    """Return a client without a token; see `open_client`."""
    name = flags["server_name"] or ""
    return VaultClient(
        connection(os.environ, flags["address"], ca_file=flags["ca_file"], server_name=name, default=default)
    )


def require_root_namespace() -> None:
    """Raise a `SightlineError` if the `vault` command would use another namespace than the client does."""
    if os.environ.get("VAULT_NAMESPACE", "").strip("/") not in {"", "root"}:
        help_text = "unset the variable if you mean the root namespace"
        raise SightlineError("only the root namespace is supported", where="VAULT_NAMESPACE", help=help_text)


def describe_port_forward(spec: VaultClusterSpec) -> str:
    """Return how to reach the leader from outside of the Kubernetes cluster."""
    from sightline_vault.model.derived_names import API_PORT, Naming

    return (
        f"outside of the cluster, run `kubectl -n {spec.namespace} port-forward service/{Naming(spec).active} "
        f"{API_PORT}`, and set VAULT_ADDR=https://localhost:{API_PORT} and VAULT_CACERT"
    )


def secret_file(path: Path) -> Secret:
    """Return the token in a file, or in standard input (`-`).

    Raises:
        SightlineError: The file cannot be read, or is not a token.
    """
    try:
        # /dev/stdin cannot be opened if it is a socket, or the pipe of another user, as with `kubectl exec`.
        text = read_texts([STDIN])[STDIN_NAME] if str(path) in {STDIN, "/dev/stdin"} else read_text(path)
    except SightlineError as error:
        raise SightlineError("cannot read the token", where=str(path), why=error.why) from error
    return Secret(secret_text(text.strip(), "invalid token in the file", str(path)))


def secret_variable(environ: Mapping[str, str]) -> Secret | None:
    """Return the token in VAULT_TOKEN, None if it is not set.

    Raises:
        SightlineError: The value is not a token.
    """
    text = environ.get("VAULT_TOKEN", "")
    return Secret(secret_text(text.strip(), "invalid token in the variable", "VAULT_TOKEN")) if text else None
