"""Options that several commands share."""

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import click

from sightline_core.earlier_reports import PLAN_FILE
from sightline_core.formats.option import AUTOMATIC
from sightline_datadog.ownership import PROJECT

type Command = Callable[..., Any]

ALL = 10**9
"""The value of `--allow-deletes all`."""


class Deletions(click.ParamType[int]):
    """A number, or `all`."""

    name = "N|all"

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> int:
        """Return the number of deletions."""
        if value == "all":
            return ALL
        if not str(value).isdigit():
            self.fail(f"`{value}` is neither a number nor `all`", param, ctx)
        return int(value)


def _project(_context: click.Context, _option: click.Parameter, value: str) -> str:
    """Refuse a name that cannot be read back from an ownership mark: a push would not recognise its own objects."""
    if not re.fullmatch(PROJECT, value):
        raise click.BadParameter(f"`{value}` may only have letters, digits and _ . -")
    return value


def _all(command: Command, options: tuple[Callable[[Command], Command], ...]) -> Command:
    for option in options:
        command = option(command)
    return command


def project_option(command: Command) -> Command:
    """Add `--project`."""
    return click.option(
        "--project",
        required=True,
        envvar="SIGHTLINE_PROJECT",
        callback=_project,
        help="Name of the project (the ownership tag of managed objects). Only its objects are changed or deleted.",
    )(command)


def json_option(command: Command) -> Command:
    """Add `--json`."""
    return click.option("--json", "as_json", is_flag=True, help="Print JSON.")(command)


def yes_option(command: Command) -> Command:
    """Add `--yes`."""
    return click.option(
        "--yes", is_flag=True, help="Skip confirmation. Required for a remote target without a terminal."
    )(command)


def cache_option(command: Command) -> Command:
    """Add `--no-cache`."""
    return click.option("--no-cache", is_flag=True, help="Read unchanged dashboards again.")(command)


FORMS = ("github", "json", "junit", "markdown", "text")
"""The values of `--format` of `plan` and `drift`."""


def command_path() -> str:
    """Return the name of the running command, such as `sightline slo plan`."""
    context = click.get_current_context(silent=True)
    return context.command_path if context else "sightline datadog plan"


def report_option(command: Command) -> Command:
    """Add `--format`."""
    return click.option(
        "--format",
        "form",
        type=click.Choice([AUTOMATIC, *FORMS]),
        default=AUTOMATIC,
        help="Output format. Default: github in GitHub Actions, else text.",
    )(command)


_TARGET_OPTION = click.option(
    "--target",
    "targets",
    multiple=True,
    metavar="KIND.KEY",
    help="Limit to these objects, such as monitor.pay-*, and those they reference. Repeatable.",
)
_SAFETY_OPTIONS = (
    click.option("--allow-recreate", is_flag=True, help="Recreate missing objects that others reference."),
    click.option(
        "--allow-deletes", type=Deletions(), help="Maximum number of deletions. Default: 5 or 20%, whichever is more."
    ),
    click.option("--no-delete", is_flag=True, help="Leave objects of the project that are not in the files."),
    click.option("--allow-empty", is_flag=True, help="Delete all objects of the project if there are no files."),
    click.option(
        "--adopt", is_flag=True, help="Take over unmanaged objects: by the `id` in a document, else of the same name."
    ),
)
_PLAN_OPTIONS = (
    click.option("--out", type=PLAN_FILE, help="Save the plan to this file, for `apply`."),
    click.option(
        "--snapshot",
        type=click.Path(exists=True, dir_okay=False, path_type=Path),
        help="Compare with a file written by `snapshot`, offline.",
    ),
    click.option("--allow-changes", is_flag=True, help="Exit 0 even if there are changes."),
)


def drift_options(command: Command, project: Callable[[Command], Command] = project_option) -> Command:
    """Add the options of `drift`; `project` adds those that choose the project."""
    return _all(command, (report_option, json_option, _TARGET_OPTION, project))


def push_options(command: Command, project: Callable[[Command], Command] = project_option) -> Command:
    """Add the options of `push`."""
    return _all(command, (json_option, yes_option, *_SAFETY_OPTIONS, _TARGET_OPTION, project))


def plan_options(command: Command, project: Callable[[Command], Command] = project_option) -> Command:
    """Add the options of `plan`."""
    return _all(command, (*_PLAN_OPTIONS, report_option, json_option, *_SAFETY_OPTIONS, _TARGET_OPTION, project))
