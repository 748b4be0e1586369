"""Generate Prometheus rules exactly as Sloth does. Same as `sloth generate`."""

import click


@click.command("generate", help=__doc__, context_settings={"ignore_unknown_options": True, "help_option_names": []})
@click.argument("arguments", nargs=-1, type=click.UNPROCESSED)
@click.pass_context
def command(context: click.Context, arguments: tuple[str, ...]) -> int:
    """Run `sloth generate`."""
    from sightline_slo.commands.sloth import command as sloth

    code: int = context.invoke(sloth, arguments=("generate", *arguments))
    return code
