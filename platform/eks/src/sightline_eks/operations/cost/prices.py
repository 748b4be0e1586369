"""The table of prices: `data/prices.yaml`, and the entries that a user's file replaces."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Annotated

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.spec import Codes, Range, read_spec_text, spec_class
from sightline_eks.model.field_types import Date
from sightline_eks.model.versions import DATA, INVALID

VERSION = "sightline/eks-prices/v1"
PRICES = "prices.yaml"
"""The user's table, beside the specs."""
_SIZES = {"nano": 1 / 16, "micro": 1 / 8, "small": 1 / 4, "medium": 1 / 2, "large": 1}


@spec_class
class Table:
    """Prices in USD by region and name."""

    date: Date
    regions: Mapping[str, Mapping[str, Annotated[float, Range(least=0)]]]
    sources: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Prices:
    """Tables of prices; the first that has a price wins."""

    tables: tuple[Table, ...]

    def covers(self, region: str) -> bool:
        """Whether a table has the region."""
        return any(region in table.regions for table in self.tables)

    def find(self, region: str, name: str) -> float | None:
        """Return a price. An instance type without its own has that of its family's `large`, in proportion."""
        family, _, size = name.partition(".")
        multiple = re.fullmatch("([0-9]{0,3})xlarge", size)
        factor = 2 * int(multiple[1] or 1) if multiple else _SIZES.get(size)
        for prices in (table.regions.get(region, {}) for table in self.tables):
            if name in prices:
                return prices[name]
            if factor and f"{family}.large" in prices:
                return prices[f"{family}.large"] * factor
        return None


def read_prices(own: Path | None) -> Prices:
    """Return the prices of this release, with those of a user's file.

    Raises:
        SightlineError: The file cannot be read, or is no table of prices.
    """
    return Prices((_read_table(own), _read_builtin()) if own else (_read_builtin(),))


@cache
def _read_builtin() -> Table:
    return _read_table(DATA / PRICES)


def _read_table(file: Path) -> Table:
    table, findings = read_spec_text(Table, read_text(file), str(file), Codes(INVALID), version=VERSION)
    if table is None:
        first = next(finding for finding in findings if finding.is_error)
        fix = first.help or f'write {{version: {VERSION}, date: "2026-12-01", regions: {{REGION: {{NAME: USD}}}}}}'
        raise SightlineError("invalid table of prices", where=str(first.span or file), why=first.message, help=fix)
    return table.value
