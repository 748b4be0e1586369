"""Specs: frozen dataclasses that are read from YAML or JSON, with findings for all mistakes.

    @spec_class
    class Service:
        name: Annotated[str, Pattern("[a-z-]+", help="use lower-case letters and -")]
        replicas: Annotated[int, Range(least=1), Doc("How many servers.")] = 3

    service = read_spec(Service, document, findings, CODES)

`json_schema` returns the JSON Schema of a class, for completion in editors.
"""

from sightline_core.spec.duration_fields import as_duration
from sightline_core.spec.markers import Codes, Doc, Each, Named, Parsed, ParseError, Pattern, Range, Scalar, spec_class
from sightline_core.spec.reader import Spec, field_names, json_schema, read_spec, read_spec_text

__all__ = [
    "Codes",
    "Doc",
    "Each",
    "Named",
    "ParseError",
    "Parsed",
    "Pattern",
    "Range",
    "Scalar",
    "Spec",
    "as_duration",
    "field_names",
    "json_schema",
    "read_spec",
    "read_spec_text",
    "spec_class",
]
