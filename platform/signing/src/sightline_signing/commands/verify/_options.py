"""The options that the commands of `sightline verify` share."""

import click

offline_option = click.option(
    "--offline",
    is_flag=True,
    help="Do not update the trusted root of public Sigstore: use the cached one, or that of sigstore-python.",
)
