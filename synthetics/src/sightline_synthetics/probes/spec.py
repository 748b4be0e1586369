"""The format of files of probes."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import field
from typing import Annotated, Any, ClassVar, Literal

from sightline_core.spec import Each, Parsed, Pattern, Range, spec_class
from sightline_synthetics import check_model
from sightline_synthetics.probes import value_parsers

VERSION = "sightline/v1"

Name = Annotated[str, Pattern(check_model.NAME.pattern, help=check_model.NAME_HELP)]
Tag = Annotated[str, Pattern(check_model.TAG.pattern, help=check_model.TAG_HELP)]
Filled = Annotated[str, Pattern(r"(?s).+", help="give it a text, or leave it out")]
FileName = Annotated[str, Pattern(r"[^\x00]+", help="use a path, relative to this file")]
SecretName = Annotated[str, Pattern("[A-Za-z_][A-Za-z0-9_]*", help="use the name of a secret, such as BACKUP_TOKEN")]
Wait = Annotated[float, Parsed(value_parsers.parse_wait, help="use a duration of at most 5m, such as 500ms or 10s")]
Interval = Annotated[int, Parsed(value_parsers.parse_interval, help="use a duration from 10s to 1d, such as 5m")]
Period = Annotated[int, Parsed(value_parsers.parse_period, help="use a duration such as 15m, 1d or 1w")]
Delay = Annotated[int, Parsed(value_parsers.parse_delay, help="use a duration such as 30s or 1h")]
Link = Annotated[str, Parsed(value_parsers.parse_link)]
Host = Annotated[str, Parsed(value_parsers.parse_host)]
Port = Annotated[int, Parsed(value_parsers.parse_port, scalars=json.dumps)]
Status = Annotated[int, Parsed(value_parsers.parse_status, scalars=json.dumps)]
Template = Annotated[str, Parsed(value_parsers.parse_template)]
Header = Annotated[str, Parsed(value_parsers.parse_header)]


@spec_class
class ClientCertificate:
    """The PEM files with which a probe identifies itself."""

    cert_file: FileName
    key_file: FileName


@spec_class
class HttpExpectation:
    """What a response must have."""

    status: Status | Annotated[tuple[Status, ...], Range(least=1)] = ()
    contains: Filled | tuple[Filled, ...] = ()
    matches: Annotated[str, Parsed(value_parsers.parse_pattern)] = ""
    json: Mapping[str, Any] = field(default_factory=dict)
    headers: Mapping[str, str] = field(default_factory=dict)


@spec_class
class Http:
    """See `HttpProbe`."""

    url: Annotated[str, Parsed(value_parsers.parse_url)]
    method: Literal["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"] = "GET"
    headers: Mapping[str, Header] = field(default_factory=dict)
    body: Template | None = None
    follow_redirects: bool = True
    ca_file: FileName = ""
    client_certificate: ClientCertificate | None = None
    expect: HttpExpectation = field(default_factory=HttpExpectation)


@spec_class
class Tls:
    """See `TlsProbe`."""

    host: Host = ""
    port: Port = 0
    server_name: Host = ""
    min_days: Annotated[int, Range(least=0)] = 14
    ca_file: FileName = ""
    client_certificate: ClientCertificate | None = None


@spec_class
class Dns:
    """See `DnsProbe`."""

    host: Host = ""
    type: Literal["A", "AAAA", "CAA", "CNAME", "MX", "NS", "PTR", "SOA", "SRV", "TXT"] = "A"
    resolver: Annotated[tuple[str, int], Parsed(value_parsers.parse_resolver)] = ("", 53)
    expect: Filled | tuple[Filled, ...] = ()


@spec_class
class Tcp:
    """See `TcpProbe`."""

    host: Host = ""
    port: Port = 0
    send: Template = ""
    expect: Filled = ""


@spec_class
class Heartbeat:
    """See `HeartbeatProbe`."""

    period: Period
    grace: Delay = 60
    token_secret: SecretName = ""


@spec_class
class Entry:
    """A probe."""

    ONE_OF: ClassVar = ("http", "tls", "dns", "tcp", "heartbeat")

    name: Name
    summary: str = ""
    every: Interval = 60
    budget: Wait = 10.0
    max_latency: Wait | None = None
    target: Link = ""
    tags: tuple[Tag, ...] = ()
    locations: tuple[Name, ...] = ()
    owner: str = ""
    runbook: Link = ""
    http: Http | None = None
    tls: Tls | None = None
    dns: Dns | None = None
    tcp: Tcp | None = None
    heartbeat: Heartbeat | None = None


@spec_class
class ProbeFile:
    """A file of probes."""

    probes: Annotated[tuple[Entry, ...], Each()]
