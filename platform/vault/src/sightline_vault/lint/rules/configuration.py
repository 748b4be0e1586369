"""Rules about the servers' configuration: syntax, memory locking, dev mode, exposed endpoints and metrics."""

import re
from collections.abc import Iterator

from sightline_core.diagnostics import Span
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import items, mapping
from sightline_vault.lint.config_reader import Configuration, is_true
from sightline_vault.lint.lint_input import Accepted, LintInput
from sightline_vault.lint.server_finder import commands
from sightline_vault.render.server import configuration


@rule(
    "VLT100",
    "invalid server configuration",
    "The server configuration in the manifest is neither valid HCL nor JSON. The server would not start.",
    fix="Fix the marked line. `sightline vault render` writes JSON.",
)
def check_configuration_readable(inputs: LintInput) -> Iterator[Finding]:
    """Report configurations with syntax errors."""
    for part in inputs.broken:
        span, help_text = part.at(), "fix the syntax, or generate it by `sightline vault render`"
        yield Finding(f"invalid configuration in {part.manifest}", span, part.broken, help_text, subject=part.manifest)


@rule(
    "VLT112",
    "wrong mlock setting",
    "With Raft, `disable_mlock` must be true: Raft maps its whole file into memory, and the server "
    "would be killed as it grows. Vault 1.20 and later require the setting.",
    fix="Set `disable_mlock = true`, and use nodes without swap.",
)
def check_mlock(inputs: LintInput) -> Iterator[Finding]:
    """Check `disable_mlock` with Raft. OpenBao has no mlock."""
    for config, server in inputs.configurations:
        value, span = config.value("disable_mlock")
        spec = inputs.find_spec(config)
        is_openbao = server.is_openbao if server else spec is not None and spec.software.product == "openbao"
        if config.raft is None or is_true(value) or is_openbao:
            continue
        text = f"{config.manifest} uses mlock with Raft" if span else f"{config.manifest} has no `disable_mlock`"
        help_text = "set `disable_mlock = true`, and use nodes without swap"
        yield Finding(text, span or config.head, help=help_text, subject=config.manifest)


_DEV = re.compile(r"(^|\s)-dev(-\w+)*(=|\s|$)")


@rule(
    "VLT126",
    "dev mode",
    "The server runs in dev mode: unsealed, in memory, with its root token in the log.",
    fix="Run `vault server -config=/vault/config`.",
)
def check_dev_mode(inputs: LintInput) -> Iterator[Finding]:
    """Find the flag, the variables, and containers without a command, as dev mode is the default of the image."""
    for server in inputs.servers:
        text, help_text = f"{server.manifest} runs Vault in dev mode", "run `vault server -config=/vault/config`"
        for command, span in commands(server.container):
            if _DEV.search(command):
                yield Finding(text, span, help=help_text, subject=server.manifest)
        if variable := server.env("VAULT_DEV_ROOT_TOKEN_ID", "VAULT_DEV_LISTEN_ADDRESS", "BAO_DEV_ROOT_TOKEN_ID"):
            yield Finding(text, variable[1], help=help_text, subject=server.manifest)
        if not items(server.container.get("command")) and not items(server.container.get("args")):
            yield Finding(text, server.container.at("image"), help=help_text, subject=server.manifest)


_SWITCHES = {
    "raw_storage_endpoint": "exposes the raw storage",
    "introspection_endpoint": "exposes internals of the server",
    "ui": "opens another access path",
    "enable_response_header_hostname": "exposes the servers' names",
}


@rule(
    "VLT147",
    "unneeded endpoint or debug logging",
    "The raw storage endpoint, the introspection endpoint, the UI or debug logging is enabled. They "
    "expose data or open another access path.",
    fix="Remove the setting; enable it only while it is required. The UI is accepted if the spec has `ui: true`.",
)
def check_settings(inputs: LintInput) -> Iterator[Finding]:
    """Find these settings, and log levels that include requests."""
    for config, server in inputs.configurations:
        spec = inputs.find_spec(config)
        for name, why in _SWITCHES.items():
            value, span = config.value(name)
            if span and is_true(value):
                kind = Accepted if name == "ui" and spec and spec.ui else Finding
                yield kind(
                    f"`{name}` of {config.manifest} {why}", span, help=f"remove `{name}`", subject=config.manifest
                )
        value, span = config.value("log_level")
        if server is not None and (variable := server.env("VAULT_LOG_LEVEL", "BAO_LOG_LEVEL")):
            value, span = variable
        if span and str(value).lower() in {"debug", "trace"}:
            text = f"the log level of {config.manifest} is {value}"
            yield Finding(text, span, help="use info", subject=config.manifest)


