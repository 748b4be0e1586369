"""Run Sloth's commands: generate, validate, version."""

from collections.abc import Mapping
from typing import TYPE_CHECKING

import click

from sightline_core.garbage_collector import pause_collection

if TYPE_CHECKING:
    from sightline_core.diagnostics import Diagnostic
    from sightline_core.yaml_document import Located
    from sightline_slo.sloth.command.flags import Values


@click.command("sloth", help=__doc__, context_settings={"ignore_unknown_options": True, "help_option_names": []})
@click.argument("arguments", nargs=-1, type=click.UNPROCESSED)
def command(arguments: tuple[str, ...]) -> int:
    """Pass the arguments on unparsed: Sloth parses them by the rules of kingpin, which differ from click's."""
    from sightline_slo.sloth.command.run import main

    if arguments[:1] == ("check",):
        arguments = ("validate", *arguments[1:])
    with pause_collection():  # it takes an eighth of the time and frees nothing: there are no reference cycles
        return main(arguments, report=report)


def report(values: Values, texts: Mapping[str, str]) -> None:
    """Print warnings about specs to standard error; standard output and exit code remain the same as Sloth's."""
    # These modules take long to load, and most runs do not need them.
    import sys

    from sightline_core.console import Console
    from sightline_slo.sloth.go import formats

    period_ms = formats.parse_duration(values.texts.get("default-slo-period", "30d"))
    detected = Console.detect()
    colour = detected.color_err and not values.flags.get("no-color")
    console = Console(sys.stdout, sys.stderr, color_err=colour, width=detected.width)
    console.findings(findings(texts, period_ms // 1000), texts)


def findings(texts: Mapping[str, str], period_s: int) -> tuple[Diagnostic, ...]:
    """Return the findings of Sightline's own reader and checks, with errors as warnings."""
    from dataclasses import replace

    from sightline_core.diagnostics import Severity, ordered
    from sightline_core.yaml_document import load_all
    from sightline_slo import checks
    from sightline_slo.files.kubernetes import objects_of
    from sightline_slo.sloth.specs.loader import is_recognized, split
    from sightline_slo.specs import Context, read
    from sightline_slo.windows import default

    diagnostics: list[Diagnostic] = []
    context = Context({}, default(), period_s)
    slos = []
    for file, text in texts.items():
        documents, problems = load_all(text, file)
        diagnostics += problems
        specs = [read(part, context, diagnostics) for document in documents for part in objects_of(document)]
        if documents and any(specs) and not any(map(is_recognized, split(text))):
            diagnostics.append(_unrecognized(text, documents[0]))
        slos += [slo for spec in specs if spec is not None for slo in spec.slos]
    diagnostics += checks.run(slos)
    return tuple(
        replace(finding, severity=Severity.WARNING) if finding.is_error else finding for finding in ordered(diagnostics)
    )


def _unrecognized(text: str, document: Located) -> Diagnostic:
    """Explain why Sloth does not recognise a document that Sightline reads."""
    from sightline_core.diagnostics import Diagnostic
    from sightline_slo.files.kubernetes import is_list
    from sightline_slo.specs import codes

    if is_list(document):
        why, fix = "a list of objects", "write each object as a document of its own"
    elif text.lstrip("\ufeff \n\r\t")[:1] == "{":
        why, fix = "JSON", "write it as YAML"
    elif text.startswith("\ufeff"):
        why, fix = "a file with a byte order mark", "save it as UTF-8 without BOM"
    elif "\r" in text:
        why, fix = "Windows line endings here", "save it with LF line endings"
    else:
        why, fix = (
            "this form of `version:`, `apiVersion:` or `kind:`",
            "write only the value on the line, after a space",
        )
    return Diagnostic.warning(
        codes.UNKNOWN_VERSION,
        f"Sloth does not read {why}",
        document.span.narrowed(0, 1),
        f"{fix}, or use `sightline slo compile`",
    )
