"""Finds the files of the sample shop: its SLOs and journeys.

They are in `slo/specs` and `synthetics/journeys` of a checkout, and in `shop_files` of an installed package.
"""

from pathlib import Path

_PACKED = Path(__file__).with_name("shop_files")
_CHECKOUT = Path(__file__).resolve().parents[4]


def shop_path(relative: str) -> Path:
    """Return the path of a file or directory, which is at `relative` in a checkout."""
    return (_PACKED if _PACKED.is_dir() else _CHECKOUT) / relative
