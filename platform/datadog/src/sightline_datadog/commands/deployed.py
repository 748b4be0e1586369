"""Report a finished deployment to Datadog, for DORA metrics.

In GitHub Actions the commit, the repository and the author are detected. Only DD_API_KEY is required. Exit code 1
if Datadog refuses it, 2 if the options are invalid or Datadog does not answer.
"""

import datetime as dt
import os
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs.urls import remove_login
from sightline_datadog.options import json_option


class Time(click.ParamType[dt.datetime]):
    """A time with its zone."""

    name = "TIME"

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> dt.datetime:
        """Parse the value of an option."""
        from sightline_datadog.deployments import parse_time

        try:
            return parse_time(str(value))
        except (ValueError, OverflowError) as error:
            return self.fail(f"`{value}`: {error}; write 2026-05-04T03:02:01Z, or Unix seconds", param, ctx)


env_option = click.option("--env", default="", help="Environment, such as production. Default: the project's only one.")


def choose_reported_env(option: str, console: Console) -> str:
    """Print and return the tag `env` of a report; empty if neither the option nor the project decides.

    DD_ENV is not read, because in a pipeline it names the pipeline's own environment.
    """
    from sightline_core.project.discovery import find_valid_project
    from sightline_datadog.sent_env import announce_env, choose_env, list_environment_tags

    tags = list_environment_tags(find_valid_project(console.warn))
    chosen = choose_env(tags, option=option)
    if tags:
        announce_env(chosen, tags, console, reader="environment", fix="--env")
    return chosen.value


@click.command("deployed", help=__doc__)
@click.option("--service", required=True, help="Name of the service.")
@env_option
@click.option("--version", default="", help="Deployed version, as in traces and metrics.")
@click.option("--team", default="", help="Team. Default: the service catalog's.")
@click.option(
    "--started-at", "started", type=Time(), help="Start, as Unix seconds or ISO 8601. Default: same as --finished-at."
)
@click.option("--finished-at", "finished", type=Time(), help="End. Default: now.")
@click.option("--commit", default="", metavar="SHA", help="Full SHA of the commit.")
@click.option("--repository-url", "repository", default="", metavar="URL", help="URL of the repository.")
@click.option("--author", default="", help="Who deployed it. It is sent as the tag `author`.")
@click.option("--id", "identity", default="", help="Your own ID, 16 to 128 characters.")
@click.option("--tag", "tags", multiple=True, metavar="KEY:VALUE", help="Tag. Repeatable.")
@json_option
def command(
    *,
    env: str,
    started: dt.datetime | None,
    finished: dt.datetime | None,
    commit: str,
    repository: str,
    author: str,
    identity: str,
    tags: tuple[str, ...],
    as_json: bool,
    **names: str,
) -> int:
    """Report the deployment."""
    from sightline_datadog import deployments
    from sightline_datadog.clock import utc_now
    from sightline_datadog.session import open_session

    console = Console.detect()
    if not commit and not repository:
        commit, repository = deployments.detect_source(os.environ)
    if not author and not any(tag.startswith("author:") for tag in tags):
        author = deployments.detect_author(os.environ)
    end = finished or utc_now()
    deployment = deployments.Deployment(
        started=started or end,
        finished=end,
        env=choose_reported_env(env, console),
        commit=commit,
        repository=remove_login(repository),
        id=identity,
        tags=(*tags, f"author:{author}") if author else tags,
        **names,
    )
    if problems := deployment.find_problems():
        raise click.UsageError("; ".join(problems))
    session = open_session(console, project="", cache=False, both_keys=False)
    sent_id, refusal = deployments.report_deployment(session.transport, deployment)
    if refusal:
        console.error(f"refused: {refusal}")
    elif not as_json:
        console.note(f"reported the deployment of {deployment.service} ({sent_id})")
    if as_json:
        data = {**deployment.body()["data"]["attributes"], "id": sent_id}
        console.out(dumps(envelope({"deployment": data, "refused": refusal or None})), end="")
    return ExitCode.FAILED if refusal else ExitCode.OK
