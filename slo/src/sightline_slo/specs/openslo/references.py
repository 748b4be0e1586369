"""Resolves references between OpenSLO documents, which may be in different files."""

from dataclasses import dataclass, replace
from typing import Any

from sightline_core.spec import Spec, read_spec
from sightline_core.suggestions import suggestion
from sightline_slo.specs import Context, codes
from sightline_slo.specs.native.spec import CODES
from sightline_slo.specs.openslo.spec import API, KINDS


@dataclass(frozen=True, slots=True)
class Objects:
    """All documents of this run."""

    context: Context

    def find(self, spec: Spec[Any], part: object, field: str, name: str, kind: str) -> Spec[Any] | None:
        """Return the object that a field refers to; report it and return None if it does not exist."""
        document = self.context.objects.get(f"{API}/{kind}", {}).get(name)
        if document is None:
            fix = suggestion(name, self.context.names.get(f"{API}/{kind}", ()), f"add the file with this {kind}")
            spec.report(codes.UNKNOWN_OBJECT, f"unknown {kind} `{name}`", spec.span(part, field), help=fix)
            return None
        # Errors in the object are reported when it is read as a document.
        read = read_spec(KINDS[kind], document, [], CODES, camel=True, nulls=True)
        return None if read is None else replace(read, findings=spec.findings)
