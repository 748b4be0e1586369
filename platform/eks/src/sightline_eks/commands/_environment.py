"""The option of the commands that work on exactly one cluster."""

from __future__ import annotations

import click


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
