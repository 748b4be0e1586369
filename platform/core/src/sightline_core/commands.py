"""The sub-commands of `sightline`, which are imported only when called, because some take seconds to import."""

from collections.abc import Callable
from importlib import import_module
from typing import TYPE_CHECKING, Any, NamedTuple

import click

from sightline_core.suggestions import did_you_mean

if TYPE_CHECKING:
    from importlib.metadata import EntryPoint

GROUP = "sightline.commands"
"""The entry-point group for commands of other distributions."""


class Command(NamedTuple):
    """A command: its import path, its help, and the extra that it needs."""

    target: str
    help: str
    extra: str = ""

    def load(self) -> Any:
        """Import the command."""
        module, _, attribute = self.target.partition(":")
        return getattr(import_module(module), attribute)


COMMANDS = {
    "audit": Command("sightline_audit.commands.audit:command", "Find the monitors that cannot fire.", "datadog"),
    "canary": Command("sightline_slo.commands._canary:main", "Judge a new version against the stable one."),
    "check": Command("sightline_project.commands.check:command", "Validate and test the whole project, offline."),
    "compliance": Command("sightline_compliance.cli:main", "Assess controls by signed evidence.", "compliance"),
    "dashboards": Command("sightline_dashboards.cli:main", "List and compile dashboards."),
    "datadog": Command("sightline_datadog.cli:main", "Check, test and import Datadog objects as files."),
    "demo": Command("sightline_demo.cli:main", "Run the shop, break it, and show the alert and the recovery.", "demo"),
    "doctor": Command("sightline_audit.commands.doctor:command", "Check that a page would reach somebody."),
    "drift": Command("sightline_project.commands.push:drift", "Show changes made in Datadog, outside of the project."),
    "drill": Command("sightline_drills.cli:main", "Start faults, and check that the right monitors alert in time."),
    "eks": Command("sightline_eks.cli:main", "Render, check and bootstrap EKS clusters.", "eks"),
    "init": Command("sightline_project.commands.init:command", "Start a project: SLOs, a dashboard and a workflow."),
    "investigate": Command(
        "sightline_investigation.cli:main", "Find an alert's cause; --watch sends it to your chat.", "investigate"
    ),
    "journeys": Command(
        "sightline_synthetics.cli:journeys", "Run and schedule browser journeys and probes.", "browser"
    ),
    "kube": Command("sightline_kube.cli:main", "Check Kubernetes manifests, network policies and runbooks."),
    "load": Command("sightline_synthetics.cli:load", "Run load tests.", "load"),
    "local": Command("sightline_local.cli:main", "Run the local Datadog-compatible backend.", "local"),
    "plan": Command("sightline_project.commands.push:plan", "Show what a push would change."),
    "push": Command("sightline_project.commands.push:push", "Make Datadog match the project."),
    "render": Command("sightline_project.commands.render:command", "Write the project's rules for Prometheus."),
    "rule": Command("sightline_core.rule_command:main", "Explain the code of a finding."),
    "run": Command("sightline_testing.run.cli:command", "Run tests or a server, and check their telemetry.", "local"),
    "sbom": Command("sightline_signing.cli:sbom", "Create, compare and scan software bills of materials.", "sbom"),
    "schema": Command("sightline_project.commands.schema:command", "List a spec's fields, or print its JSON Schema."),
    "secops": Command("sightline_secops.cli:main", "Find attacks in audit logs.", "secops"),
    "sign": Command("sightline_signing.cli:sign", "Sign images and files, and attach attestations.", "signing"),
    "signing": Command("sightline_signing.cli:signing", "Create, check and render a signing policy.", "signing"),
    "slo": Command("sightline_slo.cli:main", "Compile and test SLOs, and show their status."),
    "slsa": Command("sightline_signing.cli:slsa", "Write provenance, and find the SLSA level.", "signing"),
    "vault": Command("sightline_vault.cli:main", "Deploy, configure, back up and restore a Vault cluster.", "vault"),
    "verify": Command("sightline_signing.cli:verify", "Verify images, files and releases against a policy.", "signing"),
}
SECTIONS = {
    "Start": ("demo", "audit", "init"),
    "Projects": ("check", "plan", "push", "drift", "render", "doctor"),
    "Tests, releases and incidents": ("run", "canary", "investigate"),
    "Areas": ("slo", "dashboards", "journeys", "load", "drill", "datadog", "local"),
    "Platform": ("eks", "vault", "kube", "signing", "sign", "verify", "slsa", "sbom", "compliance", "secops"),
    "Reference": ("rule", "schema"),
}
"""The groups of the help."""

FIND_DECLARED = Command("sightline_project.compiler:find_declared", "Compile all parts of a project name.")
"""For the `push` of one area, which cannot import the others."""


def registered() -> dict[str, EntryPoint]:
    """Return the commands of other distributions by name."""
    # Imported here, because it takes 40 ms.
    from importlib.metadata import entry_points

    return {point.name: point for point in entry_points(group=GROUP)}


class LazyGroup(click.Group):
    """A group whose commands are imported when one of them is called."""

    find: Callable[[], dict[str, EntryPoint]] = staticmethod(registered)
    """Returns the commands of other distributions; tests replace it."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        """List all commands without importing them."""
        del ctx
        return sorted({*COMMANDS, *self.find()})

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        """Import and return a command; None if it does not exist."""
        del ctx
        entry = COMMANDS.get(cmd_name) or self.find().get(cmd_name)
        if entry is None:
            return None
        command = entry.load()
        if not isinstance(command, click.Command):
            raise TypeError(f"`{cmd_name}`: {command!r} is not a click command")
        return command

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Resolve a command; for an unknown one, suggest a similar name."""
        if self.get_command(ctx, args[0]) is None and (near := did_you_mean(args[0], self.list_commands(ctx))):
            ctx.fail(f"No such command {args[0]!r}. Did you mean {near!r}?")
        return super().resolve_command(ctx, args)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the list of commands; those of other distributions name their distribution."""
        del ctx
        others = {name: f"from {point.dist.name}" if point.dist else "" for name, point in self.find().items()}
        sections = {title: [(name, COMMANDS[name].help) for name in names] for title, names in SECTIONS.items()}
        sections["Plugins"] = sorted(row for row in others.items() if row[0] not in COMMANDS)
        write_sections(formatter, sections, max(map(len, COMMANDS)))


def write_sections(formatter: click.HelpFormatter, sections: dict[str, list[tuple[str, str]]], width: int) -> None:
    """Write the names and summaries of commands under their titles; `width` is that of the column of names."""
    for title, rows in sections.items():
        if rows:
            with formatter.section(title):
                formatter.write_dl([(name.ljust(width), text) for name, text in rows])
