"""Runs a TLS probe."""

import ssl
from typing import TYPE_CHECKING, Any

from sightline_core.outputs.times import format_time
from sightline_synthetics.probes.connections import connect, create_context, split_address, start_tls
from sightline_synthetics.probes.failures import blame_probe, blame_target
from sightline_synthetics.probes.model import TlsProbe, join_address
from sightline_synthetics.results import Reason

if TYPE_CHECKING:
    from sightline_synthetics.probes.attempt import Attempt

_DAY_S = 86_400


def check_tls(probe: TlsProbe, target: str, attempt: Attempt, now: float) -> None:
    """Raise a `ProbeError` unless the server's chain is valid, and still will be in `min_days`."""
    if not probe.host and not target.lower().startswith("https://"):
        raise blame_probe("the target has no TLS; use an https:// target, or give the probe a `host`")
    host, port = (probe.host, probe.port) if probe.host else split_address(target)
    attempt.visit(f"tls://{join_address(host, port)}")
    context = create_context(probe.ca_file, probe.client_certificate)
    with (
        attempt.deadline,
        connect(attempt, host, port) as plain,
        start_tls(attempt, plain, context, probe.server_name or host) as connection,
        attempt.step("expiry", "cannot read the certificate"),
    ):
        first = min(_list_chain(connection), key=_find_expiry)
        days = (_find_expiry(first) - now) / _DAY_S
        if days < probe.min_days:
            names = dict(pair for part in first["subject"] for pair in part)
            name = attempt.quote(names.get("commonName", host))
            date = format_time(_find_expiry(first))
            message = f"the certificate `{name}` expires in {int(days * 10) / 10:g} days, at {date}"
            raise blame_target(Reason.CONTENT, f"{message}; expected at least {probe.min_days}")


def _list_chain(connection: Any) -> list[dict[str, Any]]:
    # The public method returns the certificates undecoded.
    return [certificate.get_info() for certificate in connection._sslobj.get_verified_chain()]  # noqa: SLF001 - see above


def _find_expiry(certificate: dict[str, Any]) -> int:
    return ssl.cert_time_to_seconds(certificate["notAfter"])
