"""The format of files of probes."""

import json
from collections.abc import Mapping
from dataclasses import field
from typing import Annotated, Any, ClassVar, Literal

from sightline_core.durations import Form
from sightline_core.spec import Doc, Each, Parsed, Pattern, Range, as_duration, spec_class
from sightline_synthetics import check_model
from sightline_synthetics.check_model import MAX_INTERVAL_S, MIN_INTERVAL_S
from sightline_synthetics.probes import value_parsers

VERSION = "sightline/v1"

Name = Annotated[str, Pattern(check_model.NAME.pattern, help=check_model.NAME_HELP)]
Tag = Annotated[str, Pattern(check_model.TAG.pattern, help=check_model.TAG_HELP)]
Filled = Annotated[str, Pattern(r"[\s\S]+", help="give it a text, or leave it out")]
FileName = Annotated[str, Pattern(r"[^\x00]+", help="use a path, relative to this file")]
SecretName = Annotated[str, Pattern("[A-Za-z_][A-Za-z0-9_]*", help="use the name of a secret, such as BACKUP_TOKEN")]
MAX_WAIT_S = 300
_SHORT = Form(("ms", "s", "m"), r"[0-9]{1,9}(?:\.[0-9]{1,9})?", several=True)
_LONG = Form("smhdw", "[0-9]{1,9}", several=True)
Wait = Annotated[
    float,
    as_duration("use a duration of at most 5m, such as 500ms or 10s", _SHORT, minimum_s=1e-9, maximum_s=MAX_WAIT_S),
]
Interval = Annotated[
    int,
    as_duration("use a duration from 10s to 1d, such as 5m", _LONG, minimum_s=MIN_INTERVAL_S, maximum_s=MAX_INTERVAL_S),
]
Period = Annotated[int, as_duration("use a duration such as 15m, 1d or 1w", _LONG)]
Delay = Annotated[int, as_duration("use a duration such as 30s or 1h", _LONG, minimum_s=0)]
Link = Annotated[str, Parsed(value_parsers.parse_link)]
Host = Annotated[str, Parsed(value_parsers.parse_host)]
Port = Annotated[int, Parsed(value_parsers.parse_port, scalars=json.dumps)]
Status = Annotated[int, Parsed(value_parsers.parse_status, scalars=json.dumps)]
Template = Annotated[str, Parsed(value_parsers.parse_template)]
Header = Annotated[str, Parsed(value_parsers.parse_header)]
CaFile = Annotated[FileName, Doc("A PEM file. Only its CAs are trusted, not the system's.")]
Server = Annotated[Host, Doc("Default: the host of the target.")]


@spec_class
class ClientCertificate:
    """The PEM files with which a probe identifies itself."""

    cert_file: Annotated[FileName, Doc("A PEM file. It is read again for each run.")]
    key_file: Annotated[FileName, Doc("A PEM file without a password.")]


@spec_class
class HttpExpectation:
    """What a response must have."""

    status: Annotated[Status | Annotated[tuple[Status, ...], Range(least=1)], Doc("Default: any 2xx.")] = ()
    contains: Annotated[Filled | tuple[Filled, ...], Doc("Texts that the body must contain.")] = ()
    matches: Annotated[str, Parsed(value_parsers.parse_pattern), Doc("A Python regular expression for the body.")] = ""
    json: Annotated[
        Mapping[str, Any],
        Doc('Values of the body by their path, such as a.b, items[-1] or labels["app.name"]. It may begin with `$.`.'),
    ] = field(default_factory=dict)
    headers: Annotated[Mapping[str, str], Doc("Texts that these headers must contain.")] = field(default_factory=dict)


