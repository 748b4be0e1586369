"""SARIF 2.1.0, for code scanning and editors.

https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html
"""

from functools import cache
from typing import Any

from sightline_core.diagnostics import Diagnostic, Severity, Span, split_lines
from sightline_core.formats.report import Report, words
from sightline_core.installation import version
from sightline_core.json_output import dumps
from sightline_core.origin import link_code

NAME = "sarif"
QUIET = True

SCHEMA = "https://json.schemastore.org/sarif-2.1.0.json"
_LEVELS = {Severity.ERROR: "error", Severity.WARNING: "warning", Severity.INFO: "note"}


def render(report: Report) -> str:
    """Return the SARIF document."""
    rules: dict[str, int] = {}
    for finding in report.findings:
        rules.setdefault(finding.code, len(rules))
    fingerprints = _fingerprints(report)
    run: dict[str, Any] = {
        "tool": {
            "driver": {
                "name": "sightline",
                "semanticVersion": version(),
                "rules": [_rule(code, report) for code in rules],
            }
        },
        "columnKind": "unicodeCodePoints",
        "results": [
            _result(finding, rules[finding.code], fingerprints.get(finding), report) for finding in report.findings
        ],
    }
    return dumps({"$schema": SCHEMA, "version": "2.1.0", "runs": [run]})


def _rule(code: str, report: Report) -> dict[str, Any]:
    first = next(finding for finding in report.findings if finding.code == code)
    # Without `helpUri`, because there may be no link.
    return {
        "id": code,
        "help": {"text": f"see {link_code(code, first.url)}" if first.url else code},
        "defaultConfiguration": {"level": _LEVELS[first.severity]},
    }


def _result(finding: Diagnostic, rule: int, fingerprint: str | None, report: Report) -> dict[str, Any]:
    result: dict[str, Any] = {
        "ruleId": finding.code,
        "ruleIndex": rule,
        "level": _LEVELS[finding.severity],
        "message": _message(words(finding)),
    }
    if finding.span is not None:
        result["locations"] = [{"physicalLocation": _location(finding.span, report)}]
        result["partialFingerprints"] = {"sightlineLine/v1": fingerprint}
    if finding.related:
        result["relatedLocations"] = [
            {"id": number, "physicalLocation": _location(related.span, report), "message": _message(related.label)}
            for number, related in enumerate(finding.related, 1)
        ]
    return result


def _message(text: str) -> dict[str, str]:
    """Return a message in which braces are no placeholders (section 3.11.5) and brackets no links (3.11.6)."""
    return {"text": text.replace("{", "{{").replace("}", "}}").replace("](", "\\](")}


def _location(span: Span, report: Report) -> dict[str, Any]:
    region = {
        "startLine": span.line,
        "startColumn": span.column,
        "endLine": span.end_line,
        "endColumn": span.end_column,
    }
    return {"artifactLocation": {"uri": report.uri(span.file)}, "region": region}


def _fingerprints(report: Report) -> dict[Diagnostic, str]:
    """Identify each finding by its code, its file, the text of its line, and its number among those with the same.

    Line numbers are left out, so that a finding stays the same when lines are added above it.
    """
    import hashlib

    @cache
    def read_line(file: str, number: int) -> str | None:
        lines = split_lines(report.sources.get(file, ""))
        return lines[number - 1].strip() if number <= len(lines) else None

    alike: dict[tuple[str, str, str | None], list[Diagnostic]] = {}
    for finding in report.findings:
        if span := finding.span:
            alike.setdefault((finding.code, span.file, read_line(span.file, span.line)), []).append(finding)
    fingerprints: dict[Diagnostic, str] = {}
    for (code, file, line), findings in alike.items():
        shared = hashlib.sha256(f"{code}\0{report.from_root(file)}\0{line or ''}\0".encode(errors="surrogatepass"))
        for number, finding in enumerate(findings):
            digest = shared.copy()
            digest.update(b"%d" % (0 if line is None else number))
            fingerprints.setdefault(finding, digest.hexdigest()[:32])
    return fingerprints
