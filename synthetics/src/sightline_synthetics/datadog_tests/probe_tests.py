"""Makes an API test of a probe. The probe is not run: it says all that it does."""

import re
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from sightline_synthetics.datadog_tests import requests
from sightline_synthetics.datadog_tests.common_fields import complete
from sightline_synthetics.datadog_tests.model import (
    Compiled,
    Destination,
    Item,
    Json,
    StepReport,
    UnsupportedError,
    approximated,
    unsupported,
)
from sightline_synthetics.datadog_tests.requests import write_assertion, write_json_equality, write_request
from sightline_synthetics.datadog_tests.variables import check_plain, name_variable, refer_to
from sightline_synthetics.probes.model import (
    REDIRECTS,
    SECRET,
    DnsProbe,
    HttpProbe,
    Probe,
    TcpProbe,
    TlsProbe,
    join_address,
)
from sightline_synthetics.probes.request import encode_url, escape_secret, guess_type
from sightline_synthetics.probes.value_parsers import is_ip_address

RECORD_TYPES = ("A", "AAAA", "CNAME", "MX", "NS", "TXT")
MAX_TIMEOUT_S = 60


@dataclass(slots=True)
class _Test:
    subtype: str
    request: Json = field(default_factory=dict)
    assertions: list[Json] = field(default_factory=list)
    options: Json = field(default_factory=dict)
    items: list[Item] = field(default_factory=list)
    settings: list[Item] = field(default_factory=list)
    secrets: set[str] = field(default_factory=set)

    def fill(self, text: str) -> str:
        """Return a text with global variables for its secrets."""
        check_plain(text)
        self.secrets.update(map(name_variable, SECRET.findall(text)))
        return SECRET.sub(lambda match: refer_to(name_variable(match[1])), text)


def compile_probe(probe: Probe, target: str, destination: Destination) -> Compiled:
    """Return the test of a probe; `target` is the address that it asks."""
    try:
        test = _describe(probe, target)
    except UnsupportedError as error:
        step = StepReport(probe.kind, (unsupported(probe.kind, str(error)),))
        return Compiled(name=probe.name, steps=(step,))
    limit_s = probe.max_latency_s or probe.budget_s
    test.assertions.append(write_assertion("responseTime", "lessThan", max(1, round(limit_s * 1000))))
    test.request["timeout"] = min(probe.budget_s, MAX_TIMEOUT_S)
    if probe.budget_s > MAX_TIMEOUT_S:
        test.items.append(approximated("budget", f"Datadog waits at most {MAX_TIMEOUT_S} s"))
    if isinstance(probe, HttpProbe | TlsProbe) and probe.ca_file:
        test.items.append(unsupported("ca_file", "only a private location can trust a private CA", needed=True))
    if isinstance(probe, HttpProbe | TlsProbe) and probe.client_certificate:
        test.items.append(unsupported("client_certificate", "a private key is never written to a test", needed=True))
    config = {"request": test.request, "assertions": test.assertions}
    request = Item(what=probe.kind, compiled=tuple(assertion["type"] for assertion in test.assertions))
    compiled = Compiled(
        name=probe.name,
        body={"type": "api", "subtype": test.subtype, "config": config, "options": test.options},
        steps=(StepReport(probe.kind, (request, *test.items)),),
        settings=tuple(test.settings),
        secrets=tuple(sorted(test.secrets)),
    )
    host = test.request.get("dnsServer", "") if test.subtype == "dns" else test.request.get("host", "")
    address = test.request.get("url") or f"//{join_address(host, 0)}"
    # Datadog would also repeat a wrong answer, and so hide one bad server of two.
    return complete(probe, compiled, destination, address=address, retry=False)


def _describe(probe: Probe, target: str) -> _Test:
    if isinstance(probe, HttpProbe):
        return _describe_http(probe, target)
    parts = urlsplit(target)
    if isinstance(probe, DnsProbe):
        return _describe_dns(probe, probe.host or parts.hostname or "")
    port = parts.port or (80 if parts.scheme == "http" else 443)
    if isinstance(probe, TlsProbe):
        test = _Test("ssl", {"host": probe.host or parts.hostname, "port": probe.port if probe.host else port})
        test.request |= {"servername": probe.server_name} if probe.server_name else {}
        test.options["disableAiaIntermediateFetching"] = True  # or an incomplete chain would pass
        test.assertions.append(write_assertion("certificate", "isInMoreThan", probe.min_days))
        test.items.append(approximated("min_days", "Datadog counts the days of the server's own certificate only"))
        return test
    if isinstance(probe, TcpProbe):
        test = _Test("tcp", {"host": probe.host or parts.hostname, "port": probe.port or port})
        test.assertions.append(write_assertion("connection", "is", "established"))
        if probe.send or probe.contains:
            test.items.append(unsupported("send, contains", "Datadog's TCP test only connects"))
        return test
    raise UnsupportedError("Datadog's tests ask a target; none waits for a beat. Keep it on `sightline journeys serve`")


