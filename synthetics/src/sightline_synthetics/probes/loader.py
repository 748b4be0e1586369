"""Reads the probes in the YAML files of a directory. A mistake affects only its own probe, or its own file."""

import ipaddress
import re
from bisect import bisect_left
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from sightline_core import files
from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.errors import SightlineError
from sightline_core.spec import Codes, Spec, read_spec
from sightline_core.yaml_document import load_all
from sightline_synthetics.probes import spec
from sightline_synthetics.probes.json_paths import parse_path, shorten_path
from sightline_synthetics.probes.model import DnsProbe, HeartbeatProbe, HttpProbe, Probe, TcpProbe, TlsProbe
from sightline_synthetics.probes.value_parsers import is_ip_address

_HEADER_NAME = re.compile(r"[A-Za-z0-9!#$%&'*+.^_`|~-]+")

INVALID = Code(
    "SYN010",
    "invalid probe",
    "A field of a probe is missing, unknown or invalid. That probe does not run; the others do. If the mistake is "
    "outside the probes, such as the version, none of this file runs.",
    fix="Follow the help at the marked place. If the file has no probes, start its name with `_`.",
)


@dataclass(slots=True)
class ProbeFiles:
    """The valid probes of a directory, the findings, and the texts of the files."""

    probes: list[Probe] = field(default_factory=list)
    findings: list[Diagnostic] = field(default_factory=list)
    sources: dict[str, str] = field(default_factory=dict)


def load_probes(directory: Path) -> ProbeFiles:
    """Read every YAML file except `maintenance.yaml` and those whose names start with `_` or a dot."""
    loaded = ProbeFiles()
    for file in sorted(directory.glob("[!_.]*")):
        if file.suffix.lower() not in files.YAML or file.stem == "maintenance" or file.is_dir():
            continue
        name = str(file.relative_to(Path.cwd()) if file.is_relative_to(Path.cwd()) else file)
        try:
            loaded.sources[name] = files.read_text(file)
        except SightlineError as error:
            message = f"{error.message}: {name}: {error.why}"
            loaded.findings.append(Diagnostic.error(INVALID, message, fix=error.help))
            continue
        probes, findings = read_probes(loaded.sources[name], name, directory.absolute())
        loaded.probes += probes
        loaded.findings += findings
    return loaded


def read_probes(text: str, file: str, directory: Path) -> tuple[list[Probe], list[Diagnostic]]:
    """Return the valid probes of a text, and the findings. The paths in it are relative to `directory`."""
    documents, findings = load_all(text, file)
    if not documents and not findings:
        fix = f"begin with `version: {spec.VERSION}`, or start its name with `_`"
        start = Span(file, 1, 1, 1, 1)
        findings.append(Diagnostic.error(INVALID, "the file is empty", start, fix))
    probes: list[Probe] = []
    for document in documents:
        read = read_spec(spec.ProbeFile, document, findings, Codes(INVALID), version=spec.VERSION)
        if read is not None and document.value.get("version") == spec.VERSION:
            probes += [_build_probe(entry, read, directory) for entry in read.value.probes]
    # This includes the errors of the YAML itself: of a key that is there twice, nobody knows which value is meant.
    errors = sorted(
        (finding.span.line, finding.span.column) for finding in findings if finding.is_error and finding.span
    )
    return [probe for probe in probes if not _has_error(probe.span, errors)], findings


def _has_error(span: Span | None, errors: list[tuple[int, int]]) -> bool:
    if span is None:
        return False
    return bisect_left(errors, (span.line, span.column)) < bisect_left(errors, (span.end_line, span.end_column))


