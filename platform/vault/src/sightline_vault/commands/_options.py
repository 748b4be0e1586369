"""Options that several commands share, and the reading of their spec."""

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.diagnostics import Diagnostic
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_vault.client.options import client_options, secret_file

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_vault.configuration.plan_request import PlanRequest
    from sightline_vault.model import VaultClusterSpec

spec_argument = click.argument("spec", type=click.Path(exists=True, dir_okay=False, path_type=Path))
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")
statsd_option = click.option(
    "--statsd", metavar="ADDRESS", help="DogStatsD address, or '' for none. Default: the Agent's Service."
)
rights_option = click.option(
    "--rights", is_flag=True, help="Print the Vault policy that this command requires, and exit."
)


def _reviewers(_context: click.Context, _option: click.Parameter, value: tuple[str, ...]) -> dict[str, Path]:
    files = {}
    for text in value:
        cluster, equals, file = text.partition("=")
        if not (cluster and equals and file):
            raise click.BadParameter(f"`{text}` is not CLUSTER=FILE")
        files[cluster] = Path(file)
    return files


def configuration_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add the spec, the client options, and the options for deletions and token reviewers."""
    for option in (
        json_option,
        click.option(
            "--reviewer",
            "reviewers",
            multiple=True,
            metavar="CLUSTER=FILE",
            callback=_reviewers,
            help="Token reviewer JWT of a Kubernetes cluster. Repeatable.",
        ),
        click.option(
            "--allow-destroy",
            "destroy",
            multiple=True,
            metavar="NAME",
            help="Allow --prune to delete this mount, key or audit device. Repeatable.",
        ),
        click.option("--prune", is_flag=True, help="Delete what is not in the spec."),
        client_options,
        spec_argument,
    ):
        command = option(command)
    return command


def load_spec(path: Path, console: Console, *, as_json: bool = False, partial: bool = False) -> VaultClusterSpec:
    """Return the spec; see `load_spec_with_findings`."""
    return load_spec_with_findings(path, console, as_json=as_json, partial=partial)[0]


def load_spec_with_findings(
    path: Path, console: Console, *, as_json: bool = False, partial: bool = False
) -> tuple[VaultClusterSpec, str, list[Diagnostic]]:
    """Return the spec, its text and its warnings. If it has errors, print them and exit with code 1.

    With `partial`, the sections that deploy servers may be missing.

    Raises:
        SightlineError: The file cannot be read.
    """
    # Imported here, as `--help` does not need it.
    from sightline_vault.model import read_spec, spec_file_text
    from sightline_vault.model.partial_spec import read_partial_spec

    text = spec_file_text(path)
    spec, findings = (read_partial_spec if partial else read_spec)(text, str(path))
    if spec is not None:
        return spec, text, findings
    if as_json:
        console.out(dumps(envelope(None, findings)), end="")
    else:
        console.findings(findings, {str(path): text})
    raise click.exceptions.Exit(ExitCode.FAILED)


def build_request(
    spec: Path,
    console: Console,
    *,
    as_json: bool,
    reviewers: Mapping[str, Path] | None = None,
    prune: bool = False,
    destroy: tuple[str, ...] = (),
) -> PlanRequest:
    """Read the spec and the token reviewers' JWTs. If the spec has errors, print them and exit.

    Raises:
        SightlineError: A file cannot be read.
    """
    from sightline_vault.configuration.plan_request import PlanRequest

    tokens = {cluster: secret_file(file) for cluster, file in (reviewers or {}).items()}
    model, text, findings = load_spec_with_findings(spec, console, as_json=as_json, partial=True)
    return PlanRequest(str(spec), text, model, tuple(findings), tokens, prune, destroy)