def _describe_http(probe: HttpProbe, target: str) -> _Test:
    follows = probe.follow_redirects and REDIRECTS.isdisjoint(probe.statuses)
    test = _Test("http", options={"follow_redirects": follows, "httpVersion": "http1"})
    url, body, notes = probe.find_url(target), probe.body, list[str]()
    if urlsplit(url).username is not None:
        raise UnsupportedError("the URL has credentials; send them in a header, as `${secret:NAME}`")
    url = re.sub(r"%7B%7B%20(\w+)%20%7D%7D", r"{{ \1 }}", encode_url(test.fill(url)))
    headers = {name.lower(): test.fill(value) for name, value in probe.headers.items()}
    kind = headers.get("content-type", guess_type(body or ""))
    test.request = write_request(probe.method, url, headers, None if body is None else (test.fill(body), kind), notes)
    if "{{" in url or (SECRET.search(body or "") and escape_secret('"', kind.lower()) != '"'):
        notes.append(requests.UNESCAPED)
    if probe.follow_redirects and not follows:
        notes.append("the probe follows redirects of another status, but the test none; set `follow_redirects: false`")
    if not all(text and text.isascii() for text in (*probe.body_contains, *probe.header_values.values())):
        notes.append("Datadog does not document how it looks for a text that is empty or not ASCII")
    if follows and (headers or body):
        test.settings.append(approximated("redirects", "Datadog may send the headers and the body to another origin"))
    if not probe.checks_body and probe.method != "HEAD":
        test.settings.append(approximated("body", "Datadog drops a body that is not checked, so a broken one passes"))
    _add_expectations(probe, test, notes)
    test.items += [approximated("http", why) for why in notes]
    return test


def _add_expectations(probe: HttpProbe, test: _Test, notes: list[str]) -> None:
    if len(probe.statuses) == 1:
        test.assertions.append(write_assertion("statusCode", "is", probe.statuses[0]))
    else:
        pattern = f"^({'|'.join(map(str, probe.statuses))})$" if probe.statuses else requests.SUCCESS
        test.assertions.append(write_assertion("statusCode", "matches", pattern))
    for text in (*probe.body_contains, probe.body_matches, *probe.header_values.values()):
        check_plain(text)
    test.assertions += [write_assertion("body", "contains", text) for text in probe.body_contains]
    if probe.body_matches:
        test.assertions.append(write_assertion("body", "matches", probe.body_matches))
        test.items.append(approximated("body_matches", "Datadog reads the regular expression as one of JavaScript"))
    for path, value in probe.json_values.items():
        check_plain(f"{path} {value}")
        test.assertions.append(write_json_equality(f"${path}" if path[:1] in {"", "["} else f"$.{path}", value, notes))
    for name, text in probe.header_values.items():
        test.assertions.append(write_assertion("header", "contains", text, property=name.lower()))


def _describe_dns(probe: DnsProbe, host: str) -> _Test:
    if probe.record_type not in RECORD_TYPES or is_ip_address(host):
        raise UnsupportedError(f"Datadog checks only the records {', '.join(RECORD_TYPES)} of a name")
    test = _Test("dns", {"host": host})
    if probe.resolver:
        test.request |= {"dnsServer": probe.resolver, "dnsServerPort": probe.resolver_port}
    else:
        test.items.append(approximated("resolver", "Datadog asks 8.8.8.8, not the system's resolver; set `resolver`"))
    expected = [("is", value) for value in probe.values] or [("matches", ".+")]
    test.assertions += [write_assertion("recordSome", *condition, property=probe.record_type) for condition in expected]
    if probe.values and probe.record_type != "A":
        test.items.append(approximated("values", "Datadog compares records as text, in its own notation"))
    return test
