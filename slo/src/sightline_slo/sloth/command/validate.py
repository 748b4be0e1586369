"""`validate`: reports the errors of all specs."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING

from sightline_core.outputs import log
from sightline_slo.sloth.command.settings import Settings, filters
from sightline_slo.sloth.model import SlothError
from sightline_slo.sloth.specs import paths
from sightline_slo.sloth.specs.sources import Source, read_content

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from sightline_slo.sloth.command.flags import Values
    from sightline_slo.sloth.no_traffic import SpecsToCheck


def validate(values: Values, environment: Mapping[str, str], to_check: SpecsToCheck) -> None:
    """Check all specs below a path, and print their errors.

    Raises:
        SlothError: a spec has an error.
    """
    exclude, include = filters(values)
    found = paths.find_specs(values.texts["input"], exclude, include)
    settings = Settings.of(values, environment)
    first: dict[str, str] | None = None if values.flags.get("ignore-slo-duplicates") else {}
    failed = False
    for path in found:
        for message in _find_errors(Source(path, read_content(path), to_check), settings, first):
            failed = True
            if not values.flags.get("no-log"):
                sys.stderr.write(log.line(f"error: {path}: {message}") + "\n")
    if failed:
        raise SlothError("validation failed")


def _find_errors(source: Source, settings: Settings, first: dict[str, str] | None) -> Iterator[str]:
    """Yield the errors of a file. `first` has the file of each SLO so far; None if duplicates are allowed."""
    for document in source.documents():
        try:
            spec = source.load(document, settings)
            settings.generator.check(spec)
        except SlothError as error:
            yield f"invalid SLO: {error}"
            continue
        for slo in spec.slos if first is not None else ():
            if first is not None and slo.id in first:
                yield f"SLO duplicated: {slo.id} already exists in a file: {first[slo.id]}"
            elif first is not None:
                first[slo.id] = source.path
