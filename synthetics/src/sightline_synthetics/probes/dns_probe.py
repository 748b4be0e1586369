"""Runs a DNS probe."""

import ipaddress
from typing import TYPE_CHECKING, Any

import dns.exception
import dns.message
import dns.rcode
import dns.reversename

from sightline_synthetics.probes import resolvers
from sightline_synthetics.probes.connections import split_address
from sightline_synthetics.probes.failures import blame_probe, blame_runner, blame_target
from sightline_synthetics.probes.model import DnsProbe, join_address
from sightline_synthetics.probes.value_parsers import is_ip_address
from sightline_synthetics.results import Reason

if TYPE_CHECKING:
    from sightline_synthetics.probes.attempt import Attempt


def check_dns(probe: DnsProbe, target: str, attempt: Attempt) -> None:
    """Raise a `ProbeError` unless the name has records of the type, with the expected values among them."""
    host = probe.host or split_address(target)[0]
    if is_ip_address(host) and probe.record_type != "PTR":
        raise blame_probe(f"the target {host} has no name to look up; give the probe a `host`")
    try:
        name = dns.reversename.from_address(host) if is_ip_address(host) else host
        query = dns.message.make_query(name, probe.record_type, use_edns=0)
    except dns.exception.DNSException as error:
        raise blame_probe(f"invalid name {host}: {error}") from None
    attempt.visit(probe.address or f"dns:{host}")
    server = join_address(probe.resolver, probe.resolver_port) if probe.resolver else "the resolver"
    with attempt.deadline, attempt.step("query", f"no answer from {server} for {host}"):
        response = _ask(probe, query, attempt)
        if response.rcode() != dns.rcode.NOERROR:
            raise blame_target(Reason.REFUSAL, f"{server} answered {dns.rcode.to_text(response.rcode())} for {host}")
        records = [_format_record(record) for record in _list_records(response)]
        if not records:
            raise blame_target(Reason.CONTENT, f"{host} has no {probe.record_type} record")
        known = {_normalise(value, probe.record_type) for value in records}
        for value in probe.values:
            if _normalise(value, probe.record_type) not in known:
                message = f"{host} has no {probe.record_type} record `{value}`"
                raise blame_target(Reason.CONTENT, f"{message}, but: {attempt.quote(', '.join(sorted(records)))}")


def _ask(probe: DnsProbe, query: dns.message.Message, attempt: Attempt) -> dns.message.Message:
    """Return the response. A resolver that the probe names is its target; the system's is a part of the runner."""
    if probe.resolver:
        return resolvers.ask([(probe.resolver, probe.resolver_port)], query, attempt.deadline.require_time())
    runner_error = blame_runner("this machine's DNS resolver does not work")
    try:
        response = resolvers.ask(resolvers.list_system_resolvers(), query, attempt.deadline.require_time())
    except OSError:
        if resolvers.can_resolve():
            raise
        raise runner_error from None
    if response.rcode() in {dns.rcode.NOERROR, dns.rcode.NXDOMAIN} or resolvers.can_resolve():
        return response
    raise runner_error


def _list_records(response: Any) -> list[Any]:
    try:
        return list(response.resolve_chaining().answer or ())
    except dns.exception.DNSException as error:
        raise blame_target(Reason.CONTENT, f"invalid answer: {error}") from None


def _format_record(record: Any) -> str:
    # A long text is split into strings of 255 bytes.
    strings = getattr(record, "strings", None)
    return str(record.to_text()) if strings is None else b"".join(strings).decode(errors="replace")


def _normalise(value: str, record_type: str) -> str:
    if record_type == "TXT":
        return value
    if is_ip_address(value):
        return str(ipaddress.ip_address(value))
    return " ".join(word.strip('"').removesuffix(".") for word in value.lower().split())
