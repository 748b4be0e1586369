"""Restart servers one by one, the leader last.

For a new image or configuration. Pods are found by kubectl. The next server is restarted once autopilot reports the
cluster healthy or, without a token, once every server is unsealed. Outside of the cluster, a token needs a
port-forward to the leader's Service, as the leader is restarted last.
"""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_vault.client.options import client_options, describe_port_forward, open_client
from sightline_vault.commands._options import load_spec, spec_argument
from sightline_vault.model import VaultClusterSpec
from sightline_vault.model.derived_names import Naming


@click.command("rollout", help=__doc__)
@spec_argument
@click.option("--context", help="Context of the kubeconfig. Default: the current one.")
@click.option(
    "--within", type=click.FloatRange(min=1), default=600, show_default=True, help="Timeout per server in seconds."
)
@click.option("--check", is_flag=True, help="Restart nothing. Exit code 1 if a server needs a restart.")
@click.option("--adopt", is_flag=True, help="Also restart servers of another chart, or with another `env`.")
@client_options
def command(spec: Path, *, context: str | None, within: float, check: bool, adopt: bool = False, **flags: Any) -> int:
    """Restart the servers, or print the order."""
    import time

    from sightline_vault.rollout import order, roll
    from sightline_vault.rollout.kubectl import Kubectl

    console = Console.detect()
    model = load_spec(spec, console)
    # Another terminal may switch the current context during the rollout.
    context = context or Kubectl(model).read_context()
    pods = Kubectl(model, ("kubectl", f"--context={context}") if context else ("kubectl",))
    target = f"StatefulSet {model.namespace}/{model.name}" + (f" in context {context}" if context else "")
    if mismatch := pods.find_mismatch():
        if not (adopt or check):
            fix = "choose the cluster with --context, or use --adopt to restart these servers"
            raise SightlineError("the servers are not those of the spec", where=target, why=mismatch, help=fix)
        console.warn(f"{target}: {mismatch}")
    if check:
        status = pods.read_status()
        if status is None:
            raise SightlineError(
                "the StatefulSet controller has not processed the last change yet", help="run it again"
            )
        outdated = order(status)
        for pod in outdated:
            console.out(pod.name)
        if not outdated:
            console.note("no server needs a restart")
        return ExitCode.FAILED if outdated else ExitCode.OK
    console.note(target)
    count = roll(
        pods,
        find_problem=_health_check(model, flags, console),
        clock=time.monotonic,
        pause=time.sleep,
        report=console.note,
        within=within,
    )
    console.note(f"restarted {count} of {model.nodes} servers")
    return ExitCode.OK


def _health_check(model: VaultClusterSpec, flags: dict[str, Any], console: Console) -> Callable[[], str]:
    from sightline_vault.client import NoAnswerError, VaultError
    from sightline_vault.client.autopilot import state
    from sightline_vault.client.health import health

    client = open_client(flags, default=Naming(model).apis, token=False)
    if client.token is None:
        console.warn("no token: servers count as healthy once unsealed, without autopilot's state")
        return lambda: ""
    reached = False

    def find_problem() -> str:
        nonlocal reached
        try:
            autopilot = state(client)
        except NoAnswerError as error:
            if reached:
                return f"no server answers, as a port-forward ends with its pod; {describe_port_forward(model)}"
            raise SightlineError(
                "cannot read autopilot's state", where=error.where, why=error.why, help=describe_port_forward(model)
            ) from error
        except VaultError as error:
            # Waiting does not renew a token.
            if error.status == 403:
                raise
            nodes = (health(client, address) for address in client.connection.addresses)
            states = [f"{node.address} is {node.state} ({node.why})" for node in nodes if not node.serves]
            return f"autopilot's state is not available: {'; '.join(states) or error.why}"
        reached = True
        return (
            "" if autopilot.healthy and autopilot.failure_tolerance else "autopilot reports that no server may be down"
        )

    return find_problem