def _build_probe(entry: spec.Entry, read: Spec[spec.ProbeFile], directory: Path) -> Probe:
    common: dict[str, Any] = {
        "name": entry.name,
        "summary": entry.summary.strip().partition("\n")[0],
        "budget_s": entry.budget,
        "every_s": entry.every,
        "max_latency_s": entry.max_latency,
        "target": entry.target,
        "tags": entry.tags,
        "locations": entry.locations,
        "owner": entry.owner,
        "runbook": entry.runbook,
        "span": read.span(entry),
    }
    if entry.max_latency is not None and entry.max_latency > entry.budget:
        message = f"`max_latency` is above the budget of {entry.budget:g} s"
        read.report(INVALID, message, read.span(entry, "max_latency"), help="lower it, or raise `budget`")
    if http := entry.http:
        return _build_http(http, read, common | _find_files(http, directory))
    if tls := entry.tls:
        if tls.port and not tls.host:
            read.report(INVALID, "`port` without `host`", read.span(tls, "port"), help="add `host:`")
        common |= _find_files(tls, directory)
        return TlsProbe(
            **common, host=tls.host, port=tls.port or 443, server_name=tls.server_name, min_days=tls.min_days
        )
    if dns := entry.dns:
        return _build_dns(dns, read, common)
    if tcp := entry.tcp:
        if tcp.host and not tcp.port:
            read.report(INVALID, "missing field `port`", read.span(tcp), help="add `port:`")
        return TcpProbe(**common, host=tcp.host, port=tcp.port, send=tcp.send, contains=tcp.expect)
    beat = entry.heartbeat
    if beat is None:
        raise AssertionError("an entry has one of the types")
    return HeartbeatProbe(**common, period_s=beat.period, grace_s=beat.grace, token_secret=beat.token_secret)


def _build_http(http: spec.Http, read: Spec[spec.ProbeFile], common: dict[str, Any]) -> HttpProbe:
    expect = http.expect
    for part in (http, expect):
        for name in part.headers:
            if not _HEADER_NAME.fullmatch(name):
                span = read.key_span(part, "headers", name)
                read.report(INVALID, f"invalid name of a header `{name}`", span, help="use letters, digits and -")
    for path, value in expect.json.items():
        if parse_path(shorten_path(path)) is None:
            fix = 'use keys and indexes, such as items[0].name or labels["app.name"]'
            read.report(INVALID, f"invalid JSON path `{path}`", read.key_span(expect, "json", path), help=fix)
        elif isinstance(value, dict | list):
            fix = f"name each value by its own path, such as `{path}.name` or `{path}[0]`"
            read.report(INVALID, "expected a single value", read.span(expect, "json", path), help=fix)
    if http.method == "HEAD" and (expect.contains or expect.matches or expect.json):
        read.report(INVALID, "the response to HEAD has no body", read.span(http, "method"), help="use GET")
    return HttpProbe(
        **common,
        url=http.url,
        method=http.method,
        headers=http.headers,
        body=http.body,
        follow_redirects=http.follow_redirects,
        allow_login=http.allow_login,
        statuses=_as_tuple(expect.status),
        body_contains=_as_tuple(expect.contains),
        body_matches=expect.matches,
        json_values={shorten_path(path): value for path, value in expect.json.items()},
        header_values=expect.headers,
    )


def _build_dns(dns: spec.Dns, read: Spec[spec.ProbeFile], common: dict[str, Any]) -> DnsProbe:
    expected = _as_tuple(dns.expect)
    version = {"A": 4, "AAAA": 6}.get(dns.type)
    for value in expected if version else ():
        if not is_ip_address(value) or ipaddress.ip_address(value).version != version:
            message = f"`{value}` is not an IPv{version} address"
            read.report(INVALID, message, read.span(dns, "expect"), help="correct it, or set `type`")
    if is_ip_address(dns.host) and dns.type != "PTR":
        read.report(INVALID, "`host` is an IP address", read.span(dns, "host"), help="use a name, or `type: PTR`")
    resolver, port = dns.resolver
    return DnsProbe(
        **common, host=dns.host, record_type=dns.type, resolver=resolver, resolver_port=port, values=expected
    )


def _find_files(part: spec.Http | spec.Tls, directory: Path) -> dict[str, Any]:
    client = part.client_certificate
    return {
        "ca_file": directory / part.ca_file if part.ca_file else None,
        "client_certificate": client and (directory / client.cert_file, directory / client.key_file),
    }


def _as_tuple[T](value: T | tuple[T, ...]) -> tuple[T, ...]:
    return value if isinstance(value, tuple) else (value,)
