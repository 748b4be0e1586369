"""`kind: AlertWindows`: Sloth's tables of alert windows. Among specs they are only checked; `--windows` uses them."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Annotated, Any

from sightline_core.diagnostics import Diagnostic, Related
from sightline_core.durations import format_duration
from sightline_core.spec import Parsed, ParseError, read_spec, spec_class
from sightline_core.yaml_document import Located, load_all
from sightline_slo.files.kubernetes import MetadataSpec, objects_of
from sightline_slo.files.specs import read as read_files
from sightline_slo.model import Severity, Spec
from sightline_slo.sloth.go import formats
from sightline_slo.specs import Context, codes
from sightline_slo.specs.native.spec import CODES
from sightline_slo.windows import Catalogue, Table, default, window

VERSION = "sloth.slok.dev/v1/AlertWindows"


def _parse_seconds(text: str) -> int:
    try:
        seconds = formats.parse_duration(text) // 1000
    except formats.DurationError:
        seconds = 0
    if not seconds:
        raise ParseError(f"`{text}` is not a duration")
    return seconds


Duration = Annotated[int, Parsed(_parse_seconds, codes.BAD_DURATION, "use a duration such as 5m, 6h or 30d")]


@spec_class
class PairSpec:
    """A long and a short window, and the budget that is used within the long one when the alert fires."""

    error_budget_percent: float
    short_window: Duration
    long_window: Duration


@spec_class
class SeveritySpec:
    """The alerts of one severity."""

    quick: PairSpec
    slow: PairSpec


@spec_class
class TableSpec:
    """The alert windows for one SLO period."""

    slo_period: Duration
    page: SeveritySpec
    ticket: SeveritySpec


@spec_class
class ObjectSpec:
    """A Kubernetes-style object with a table."""

    spec: TableSpec
    api_version: Any = None
    kind: Any = None
    metadata: MetadataSpec | None = None


def read(document: Located, _context: Context, findings: list[Diagnostic]) -> Spec:
    """Report the mistakes of a table; it contains no SLOs."""
    read_table(document, findings)
    return Spec(VERSION, (), {}, document.span.file)


def read_table(document: Located, findings: list[Diagnostic]) -> Table | None:
    """Return the table in a document, or None if it has errors."""
    read = read_spec(ObjectSpec, document, findings, CODES, camel=True, nulls=True)
    if read is None:
        return None
    spec = read.value.spec
    windows = tuple(
        window(name, severity, spec.slo_period, (pair.long_window, pair.short_window), budget=pair.error_budget_percent)
        for name, severity, pair in (
            ("fast", Severity.PAGE, spec.page.quick),
            ("medium", Severity.PAGE, spec.page.slow),
            ("slow", Severity.TICKET, spec.ticket.quick),
            ("slowest", Severity.TICKET, spec.ticket.slow),
        )
    )
    return Table("file", spec.slo_period, document.span.file, windows)


def read_tables(paths: Iterable[str]) -> tuple[Catalogue, list[Diagnostic], Mapping[str, str]]:
    """Read tables from files and directories.

    Returns:
        The default catalogue with these tables added, the findings, and the text of each file.

    Raises:
        SightlineError: a path cannot be read.
    """
    tables: Catalogue = {}
    places: dict[int, Located] = {}
    findings: list[Diagnostic] = []
    sources = read_files(paths)
    for file, text in sources.items():
        documents, problems = load_all(text, file)
        findings += problems
        for document in [part for whole in documents for part in objects_of(whole)]:
            if not _is_table(document):
                findings.append(_form_error(document, "not a table of alert windows", f"use an object of `{VERSION}`"))
                continue
            table = read_table(document, findings)
            if table is None:
                continue
            if table.period_s in tables:
                related = (Related(places[table.period_s].span.narrowed(0, 1), "first here"),)
                message = f"duplicate alert windows for a period of {format_duration(table.period_s)}"
                findings.append(replace(_form_error(document, message, "remove one of the tables"), related=related))
                continue
            tables[table.period_s], places[table.period_s] = table, document
    return {**default(), **tables}, findings, sources


def _is_table(document: Located) -> bool:
    value = document.value
    return isinstance(value, dict) and f"{value.get('apiVersion')}/{value.get('kind')}" == VERSION


def _form_error(document: Located, message: str, fix: str) -> Diagnostic:
    place = document.span.narrowed(0, 1)
    return Diagnostic.error(codes.BAD_FORM, message, place, fix)
