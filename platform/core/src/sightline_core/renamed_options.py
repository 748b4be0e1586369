"""Renamed options: the old names still work, but are not in the help."""

from collections.abc import Sequence
from typing import Any

import click


class RenamedOption(click.Option):
    """An option with old names: `@click.option("--min-score", cls=RenamedOption, formerly=["--least"])`."""

    def __init__(self, *args: Any, formerly: Sequence[str], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._formerly = formerly

    def add_to_parser(self, parser: Any, ctx: click.Context) -> None:
        """Add all names to the parser."""
        names = self.opts
        self.opts = [*names, *self._formerly]
        try:
            super().add_to_parser(parser, ctx)
        finally:
            self.opts = names
