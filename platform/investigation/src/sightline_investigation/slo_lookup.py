"""Finds the SLO that a user has named."""

from collections.abc import Iterable, Mapping
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.suggestions import suggestion
from sightline_datadog.documents import Kind
from sightline_datadog.ownership import read_mark


def find_slo(slos: Iterable[Mapping[str, Any]], wanted: str) -> Mapping[str, Any]:
    """Return the SLO with a key, ID or name.

    Raises:
        SightlineError: there is none, or several.
    """
    names: dict[str, dict[str, Mapping[str, Any]]] = {}
    for slo in slos:
        mark = read_mark(Kind.SLO, slo)
        for name in (str(slo["id"]), str(slo.get("name")), *([mark.key] if mark else ())):
            names.setdefault(name, {})[str(slo["id"])] = slo
    if wanted not in names:
        fix = suggestion(wanted, names, "use its key, ID or name")
        raise SightlineError(f"unknown SLO `{wanted}`", where="--slo", help=fix)
    match, *others = names[wanted].values()
    if others:
        fix = f"use --env in a project, or an ID: {', '.join(list(names[wanted])[:5])}"
        raise SightlineError(f"several SLOs are named `{wanted}`", where="--slo", help=fix)
    return match
