"""Makes a set: `python -m tests.secops.vault_set SCENARIOS FOLDER`."""

import tempfile
from pathlib import Path

import click

from tests.secops.vault_set.making import make_set
from tests.secops.vault_set.scenario import list_modules
from tests.support.servers import program


@click.command()
@click.argument("scenarios", type=click.Choice(list_modules()))
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
@click.option("--seed", default=1, show_default=True, help="Decides who does what, and when.")
def main(scenarios: str, folder: Path, seed: int) -> None:
    """Play scenarios on a new Vault, and write its audit log and the truth to FOLDER."""
    if reason := program.missing("vault"):
        raise click.ClickException(reason)
    with tempfile.TemporaryDirectory() as scratch:
        make_set(scenarios, folder, Path(scratch), seed=seed)


if __name__ == "__main__":
    main()
