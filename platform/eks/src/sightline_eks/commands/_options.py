"""The arguments and options that the commands share."""

from pathlib import Path

import click

RENDERED = "rendered"
"""The rendered folder, below that of the specs."""


def _find_folder() -> Path:
    return Path("platform/eks") if Path("platform/eks").is_dir() else Path()


folder_argument = click.argument(
    "folder", type=click.Path(exists=True, file_okay=False, path_type=Path), default=_find_folder
)
env_option = click.option("--env", "names", metavar="NAME", multiple=True, help="Only this environment. Repeatable.")
allow_option = click.option(
    "--allow", "allowed", metavar="NAME", multiple=True, help="Override the refusals for this environment. Repeatable."
)
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")


def _take_one(_context: click.Context, _option: click.Parameter, names: tuple[str, ...]) -> str:
    # click would silently take the last of several.
    if len(names) != 1:
        raise click.BadParameter("name exactly one environment")
    return names[0]


one_env_option = click.option(
    "--env", "name", metavar="NAME", multiple=True, required=True, callback=_take_one, help="The environment."
)
context_option = click.option(
    "--context", default="", metavar="NAME", help="Its kubectl context; default: the environment's name."
)
