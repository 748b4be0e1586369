"""Makes a set: `python -m tests.secops.work_set SCENARIOS FOLDER`."""

import importlib
import tempfile
from pathlib import Path

import click

from tests.secops.work_set.making import RECORDERS, make_half


@click.command()
@click.argument("scenarios", type=click.Choice(["development", "after_freeze", "held_out"]))
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
@click.option("--seed", default=1, show_default=True, help="Decides who does what in the routine, and when.")
@click.option("--only", type=click.Choice(list(RECORDERS)), help="Record one system, and keep the other's log.")
def main(scenarios: str, folder: Path, seed: int, only: str | None) -> None:
    """Play scenarios on a new cluster and a new Vault, and write their audit logs and the truth to FOLDER."""
    plan = importlib.import_module(f"tests.secops.work_set.scenarios.{scenarios}").PLAN
    for system in [only] if only else RECORDERS:
        with tempfile.TemporaryDirectory() as scratch:
            make_half(plan, system, folder, Path(scratch), seed)


if __name__ == "__main__":
    main()
