"""Kubernetes' quantities, such as `250m` and `1.5Gi`."""

import re

_FACTORS = {
    "": 1,
    "m": 1e-3,
    "k": 1e3,
    "M": 1e6,
    "G": 1e9,
    "T": 1e12,
    "Ki": 2**10,
    "Mi": 2**20,
    "Gi": 2**30,
    "Ti": 2**40,
}
_QUANTITY = re.compile(r"((?:[0-9]{1,18}(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][-+]?[0-9]{1,2})?)([A-Za-z]*)")


def parse_quantity(value: object) -> float | None:
    """Return a text or a number in cores or bytes; None if it is negative, or no quantity with a unit up to `Ti`."""
    match = _QUANTITY.fullmatch(str(value))
    return float(match[1]) * _FACTORS[match[2]] if match and match[2] in _FACTORS else None