_OPENBAO_SWITCHES = {
    "disable_unauthed_generate_root_endpoints": "generate-root",
    "disable_unauthed_rekey_endpoints": "rekey",
}


@rule(
    "VLT164",
    "recovery endpoints differ from the spec",
    "From Vault 2.0 and OpenBao 2.5.3 on, `sys/generate-root` and `sys/rekey` require a token. If they are opened, "
    "everybody can cancel a running attempt. If `sys/generate-root` stays closed in a cluster without administrators, "
    "the recovery keys cannot make a root token, and the restore drill fails.",
    fix="Declare `administrators` or `unauthenticated_generate_root` in the cluster spec, and render it again.",
)
def check_recovery_endpoints(inputs: LintInput) -> Iterator[Finding]:
    """Compare the endpoints that are open without a token with those that the spec needs; without one, none."""
    for config, _ in inputs.configurations:
        spec, manifest = inputs.find_spec(config), config.manifest
        needed = configuration(spec, 0) if spec else {}
        listener = mapping(mapping(needed.get("listener")).get("tcp"))
        wanted = {*items(needed.get("enable_unauthenticated_access"))}
        wanted |= {endpoint for name, endpoint in _OPENBAO_SWITCHES.items() if listener.get(name) is False}
        opened = dict(_find_open_endpoints(config))
        for endpoint, span in opened.items():
            text, help_text = f"{manifest} allows `{endpoint}` without a token", "remove it, and use a login instead"
            yield (Accepted if endpoint in wanted else Finding)(text, span, help=help_text, subject=manifest)
        for endpoint in sorted(wanted - opened.keys()):
            text = f"{manifest} requires a token for `{endpoint}`, which the spec needs without one"
            yield Finding(text, config.head, help="render the spec again", subject=manifest)


def _find_open_endpoints(config: Configuration) -> Iterator[tuple[str, Span]]:
    value, span = config.value("enable_unauthenticated_access")
    if span is not None:
        yield from ((str(endpoint), span) for endpoint in ([value] if isinstance(value, str) else items(value)))
    for block in config.blocks("listener"):
        for name, endpoint in _OPENBAO_SWITCHES.items():
            if block.get(name) is not None and not is_true(block.get(name)):
                yield endpoint, block.at(name)


_SINKS = ("prometheus_retention_time", "dogstatsd_addr", "statsd_address", "statsite_address", "circonus_api_token")


@rule(
    "VLT140",
    "metrics off",
    "Without metrics, lost leaders, slow commits and growing leases are not noticed.",
    fix='Add `telemetry { prometheus_retention_time = "24h" }`.',
)
def check_telemetry(inputs: LintInput) -> Iterator[Finding]:
    """Check that metrics are enabled."""
    for config, _ in inputs.configurations:
        if not any(
            section.get(name) not in (None, "0s", 0) for section, _ in config.sections("telemetry") for name in _SINKS
        ):
            help_text = 'add `telemetry { prometheus_retention_time = "24h" }`'
            yield Finding(f"{config.manifest} has no `telemetry`", config.head, help=help_text, subject=config.manifest)


_OPEN = {
    "telemetry": "unauthenticated_metrics_access",
    "profiling": "unauthenticated_pprof_access",
    "inflight_requests_logging": "unauthenticated_in_flight_requests_access",
}


@rule(
    "VLT141",
    "metrics without authentication",
    "Metrics, profiles or running requests are available without a token.",
    fix="Remove the setting, and use a token for the Datadog Agent.",
)
def check_open_metrics(inputs: LintInput) -> Iterator[Finding]:
    """Find settings that allow access without a token."""
    for config, _ in inputs.configurations:
        for block in config.blocks("listener"):
            for section, name in _OPEN.items():
                for settings, span in block.several(section):
                    if is_true(settings.get(name)):
                        text = f"a listener of {config.manifest} has {name}"
                        help_text = "use a token for the Agent, with a policy that reads sys/metrics"
                        yield Finding(text, span, help=help_text, subject=config.manifest)
