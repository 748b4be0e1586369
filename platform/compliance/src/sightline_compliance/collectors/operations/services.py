"""Reads the inventory of services, and the specs of their SLOs."""

from datetime import date
from functools import lru_cache
from pathlib import PurePath
from typing import TYPE_CHECKING

from sightline_compliance.checking import NotConfiguredError
from sightline_compliance.collectors.operations.files import Texts, read_files
from sightline_compliance.collectors.operations.findings import describe
from sightline_compliance.project.model import Project, require
from sightline_core.errors import SightlineError
from sightline_core.files import YAML

if TYPE_CHECKING:
    from sightline_slo.model import Slo


def list_critical(project: Project) -> list[str]:
    """Return the names of the critical services, or raise `NotConfiguredError` if there is none."""
    names = [name for name, service in project.operations.services.items() if service.critical]
    if not names:
        raise NotConfiguredError("`operations.services` has no critical service")
    return names


def read_slo_specs(project: Project) -> Texts:
    """Return the specs of the SLOs.

    Raises:
        SightlineError: They are not named, or cannot be read.
    """
    texts = read_files(project, require(project.operations.slos, "operations.slos"), YAML)
    return tuple(text for text in texts if PurePath(text[0]).stem.lower() != "kustomization")


@lru_cache(maxsize=4)
def compile_slos(texts: Texts, today: date) -> tuple[Slo, ...]:
    """Return the SLOs of specs.

    Raises:
        SightlineError: A spec has errors, or there is no SLO.
    """
    from sightline_slo.compiler import Options, compile_specs

    compiled = compile_specs(dict(texts), Options(today=today))
    if compiled.broken:
        why = describe(next(finding for finding in compiled.findings if finding.is_error))
        raise SightlineError("the specs of the SLOs have errors", why=why, help="run `sightline slo validate`")
    if not compiled.slos:
        raise SightlineError("no SLO found", where="operations.slos")
    return compiled.slos
