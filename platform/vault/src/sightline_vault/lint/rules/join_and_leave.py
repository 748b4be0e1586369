"""Rules about joining the cluster, and about removing dead servers."""

import re
from collections.abc import Iterator

from sightline_core.durations import VAULT, parse_seconds
from sightline_core.rules import Finding, rule
from sightline_vault.lint.lint_input import LintInput

_ADDRESS_VARIABLES = {
    "api_addr": ("VAULT_API_ADDR", "BAO_API_ADDR"),
    "cluster_addr": ("VAULT_CLUSTER_ADDR", "BAO_CLUSTER_ADDR"),
}


@rule(
    "VLT106",
    "server address without https",
    "`api_addr` or `cluster_addr` is missing or has no `https://`. Standby servers send clients and requests to it.",
    fix="Set both to `https://` with the pod's name, or set `VAULT_API_ADDR` and `VAULT_CLUSTER_ADDR`.",
)
def check_addresses(inputs: LintInput) -> Iterator[Finding]:
    """Check the addresses in the configuration. Environment variables override them."""
    for config, server in inputs.configurations:
        for name, variables in _ADDRESS_VARIABLES.items():
            value, span = config.value(name)
            if server is not None and (variable := server.env(*variables)):
                value, span = variable
            manifest = (
                server.manifest if server and span and span.file == server.manifest.at().file else config.manifest
            )
            help_text = f"set `{name}` to an https:// URL with the pod's name"
            if span is None and server is not None:
                yield Finding(
                    f"{config.manifest} has no `{name}`", config.head, help=help_text, subject=config.manifest
                )
            elif span is not None and isinstance(value, str) and not value.startswith("https://"):
                yield Finding(f"`{name}` is not an https:// URL", span, help=help_text, subject=manifest)


@rule(
    "VLT107",
    "missing retry_join",
    "A new server cannot join automatically if the storage has no `retry_join` for each of the other servers.",
    fix="Add a `retry_join` for each of them.",
)
def check_retry_join(inputs: LintInput) -> Iterator[Finding]:
    """Check that `retry_join` has all other servers, or `auto_join`."""
    for config, server in inputs.configurations:
        raft = config.raft
        if raft is None:
            continue
        joins = [join for join, _ in config.joins]
        leaders = {str(join.get("leader_api_addr")) for join in joins if join.get("leader_api_addr")}
        manifest, help_text = config.manifest, "add a `retry_join` for each of the others"
        if not joins:
            _, misplaced = config.value("retry_join")
            help_text = 'move `retry_join` into `storage "raft"`' if misplaced else help_text
            text = f"missing `retry_join` for the servers of {manifest}"
            yield Finding(text, raft.at(), help=help_text, subject=manifest)
        elif server and not any(join.get("auto_join") for join in joins) and len(leaders) < server.replicas - 1:
            text = f"{manifest} has `retry_join` for {len(leaders)} of {server.replicas - 1} other servers"
            yield Finding(
                text, raft.at("retry_join"), "new servers cannot join while these are down", help_text, subject=manifest
            )


@rule(
    "VLT108",
    "join without TLS verification",
    "A `retry_join` has no https, no CA certificate or no server name, so a joining server could "
    "connect to the wrong one.",
    fix="Set `leader_api_addr` with https, `leader_ca_cert_file` and `leader_tls_servername`.",
)
def check_join_tls(inputs: LintInput) -> Iterator[Finding]:
    """Check that each `retry_join` has https, a CA certificate and a server name."""
    for config, _ in inputs.configurations:
        for join, span in config.joins:
            plain = str(join.get("leader_api_addr", "https://")).startswith("http://")
            missing = ["https"] if plain or join.get("auto_join_scheme") == "http" else []
            if not join.get("leader_ca_cert_file") and not join.get("leader_ca_cert"):
                missing.append("a CA certificate")
            if not join.get("leader_tls_servername"):
                missing.append("a server name")
            if missing:
                text = f"`retry_join` without {' and '.join(missing)}"
                help_text = "set `leader_api_addr` with https, `leader_ca_cert_file` and `leader_tls_servername`"
                yield Finding(text, span, help=help_text, subject=config.manifest)


_POD_IP = re.compile(r"POD_IP|GetPrivateIP|GetInterfaceIP")
_PLACEHOLDER = re.compile(r"[${]|HOSTNAME|POD_")


@rule(
    "VLT159",
    "server without a stable identity",
    "Raft knows each server by its node ID and its cluster address. A pod gets a new IP address when it is replaced, "
    "so the others no longer find it. Servers with the same node ID replace each other.",
    fix="Use the pod's DNS name in `cluster_addr`, and its name as the node ID.",
)
def check_identity(inputs: LintInput) -> Iterator[Finding]:
    """Find cluster addresses with the pod's IP address, and node IDs that several servers have."""
    for server in inputs.servers:
        configs = [configuration for configuration in server.configurations if configuration.raft]
        if not configs or server.replicas < 2:
            continue
        manifest = server.manifest
        address, span = server.env(*_ADDRESS_VARIABLES["cluster_addr"]) or configs[0].value("cluster_addr")
        if _POD_IP.search(str(address)):
            text = f"the cluster address of {manifest} changes with each new pod"
            yield Finding(text, span, help="use POD.SERVICE of the headless Service", subject=manifest)
        variable = server.env("VAULT_RAFT_NODE_ID", "BAO_RAFT_NODE_ID")
        ids = [variable] if variable else [(c.raft.get("node_id"), c.raft.at("node_id")) for c in configs if c.raft]
        fixed = [(name, place) for name, place in ids if isinstance(name, str) and not _PLACEHOLDER.search(name)]
        if len(fixed) == len(ids) and len(dict(fixed)) < server.replicas:
            text = f"several servers of {manifest} have the same node ID"
            yield Finding(text, fixed[-1][1], help="set `VAULT_RAFT_NODE_ID` to the pod's name", subject=manifest)


_MIN_DEAD_THRESHOLD_S = 600


@rule(
    "VLT142",
    "dead servers not removed",
    "Dead servers are not removed, or restarting servers count as dead. Replaced servers would stay "
    "voters, until the quorum is lost.",
    fix="Set `cleanup_dead_servers: true` and a threshold of 24h.",
)
def check_dead_servers(inputs: LintInput) -> Iterator[Finding]:
    """Check that autopilot removes dead servers, but not restarting ones."""
    for model in inputs.models:
        autopilot = model.spec.autopilot
        if not autopilot.cleanup_dead_servers:
            span = model.document.span_of(("autopilot", "cleanup_dead_servers"))
            yield Finding("dead servers are not removed from the quorum", span, help="set `cleanup_dead_servers: true`")
        if (parse_seconds(autopilot.dead_server_last_contact_threshold, VAULT) or 0) < _MIN_DEAD_THRESHOLD_S:
            span = model.document.span_of(("autopilot", "dead_server_last_contact_threshold"))
            text = "restarting servers count as dead"
            yield Finding(text, span, help="set `dead_server_last_contact_threshold: 24h`")
