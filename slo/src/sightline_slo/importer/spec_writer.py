"""Writes `sightline/v1` specs: one file for each service."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from sightline_core.lookup_indexes import group_by
from sightline_core.yaml_writer import dump
from sightline_slo.specs.variables import literals


@dataclass(frozen=True, slots=True)
class Imported:
    """An imported SLO as an entry of `slos:`, and its service.

    `notes` list the parts that could not be imported. If nothing could be, `slo` is empty.
    """

    service: str
    slo: Mapping[str, Any]
    notes: tuple[str, ...] = ()


def documents(imported: Iterable[Imported]) -> dict[str, str]:
    """Return the YAML text of each service's spec, by service in alphabetical order."""
    services = group_by((entry for entry in imported if entry.slo), lambda entry: entry.service)
    return {service: _document(service, slos) for service, slos in sorted(services.items())}


def _document(service: str, imported: list[Imported]) -> str:
    entries = [dict(entry.slo) for entry in imported]
    # `${name}` is a variable in a spec, but a text where it was imported from.
    variables = non_empty(vars=literals(entries))
    return dump({"version": "sightline/v1", "service": service, **variables, "slos": entries})


def slug(text: str) -> str:
    """Convert a text to a valid name: `Checkout (EU)` to `checkout-eu`."""
    return re.sub("[^a-z0-9]+", "-", text.lower()).strip("-") or "unnamed"


def non_empty(**fields: Any) -> dict[str, Any]:
    """Return the fields that are not empty."""
    return {key: value for key, value in fields.items() if value not in ("", None, {}, [], ())}
