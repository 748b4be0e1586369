"""The way to a private endpoint: a port forwarding session of SSM, and a kubectl context for its local port."""

import json
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.programs import check_output
from sightline_eks.bootstrap.stack_outputs import read_endpoint, read_output
from sightline_eks.model.flow_peers import HTTPS

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_FIRST_PORT = 16443


@dataclass(frozen=True, slots=True)
class Tunnel:
    """The commands that write a context, and the one that runs the session."""

    context: str
    port: int
    configuration: tuple[tuple[str, ...], ...]
    session: tuple[str, ...]


def plan_tunnel(env: Environment, folder: Path, context: str, port: int | None, profile: str) -> Tunnel:
    """Return the commands. By default each environment has a port of its own, so that all can be connected at once.

    Raises:
        SightlineError: The outputs of the stack are missing or invalid.
    """
    endpoint, host = read_endpoint(env, folder), read_output(env, folder, "AccessHostId")
    port = port or _FIRST_PORT + env.fleet.environments.index(env)
    # The profile is part of the context, because the bootstrap of a spoke uses two accounts.
    account = [f"--region={env.spec.region}", *([f"--profile={profile}"] if profile else [])]
    token = ["eks", "get-token", f"--cluster-name={env.name}", "--output=json", *account]
    entry, user = env.prefix, f"{env.prefix}/{context}"
    login = ["--exec-api-version=client.authentication.k8s.io/v1", "--exec-interactive-mode=IfAvailable"]
    configuration = (
        ("set-cluster", entry, f"--server=https://127.0.0.1:{port}", f"--tls-server-name={endpoint.host}"),
        ("set", f"clusters.{entry}.certificate-authority-data", endpoint.authority),
        ("set-credentials", user, *login, "--exec-command=aws", *(f"--exec-arg={word}" for word in token)),
        ("set-context", f"--cluster={entry}", f"--user={user}", "--", context),
    )
    parameters = {"host": [endpoint.host], "portNumber": [str(HTTPS)], "localPortNumber": [str(port)]}
    document = "--document-name=AWS-StartPortForwardingSessionToRemoteHost"
    session = ("aws", "ssm", "start-session", *account, f"--target={host}", document)
    commands = tuple(("kubectl", "config", *arguments) for arguments in configuration)
    return Tunnel(context, port, commands, (*session, f"--parameters={json.dumps(parameters)}"))


def write_context(env: Environment, tunnel: Tunnel) -> None:
    """Write the context into the user's kubeconfig. The current context stays.

    Raises:
        SightlineError: A context of this name is for another cluster, or kubectl failed.
    """
    contexts = json.loads(check_output("kubectl", "config", "view", "--output=json")).get("contexts") or []
    for context in contexts:
        if context["name"] == tunnel.context and (cluster := context["context"].get("cluster")) != env.prefix:
            fix = "choose another name with --context, or rename it with `kubectl config rename-context`"
            raise SightlineError(f"the context `{tunnel.context}` is in use", why=f"it is for `{cluster}`", help=fix)
    for command in tunnel.configuration:
        check_output(*command)