@spec_class
class Http:
    """Sends a request and checks the response. A slow request is sent again, so it must be safe to repeat."""

    url: Annotated[str, Parsed(value_parsers.parse_url), Doc("A URL, or a path that is appended to the target.")]
    method: Literal["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"] = "GET"
    headers: Annotated[
        Mapping[str, Header],
        Doc("Compression is asked for only if you set Accept-Encoding. For br and zstd, install urllib3[brotli,zstd]."),
    ] = field(default_factory=dict)
    body: Annotated[Template | None, Doc("Sent as application/json if it is JSON, else as text/plain.")] = None
    follow_redirects: Annotated[bool, Doc("Follows up to 10, but none whose status is in `expect.status`.")] = True
    allow_login: Annotated[Filled | None, Doc("Why the redirects may end at a login. Default: that fails.")] = None
    ca_file: CaFile = ""
    client_certificate: ClientCertificate | None = None
    expect: HttpExpectation = field(default_factory=HttpExpectation)


@spec_class
class Tls:
    """Checks that a certificate chain is trusted, is valid for the host, and does not expire soon."""

    host: Server = ""
    port: Annotated[Port, Doc("Default: 443, or without `host` the port of the target.")] = 0
    server_name: Annotated[Host, Doc("The name for which the certificate must be valid. Default: the host.")] = ""
    min_days: Annotated[int, Range(least=0), Doc("How long each certificate of the chain must still last.")] = 14
    ca_file: CaFile = ""
    client_certificate: ClientCertificate | None = None


@spec_class
class Dns:
    """Checks that a name has a record of a type."""

    host: Annotated[Host, Doc("The name to look up, or for PTR an address. Default: the host of the target.")] = ""
    type: Literal["A", "AAAA", "CAA", "CNAME", "MX", "NS", "PTR", "SOA", "SRV", "TXT"] = "A"
    resolver: Annotated[
        tuple[str, int],
        Parsed(value_parsers.parse_resolver),
        Doc("An IP address with an optional port. Default: the system's. Search domains and /etc/hosts are ignored."),
    ] = ("", 53)
    expect: Annotated[Filled | tuple[Filled, ...], Doc("Records that the answer must include.")] = ()


@spec_class
class Tcp:
    """Connects to a port, and can send a text and check the reply."""

    host: Server = ""
    port: Annotated[Port, Doc("Required with `host`. Default: the port of the target.")] = 0
    send: Annotated[Template, Doc("A text to send after connecting.")] = ""
    expect: Annotated[Filled, Doc("A text that the first 64 KiB of the reply must contain.")] = ""


@spec_class
class Heartbeat:
    """Fails if a job has not called the runner's /heartbeats/NAME for `period` plus `grace`."""

    period: Annotated[Period, Doc("How often the job runs.")]
    grace: Annotated[Delay, Doc("How late a beat may be.")] = 60
    token_secret: Annotated[SecretName, Doc("The name of the secret that the job must send as its token.")] = ""


@spec_class
class Entry:
    """A probe."""

    ONE_OF: ClassVar = ("http", "tls", "dns", "tcp", "heartbeat")

    name: Annotated[Name, Doc("No other journey or probe may have it.")]
    summary: Annotated[str, Doc("What users need the service for. The alert quotes it to say what is broken.")] = ""
    every: Annotated[Interval, Doc("How often it runs.")] = 60
    budget: Annotated[Wait, Doc("The time after which a try is cut off.")] = 10.0
    max_latency: Annotated[Wait | None, Doc("A try fails if it takes longer, from DNS to the last byte.")] = None
    target: Annotated[Link, Doc("The site's URL, unless --target, a full `url` or a `host` gives one.")] = ""
    tags: Annotated[tuple[Tag, ...], Doc("For --tag and maintenance windows. Its monitors get them too.")] = ()
    locations: Annotated[tuple[Name, ...], Doc("Only runners with such a --location run it. Default: all.")] = ()
    owner: Annotated[str, Doc("Shown in alerts. A handle, such as @slack-web, is also notified.")] = ""
    runbook: Annotated[Link, Doc("A URL that alerts show.")] = ""
    http: Http | None = None
    tls: Tls | None = None
    dns: Dns | None = None
    tcp: Tcp | None = None
    heartbeat: Heartbeat | None = None


@spec_class
class ProbeFile:
    """A file of probes."""

    probes: Annotated[tuple[Entry, ...], Each()]
