"""The options of commands that write to GitHub, and how they run."""

import os
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.files import read_text
from sightline_core.json_output import dumps, envelope

if TYPE_CHECKING:
    from sightline_datadog.forge.sticky_comments import Forge, PostResult

_REPOSITORY = click.option("--repository", metavar="OWNER/NAME", help="Repository. Default: GITHUB_REPOSITORY.")
_AUTHOR = click.option(
    "--author",
    default="github-actions[bot]",
    show_default=True,
    help="Login of the token's owner; only their comments and issues are updated.",
)


def forge_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--repository` and `--author`."""
    return _REPOSITORY(_AUTHOR(command))


def send_report(
    report: Path, repository: str | None, send: Callable[[Forge, str], PostResult], *, as_json: bool
) -> int:
    """Read a report, call `send` with it, and print the result."""
    from sightline_datadog.forge.github import GitHub, resolve

    console = Console.detect()
    text = read_text(report)
    done = send(GitHub(resolve(os.environ, repository)), text)
    if as_json:
        console.out(dumps(envelope({"done": done.what, "url": done.url})), end="")
    else:
        console.note(f"{done.what} {done.url}".rstrip())
    return ExitCode.OK
