"""Open a tunnel to a cluster's private endpoint, and write a kubectl context for it.

It runs until you press Ctrl-C. It needs kubectl, the AWS CLI and its Session Manager plugin.
"""

import os
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_eks.commands._options import context_option, folder_argument, json_option, one_env_option
from sightline_eks.commands._specs import load_specs

_STDERR = 2


@click.command("connect", help=__doc__)
@folder_argument
@one_env_option
@context_option
@click.option(
    "--profile", default="", envvar="AWS_PROFILE", metavar="NAME", help="The AWS profile; default: AWS_PROFILE."
)
@click.option("--port", type=click.IntRange(1024, 65535), help="The local port; default: one for each environment.")
@click.option("--dry-run", is_flag=True, help="Print the commands instead.")
@json_option
def command(
    folder: Path, name: str, *, context: str, profile: str, port: int | None, dry_run: bool, as_json: bool
) -> int:
    """Write the context, and run the session."""
    import subprocess

    from sightline_core.errors import SightlineError
    from sightline_core.outputs import shell
    from sightline_core.programs import require_program
    from sightline_eks.bootstrap.tunnel import plan_tunnel, write_context

    console = Console.detect()
    specs = load_specs(folder, console, as_json=as_json)
    (env,) = specs.fleet.select([name])
    tunnel = plan_tunnel(env, folder, context or env.name, port, profile)
    commands = [*tunnel.configuration, tunnel.session]
    if not dry_run:
        require_program("kubectl")
        session = [require_program("aws"), *tunnel.session[1:]]
        # The AWS CLI looks for its plugin on PATH.
        plugin_folder = str(Path(require_program("session-manager-plugin")).parent)
        folders = os.get_exec_path()
        if plugin_folder not in folders:
            folders.insert(0, plugin_folder)
        environ = {**os.environ, "PATH": os.pathsep.join(folders)}
        write_context(env, tunnel)
        console.note(f"in another terminal: {shell.command('kubectl', '--context', tunnel.context, 'get', 'nodes')}")
        # No timeout, as it runs until Ctrl-C. The plugin's messages are not the result.
        if subprocess.run(session, env=environ, stdout=_STDERR, check=False).returncode:  # noqa: S603 - validated outputs
            fix = f"use a profile of the account {env.spec.account} that may start sessions, and a free --port"
            raise SightlineError("the session failed", where=shell.command(*tunnel.session), help=fix)
    if as_json:
        console.out(specs.format_json({"context": tunnel.context, "port": tunnel.port, "commands": commands}), end="")
    elif dry_run:
        console.out_lines("\n".join(shell.command(*words) for words in commands))
    return ExitCode.OK
