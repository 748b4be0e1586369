"""Reads specs of every supported format, which `version:` or `apiVersion:` and `kind:` name."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from importlib import import_module
from typing import TYPE_CHECKING, Protocol, cast

from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_core.suggest import KnownNames, did_you_mean
from sightline_slo.specs import codes

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_core.located import Located
    from sightline_slo.model import Spec
    from sightline_slo.windows import Catalogue


@dataclass(frozen=True)
class Context:
    """The options for reading a document, and the other documents that it may refer to.

    Args:
        variables: the values of `${name}`; they override a file's `vars`.
        catalogue: the default alert windows for each period in seconds.
        default_period_s: the period of SLOs that set none.
        documents: all Kubernetes-style objects of this run.
        plugins: the directories of SLI plugins.
    """

    variables: Mapping[str, str]
    catalogue: Catalogue
    default_period_s: int
    documents: tuple[Located, ...] = ()
    plugins: tuple[str, ...] = ()

    @cached_property
    def objects(self) -> Mapping[str, Mapping[str, Located]]:
        """The documents by `<apiVersion>/<kind>` and name; of duplicates, the first."""
        objects: dict[str, dict[str, Located]] = {}
        for document in self.documents:
            value, meta = document.value, document.value.get("metadata")
            named = objects.setdefault(f"{value['apiVersion']}/{value.get('kind')}", {})
            named.setdefault(str(meta.get("name")) if isinstance(meta, dict) else "", document)
        return objects

    @cached_property
    def names(self) -> Mapping[str, KnownNames]:
        """The names of `objects`, for suggestions."""
        return {kind: KnownNames(named) for kind, named in self.objects.items()}


class Reader(Protocol):
    """A module that reads one format of specs."""

    def read(self, document: Located, context: Context, findings: list[Diagnostic]) -> Spec | None:
        """Return the valid SLOs of a document, or None if it has none, and add its mistakes to `findings`."""


_OPENSLO = ("SLO", "SLI", "DataSource", "AlertPolicy", "AlertCondition", "AlertNotificationTarget", "Service")
FORMATS = {
    "sloth.slok.dev/v1/AlertWindows": "alert_windows",
    "datadog/v1": "datadog_v1",
    "sightline/v1": "native.reader",
    **{f"openslo/v1/{kind}": "openslo.v1" for kind in _OPENSLO},
    "openslo/v1alpha/SLO": "openslo.v1alpha",
    "sloth.slok.dev/v1/PrometheusServiceLevel": "sloth.crd",
    "prometheus/v1": "sloth.v1",
}
"""The module that reads each format, by the value of `version:`, or by `<apiVersion>/<kind>`."""


def read(document: Located, context: Context, findings: list[Diagnostic]) -> Spec | None:
    """Return the spec in a document of any supported format; see `Reader.read`."""
    value, key = _find_version(document.value)
    if value in FORMATS:
        reader = cast("Reader", import_module(f"{__name__}.{FORMATS[value]}"))
        return reader.read(document, context, findings)
    near = did_you_mean(value, list(FORMATS)) if value else None
    fix = f"did you mean `{near}`?" if near else "begin with `version: sightline/v1`"
    if value.startswith("pyrra.dev/"):
        fix = "convert it with `sightline slo import pyrra`"
    findings.append(
        Diagnostic(
            codes.UNKNOWN_VERSION,
            Severity.ERROR,
            f"unsupported version `{value}`" if value else "missing field `version`",
            document.span_of((key,)) if value else document.span.narrowed(0, 1),
            help=fix,
            url=page(codes.UNKNOWN_VERSION),
        )
    )
    return None


def _find_version(value: object) -> tuple[str, str]:
    """Return the name of a document's format, and the field that contains it."""
    if not isinstance(value, dict):
        return "", ""
    if value.get("version"):
        return str(value["version"]), "version"
    if value.get("apiVersion"):
        return f"{value['apiVersion']}/{value.get('kind', '')}", "apiVersion"
    return "", ""
