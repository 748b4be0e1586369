"""Rules about the listeners: TLS, and trusted proxies."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_aws.simulation import texts
from sightline_core.rules import Finding, rule
from sightline_kube.flows.networks import network
from sightline_vault.lint.configurations import is_true

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_vault.lint.estate import Estate


@rule(
    "VLT101",
    "listener without TLS",
    "A listener has no certificate, or TLS is disabled. Tokens and secrets would be sent in clear text.",
    fix="Set `tls_cert_file` and `tls_key_file`, also for loopback listeners.",
)
def check_listener_tls(estate: Estate) -> Iterator[Finding]:
    """Check that each listener has a certificate, and that TLS is not disabled."""
    for config, _ in estate.configurations:
        for block in config.blocks("listener"):
            if block.label != "tcp":
                continue
            manifest, help_text = (
                block.part.manifest,
                "set `tls_cert_file` and `tls_key_file`, and remove `tls_disable`",
            )
            if is_true(block.get("tls_disable")):
                text = f"TLS is disabled for a listener of {manifest}"
                yield Finding(text, block.at("tls_disable"), help=help_text, subject=manifest)
            elif not block.get("tls_cert_file") or not block.get("tls_key_file"):
                yield Finding(f"{manifest} has a listener without TLS", block.at(), help=help_text, subject=manifest)


_OLD = {"tls10", "tls11"}


@rule(
    "VLT102",
    "TLS version too old",
    "TLS 1.0 and 1.1 are insecure, and no client of Vault needs them.",
    fix='Set `tls_min_version = "tls13"`, or remove the setting; the default is 1.2.',
)
def check_tls_version(estate: Estate) -> Iterator[Finding]:
    """Find old versions in the minimum and maximum TLS version. The default minimum is 1.2."""
    for config, _ in estate.configurations:
        for block in config.blocks("listener"):
            for name in ("tls_min_version", "tls_max_version"):
                if str(block.get(name)) in _OLD:
                    text = f"a listener of {block.part.manifest} allows {block.get(name)}"
                    help_text = 'set `tls_min_version = "tls13"`, or "tls12"'
                    yield Finding(text, block.at(name), help=help_text, subject=block.part.manifest)


_LISTS = ("x_forwarded_for_authorized_addrs", "proxy_protocol_authorized_addrs")


@rule(
    "VLT103",
    "X-Forwarded-For trusted from everywhere",
    "The listener accepts the client address from any proxy. Clients could fake their address in the "
    "audit log, and bypass address restrictions of tokens.",
    fix="Set the networks of the proxies, or remove the setting.",
)
def check_forwarded_for(estate: Estate) -> Iterator[Finding]:
    """Find listeners that accept the client address from any proxy."""
    for config, _ in estate.configurations:
        for block in config.blocks("listener"):
            trusted = [
                (name, each.strip()) for name in _LISTS for part in texts(block.get(name)) for each in part.split(",")
            ]
            wide = [name for name, each in trusted if (found := network(each)) and found.prefixlen == 0]
            wide += ["proxy_protocol_behavior"] if block.get("proxy_protocol_behavior") == "use_always" else []
            for name in wide:
                text = f"a listener of {block.part.manifest} trusts X-Forwarded-For from everywhere"
                help_text = "set the networks of the proxies, or remove it"
                yield Finding(text, block.at(name), help=help_text, subject=block.part.manifest)
