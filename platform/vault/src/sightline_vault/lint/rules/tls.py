"""Rules about TLS: listeners and the proxies they trust, certificates, and clients that do not verify them."""

import re
from collections.abc import Iterator

from sightline_aws.simulation import texts
from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import Path, dig, items, mapping
from sightline_kube.flows.networks import network
from sightline_vault.lint.config_reader import is_true
from sightline_vault.lint.lint_input import LintInput
from sightline_vault.lint.server_finder import commands, containers, variables


@rule(
    "VLT101",
    "listener without TLS",
    "A listener has no certificate, or TLS is disabled. Tokens and secrets would be sent in clear text.",
    fix="Set `tls_cert_file` and `tls_key_file`, also for loopback listeners.",
)
def check_listener_tls(inputs: LintInput) -> Iterator[Finding]:
    """Check that each listener has a certificate, and that TLS is not disabled."""
    for block in inputs.blocks("listener"):
        if block.label != "tcp":
            continue
        manifest, help_text = block.part.manifest, "set `tls_cert_file` and `tls_key_file`, and remove `tls_disable`"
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
def check_tls_version(inputs: LintInput) -> Iterator[Finding]:
    """Find old versions in the minimum and maximum TLS version. The default minimum is 1.2."""
    for block in inputs.blocks("listener"):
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
def check_forwarded_for(inputs: LintInput) -> Iterator[Finding]:
    """Find listeners that accept the client address from any proxy."""
    for block in inputs.blocks("listener"):
        trusted = [
            (name, cidr.strip()) for name in _LISTS for part in texts(block.get(name)) for cidr in part.split(",")
        ]
        wide = [name for name, cidr in trusted if (proxies := network(cidr)) and proxies.prefixlen == 0]
        wide += ["proxy_protocol_behavior"] if block.get("proxy_protocol_behavior") == "use_always" else []
        for name in wide:
            text = f"a listener of {block.part.manifest} trusts X-Forwarded-For from everywhere"
            help_text = "set the networks of the proxies, or remove it"
            yield Finding(text, block.at(name), help=help_text, subject=block.part.manifest)


@rule(
    "VLT104",
    "renewed certificate not reloaded",
    "Vault only reads its certificate at start and on SIGHUP. After a renewal it would serve the old "
    "certificate until it expires.",
    fix="Add a sidecar that runs `sightline vault reload`, and set `shareProcessNamespace: true`.",
    severity=Severity.WARNING,
)
def check_certificate_reloaded(inputs: LintInput) -> Iterator[Finding]:
    """Check that a sidecar can signal the server, if a listener's certificate is mounted from a Secret."""
    for server in inputs.servers:
        shared = server.pod.get("spec", "shareProcessNamespace") is True
        has_sidecar = shared and len([*server.pod.containers(running=True)]) > 1
        mounts = items(server.container.get("volumeMounts"))
        files = {
            str(block.get("tls_cert_file"))
            for config in server.configurations
            for block in config.blocks("listener")
            if block.get("tls_cert_file")
        }
        for mount, (path, volume, span) in zip(mounts, server.mounts(), strict=True):
            secret = dig(volume, ("secret",)) or any(
                dig(source, ("secret",)) for source in items(dig(volume, ("projected", "sources")))
            )
            if not secret or not any(f"{file}/".startswith(f"{path}/") for file in files):
                continue
            text = f"the servers of {server.manifest} do not reload renewed certificates"
            if dig(mount, ("subPath",)):
                label, help_text = "the kubelet does not update a `subPath`", "mount the whole Secret"
                yield Finding(text, span, label, help_text, subject=server.manifest)
            elif not has_sidecar:
                help_text = "set `shareProcessNamespace: true`, and add a sidecar that runs `sightline vault reload`"
                yield Finding(text, span, "the server only reads it at its start", help_text, subject=server.manifest)


@rule(
    "VLT105",
    "certificate issued by the same Vault",
    "The certificates of the servers are issued by Vault itself. Once they have expired, clients can "
    "no longer connect to get new ones.",
    fix="Use a CA that does not depend on this Vault.",
)
def check_certificate_issuer(inputs: LintInput) -> Iterator[Finding]:
    """Find certificates of servers whose cert-manager issuer uses Vault."""
    secrets = {
        (server.pod.namespace, str(dig(volume, ("secret", "secretName"))))
        for server in inputs.servers
        for _, volume, _ in server.mounts()
    }
    for certificate in inputs.bundle.of("Certificate"):
        kind, name = (
            str(certificate.get("spec", "issuerRef", "kind") or "Issuer"),
            str(certificate.get("spec", "issuerRef", "name")),
        )
        space = "" if kind == "ClusterIssuer" else certificate.effective_namespace
        issuer = inputs.bundle.find(kind, space, name)
        wanted = (
            certificate.effective_namespace,
            str(certificate.get("spec", "secretName")),
        ) in secrets or not inputs.servers
        if wanted and issuer is not None and issuer.get("spec", "vault") is not None:
            text = f"{certificate} of the servers is issued by Vault itself"
            help_text = "use a CA that does not depend on this Vault"
            yield Finding(text, certificate.at("spec", "issuerRef"), help=help_text, subject=certificate)


