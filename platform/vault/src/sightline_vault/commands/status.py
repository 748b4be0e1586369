"""Show the health of each server.

One address is enough, such as a port-forward: with a token, the leader reports the other servers. Exit code 1 if one is
sealed, unhealthy or does not answer, or if there is no leader.
"""

from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_vault.client import VaultClient
from sightline_vault.client.options import client_options, describe_port_forward, open_client
from sightline_vault.commands._options import json_option, load_spec
from sightline_vault.model.derived_names import Naming

if TYPE_CHECKING:
    from sightline_vault.client.autopilot import State
    from sightline_vault.client.health import Health


@click.command("status", help=__doc__)
@click.argument("spec", type=click.Path(path_type=Path), required=False)
@client_options
@json_option
def command(spec: Path | None, *, as_json: bool, **flags: Any) -> int:
    """Print the health of each server, and autopilot's state."""
    from sightline_vault.client.health import health

    console = Console.detect()
    model = load_spec(spec, console, as_json=as_json) if spec else None
    client = open_client(flags, default=Naming(model).apis if model else (), token=False)
    nodes = [health(client, address) for address in client.connection.addresses]
    if all(node.state == "silent" for node in nodes):
        raise SightlineError(
            "no server answers",
            where=", ".join(node.address for node in nodes),
            why="; ".join(node.why for node in nodes),
            help=f"{describe_port_forward(model)}; without a leader, forward pod/{model.name}-0" if model else "",
        )
    autopilot = _autopilot(client, console) if any(node.serves for node in nodes) else None
    leader = _find_leader(client, nodes)
    if model and autopilot is None and len(nodes) < model.nodes:
        console.note(f"only {len(nodes)} of {model.nodes} servers asked: with a token, the leader reports the others")
    if as_json:
        data = {"nodes": [asdict(node) for node in nodes], "autopilot": asdict(autopilot) if autopilot else None}
        console.out(dumps(envelope({**data, "leader": leader or None})), end="")
    else:
        console.out_lines(_text(nodes, leader, autopilot))
    fine = all(node.serves for node in nodes) and len({node.cluster_id for node in nodes}) == 1
    return ExitCode.OK if fine and leader and (autopilot is None or autopilot.healthy) else ExitCode.FAILED


def _find_leader(client: VaultClient, nodes: list[Health]) -> str:
    """Return the leader's address, empty without one. A standby is believed about a server that was not asked."""
    from sightline_vault.client.health import read_leader

    if active := [node.address for node in nodes if node.state == "active"]:
        return active[0]
    named = (str(read_leader(client, node.address).get("leader_address") or "") for node in nodes if node.serves)
    return next((address for address in named if address and address not in client.connection.addresses), "")


def _autopilot(client: VaultClient, console: Console) -> State | None:
    from sightline_vault.client.autopilot import state

    if client.token is None:
        console.note("no token: autopilot's state is not shown")
        return None
    try:
        return state(client)
    except SightlineError as error:
        console.warn(f"autopilot's state is not available: {error.why}")
        return None


def _text(nodes: list[Health], leader: str, autopilot: State | None) -> str:
    lines = ["  ".join(filter(None, (node.address, node.state, node.version, node.why))) for node in nodes]
    if autopilot is not None:
        health = "healthy" if autopilot.healthy else "not healthy"
        voters = f"{len(autopilot.voters)} voters, failure tolerance {autopilot.failure_tolerance}"
        lines.append(f"raft: {health}, led by {autopilot.leader or 'nobody'}, {voters}")
        lines += [
            f"  {peer.id}: {peer.status}, {'healthy' if peer.healthy else 'not healthy'}  {peer.version}".rstrip()
            for peer in autopilot.servers
            if not peer.healthy or len(nodes) < len(autopilot.servers)
        ]
    elif all(node.state != "active" for node in nodes):
        lines.append(f"leader: {leader or 'none known'}")
    return "\n".join(lines)
