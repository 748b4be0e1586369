"""The templates in messages of monitors and synthetic tests."""

import re
from collections.abc import Iterator

from sightline_core.diagnostics import Severity
from sightline_core.rules import rule
from sightline_core.yaml_document import Path
from sightline_datadog.checks import RuleProblem
from sightline_datadog.document_fields import DocumentIndex, options
from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate import message_template

_BRACE = re.compile(r"[{}]")


@rule(
    "DDC045",
    "broken template in a message",
    "Datadog refuses a monitor whose message ends inside a `{{` tag. An extra brace, as in `{{value}}}`, or a block "
    "without its end is a warning: Datadog may store the monitor, and then fail to send its notifications.",
    fix="Give each brace its partner, and end each `{{#name}}` with `{{/name}}`.",
)
def check_templates(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check braces and blocks. Source: DataDog/terraform-provider-datadog#1882."""
    if document.kind not in {Kind.MONITOR, Kind.SYNTHETICS}:
        return
    message = str(document.body.get("message") or "")
    start = message.rfind("{{")
    if document.kind is Kind.MONITOR and start > message.rfind("}"):
        yield RuleProblem("the message ends inside a tag", "close it with `}}`", ("message",), (start, start + 2))
    else:
        yield from _check_template(message, ("message",))
    yield from _check_template(str(document.body.get("name") or ""), ("name",))
    yield from _check_template(
        str(options(document).get("escalation_message") or ""), ("options", "escalation_message")
    )


def _check_template(text: str, path: Path) -> Iterator[RuleProblem]:
    if "{{" not in text:
        return
    if extra := _find_extra_brace(text):
        message = f"`{path[-1]}` has an extra `{extra[0]}`, so Datadog may send no notification"
        yield RuleProblem(message, "remove it, or add its partner", path, extra.span(), Severity.WARNING)
        return
    for problem in message_template.parse(text)[1]:
        fix = "begin a block with `{{#name}}`, and end it with `{{/name}}`"
        yield RuleProblem(problem.message, fix, path, problem.at, Severity.WARNING)


def _find_extra_brace(text: str) -> re.Match[str] | None:
    opened = []
    for brace in _BRACE.finditer(text):
        if brace[0] == "{":
            opened.append(brace)
        elif opened:
            opened.pop()
        else:
            return brace
    return opened[0] if opened else None