@rule(
    "VLT109",
    "missing name in a certificate",
    "The certificate has no name that other servers use to join. Joining fails when that server is the leader.",
    fix="Add each pod's name to `dnsNames`, or a wildcard for the headless Service.",
)
def check_certificate_names(inputs: LintInput) -> Iterator[Finding]:
    """Compare the names in `retry_join` with those in the certificate."""
    for server in inputs.servers:
        secrets = {str(dig(volume, ("secret", "secretName"))) for _, volume, _ in server.mounts()}
        held = [
            certificate
            for certificate in inputs.bundle.in_namespace("Certificate", server.pod.namespace)
            if str(certificate.get("spec", "secretName")) in secrets
        ]
        names = {str(name) for certificate in held for name in certificate.items("spec", "dnsNames")}
        wanted = {
            name
            for config in server.configurations
            for join, _ in config.joins
            if (name := str(join.get("leader_tls_servername") or _find_host(join.get("leader_api_addr"))))
        }
        missing = sorted(name for name in wanted if not {name, f"*.{name.partition('.')[2]}"} & names)
        for certificate in held[:1] if missing else ():
            more = f" and {len(missing) - 1} more" if len(missing) > 1 else ""
            help_text = "add the name of each pod to `dnsNames`"
            text = f"{certificate} has no {missing[0]}{more}, which servers use to join"
            yield Finding(text, certificate.at("spec", "dnsNames"), help=help_text, subject=certificate)


def _find_host(address: object) -> str:
    """Return the DNS name in an https URL, which is verified if there is no other server name; or else nothing."""
    match = re.match(r"https://([a-z][a-z0-9.-]*)(:|/|$)", str(address))
    return match[1] if match else ""


_NAMES = {"VAULT_SKIP_VERIFY", "BAO_SKIP_VERIFY"}
_FLAG = "-tls-skip-verify"


@rule(
    "VLT110",
    "TLS verification skipped",
    "TLS verification is disabled, so an attacker on the network could read tokens.",
    fix=(
        "Remove the setting, mount the CA certificate and set `VAULT_CACERT`. Use an HTTP probe for "
        "`/v1/sys/health` instead of a command."
    ),
)
def check_skip_verify(inputs: LintInput) -> Iterator[Finding]:
    """Search the variables and commands of all containers, and all configurations."""
    help_text = "mount the CA certificate, and set `VAULT_CACERT`"
    for container in containers(inputs.bundle):
        owner = container.pod.owner
        text = f"container {container.name} of {owner} skips TLS verification"
        for name, value, span in variables(container):
            if name in _NAMES and is_true(value):
                yield Finding(text, span, help=help_text, subject=owner)
        for command, span in commands(container):
            if _FLAG in command:
                yield Finding(text, span, help=help_text, subject=owner)
    for config, _ in inputs.configurations:
        for part in config.parts:
            for path in _find_skips(part.value, ()):
                text = f"{part.manifest} skips TLS verification"
                yield Finding(text, part.at(*path), help="set the CA certificate instead", subject=part.manifest)


def _find_skips(value: object, path: Path) -> Iterator[Path]:
    """Yield the path of each `tls_skip_verify` that is true."""
    for key, child in mapping(value).items():
        if key == "tls_skip_verify" and is_true(child):
            yield (*path, key)
        yield from _find_skips(child, (*path, key))
    for index, child in enumerate(items(value)):
        yield from _find_skips(child, (*path, index))


_CAS = ("VAULT_CACERT", "VAULT_CAPATH", "VAULT_CACERT_BYTES", "BAO_CACERT", "BAO_CAPATH")


@rule(
    "VLT111",
    "missing CA certificate",
    "`VAULT_ADDR` is an https address, but no CA certificate is set. Commands in the pod fail.",
    fix="Set `VAULT_CACERT` to the mounted `ca.crt`.",
    severity=Severity.WARNING,
)
def check_client_ca(inputs: LintInput) -> Iterator[Finding]:
    """Check that the server's container has a CA certificate for an https address."""
    for server in inputs.servers:
        address = server.env("VAULT_ADDR", "BAO_ADDR")
        if address and str(address[0]).startswith("https://") and server.env(*_CAS) is None:
            text = f"container {server.container.name} of {server.manifest} has no CA certificate for its own address"
            yield Finding(text, address[1], help="set `VAULT_CACERT` to the mounted ca.crt", subject=server.manifest)
