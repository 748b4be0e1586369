"""Reads `kind: PrometheusServiceLevel`, Sloth's Kubernetes resource."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.spec import read_spec, spec_class
from sightline_slo.files.kubernetes import MetadataSpec
from sightline_slo.model import KubernetesMeta, Spec
from sightline_slo.specs.native.spec import CODES
from sightline_slo.specs.sloth.common import HeadSpec, read_slos

if TYPE_CHECKING:
    from sightline_core.diagnostics import Diagnostic
    from sightline_core.yaml_document import Located
    from sightline_slo.specs import Context

VERSION = "sloth.slok.dev/v1/PrometheusServiceLevel"


@spec_class
class ObjectSpec:
    """The Kubernetes object."""

    spec: HeadSpec
    api_version: str = ""
    kind: str = ""
    metadata: MetadataSpec | None = None


def read(document: Located, context: Context, findings: list[Diagnostic]) -> Spec | None:
    """Return the SLOs of an object; see `Reader.read`."""
    spec = read_spec(ObjectSpec, document, findings, CODES, camel=True, nulls=True)
    if spec is None:
        return None
    head, own = spec.value.spec, spec.value.metadata
    meta = None if own is None else KubernetesMeta(own.name, own.namespace, own.labels, own.annotations)
    return Spec(VERSION, tuple(read_slos(spec, head, context)), head.labels, document.span.file, meta)
