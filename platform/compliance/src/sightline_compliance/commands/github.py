"""Save the responses of GitHub that the checks need.

Somebody with an administrator's token in GITHUB_TOKEN runs it. With the file as `development.github.responses`, `run`
needs neither a token nor the network. The file has names of accounts, but no secrets or texts.
"""

import os
from dataclasses import replace
from pathlib import Path

import click

from sightline_compliance.commands import _options
from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.quantities import count_of


@click.command("github", help=__doc__)
@click.option("--out", required=True, type=click.Path(dir_okay=False, path_type=Path), help="The file to write.")
@_options.config_option
@_options.json_option
def command(out: Path, file: Path, *, as_json: bool) -> int:
    """Run the checks that read GitHub, and write its responses."""
    from contextlib import closing

    from sightline_compliance.checking import NotConfiguredError
    from sightline_compliance.checks.development import access, alerts, branches
    from sightline_compliance.collectors.development.github import RefusedError, Repository, connect
    from sightline_compliance.discovery import list_checks
    from sightline_compliance.project.model import Project, require
    from sightline_core.outputs.log import visible
    from sightline_signing.files import write_file

    console = Console.detect()
    configuration = _options.require_configuration(file, console, as_json=as_json)
    development = replace(configuration.spec.development, source="")  # saving needs no checkout
    live = replace(require(development.github, "development.github"), responses="")
    project = Project(configuration.root, _options.read_clock(), os.environ, replace(development, github=live))
    responses, refused = project.once(connect), {}
    with closing(responses):
        Repository(project).get()
        for check in (check for module in (access, alerts, branches) for check in list_checks(module)):
            try:
                check.run(project)
            except NotConfiguredError:
                continue
            except RefusedError as error:
                refused[check.id] = f"{error.message} to {error.where}"
    write_file(out, responses.dump().encode())
    if as_json:
        console.out(dumps(envelope({"file": str(out), "responses": len(responses.known), "refused": refused})), end="")
    else:
        for name, why in refused.items():
            console.warn(visible(f"{name} will not be able to run: {why}"))
        console.out(f"wrote {count_of(len(responses.known), 'response')} to {out}")
    return ExitCode.OK
