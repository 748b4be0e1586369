"""`sightline journeys kubernetes`."""

import os
import re
from collections.abc import Mapping, Sequence
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.diagnostics import has_errors
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_synthetics.check_model import Check
from sightline_synthetics.commands import options
from sightline_synthetics.settings import DATABASE_VARIABLE

_MAX_APPLY_BYTES = 200 * 1024
"""`kubectl apply` copies an object into an annotation, which may have 256 KiB."""
_SECRET_VARIABLE = re.compile(rf"(.*_)?(KEY|TOKEN|PASSWORD|SECRET)|{DATABASE_VARIABLE}", re.IGNORECASE)


class _Matching(click.ParamType[str]):
    def __init__(self, name: str, pattern: str, fix: str) -> None:
        self.name, self._pattern, self._fix = name, pattern, fix

    def convert(self, value: object, param: click.Parameter | None, ctx: click.Context | None) -> str:
        if not re.fullmatch(self._pattern, str(value), re.DOTALL):
            self.fail(self._fix, param, ctx)
        return str(value)


def _name(first: str, max_length: int, inner: str = "-") -> _Matching:
    pattern = f"[{first}]([a-z0-9{inner}]{{0,{max_length - 2}}}[a-z0-9])?"
    return _Matching(
        "name", pattern, f"use at most {max_length} lower-case letters, digits and -, such as `web-journeys`"
    )


_SECRET = _name("a-z0-9", 253, ".-")


@click.command("kubernetes")
@click.argument("names", nargs=-1)
@click.option(
    "--image",
    required=True,
    type=_Matching("image", r"\S+", "use NAME:TAG@sha256:DIGEST"),
    help="Image built from synthetics/Dockerfile, best with its digest.",
)
# The name of a StatefulSet is part of a label of its pods, which leaves it 52 characters.
@click.option("--name", type=_name("a-z", 52), default="journeys", show_default=True, help="Name of the objects.")
@click.option("--namespace", type=_name("a-z0-9", 63), default="default", show_default=True, help="Their namespace.")
@options.directory_option
@click.option("--include", multiple=True, metavar="GLOB", help="Add these files to the ConfigMap; repeatable.")
@options.tag_option
@options.target_option
@options.location_option
@options.browsers_option
@click.option("--replicas", type=click.IntRange(1, 100), default=1, show_default=True, help="Number of runners.")
@click.option("--database-secret", type=_SECRET, help="Secret with the URL of PostgreSQL as `url`.")
@click.option("--secret", "secrets", type=_SECRET, multiple=True, help="Secret with variables; repeatable.")
@click.option(
    "--file-secret", "file_secrets", type=_SECRET, multiple=True, help="Secret with files for --dir; repeatable."
)
@click.option(
    "--env",
    "variables",
    type=_Matching("name=value", r"[A-Za-z_][A-Za-z0-9_]*=.*", "use NAME=VALUE"),
    multiple=True,
    help="Environment variable, such as DD_SITE; repeatable.",
)
@click.option(
    "--storage",
    type=_Matching("size", "[1-9][0-9]{0,5}[MGT]i?", "use a size such as 5Gi"),
    default="5Gi",
    show_default=True,
    help="Volume of each runner, for its send queue and evidence.",
)
def kubernetes(
    *,
    names: tuple[str, ...],
    image: str,
    name: str,
    namespace: str,
    directory: Path | None,
    include: tuple[str, ...],
    tags: tuple[str, ...],
    target: str,
    location: str,
    browsers: int,
    replicas: int,
    database_secret: str | None,
    secrets: tuple[str, ...],
    file_secrets: tuple[str, ...],
    variables: tuple[str, ...],
    storage: str,
) -> int:
    """Print the Kubernetes manifests that run `serve` with a directory.

    NAMES are those to run; default: all. Exit code 2 if a file has errors, 3 if nothing would run.
    """
    if replicas > 1 and not database_secret:
        why = "each would make every scheduled run"
        raise SightlineError("several runners need PostgreSQL", why=why, help="use --database-secret NAME")
    options.check_location(location)
    environment = _read_variables(variables)
    catalog = options.read_catalog(directory)
    from sightline_core import yaml_writer
    from sightline_synthetics.catalog import find_directory, select_checks
    from sightline_synthetics.schedule.kubernetes import Deployment, render_objects
    from sightline_synthetics.schedule.maintenance import load_maintenance

    console, directory = Console.detect(), find_directory(os.environ, directory)
    maintenance = load_maintenance(directory, catalog.checks.values())
    findings = (*catalog.findings, *maintenance.findings)
    console.findings(findings, {**catalog.sources, **maintenance.sources})
    if has_errors(findings):
        return ExitCode.ERROR
    checks = [check for check in select_checks(catalog, names, tags) if check.runs_at(location)]
    if not checks:
        console.note(f"nothing to schedule at the location `{location}` in {directory}")
        return ExitCode.NOTHING
    _check_target(target or environment.get("SIGHTLINE_TARGET", ""), checks, console)
    environment |= _choose_env(environment, directory, location, console)
    chosen = [*(f"--tag={tag}" for tag in tags), *([f"--target={target}"] if target else []), *names]
    deployment = Deployment(
        name=name,
        namespace=namespace,
        image=image,
        files=_read_files(directory, include, console),
        arguments=[f"--location={location}", *chosen],
        replicas=replicas,
        browsers=browsers,
        environment=environment,
        secrets=secrets,
        file_secrets=file_secrets,
        database_secret=database_secret or "",
        storage=storage,
    )
    console.out(yaml_writer.dump(*render_objects(deployment)), end="")
    return ExitCode.OK


def _read_variables(variables: Sequence[str]) -> dict[str, str]:
    from sightline_datadog.sites import check_address, check_site

    environment = {name: value for name, _, value in (variable.partition("=") for variable in variables)}
    for name, value in environment.items():
        if name in {"DD_SITE", "DATADOG_SITE"} and value.strip():
            check_site(value.strip(), where=f"--env {name}")
        if name in {"DD_HOST", "DATADOG_HOST"}:
            check_address(value.strip())
        if _SECRET_VARIABLE.fullmatch(name):
            fix = "put it into a Secret, and use --secret or --database-secret"
            raise SightlineError("refused to write a secret into a manifest", where=f"--env {name}", help=fix)
    return environment


def _choose_env(variables: Mapping[str, str], directory: Path, location: str, console: Console) -> dict[str, str]:
    """Return the variable with the project's environment, since a pod has no project to read it from.

    It is DD_ENV, so that a Secret's SIGHTLINE_ENV still comes first.
    """
    from sightline_synthetics.runner_env import ENV_VARIABLE, RunnerTags
    from sightline_telemetry.settings import DEFAULT_ENV, read_env_variables

    tags = RunnerTags.find(directory, location, console)
    if tags.project is None:
        return {}
    chosen = tags.choose("", variables)
    chosen.require_one(f"--env {ENV_VARIABLE}=")
    tags.announce(chosen, console, f"--env {ENV_VARIABLE}=NAME")
    if read_env_variables(variables) or chosen.value in {"", DEFAULT_ENV}:
        return {}
    return {"DD_ENV": chosen.value}


def _check_target(target: str, checks: Sequence[Check], console: Console) -> None:
    from sightline_core.http_client import is_http_url, without_credentials

    shown = without_credentials(target)
    if target and not is_http_url(target):
        raise SightlineError("invalid URL of the target", where=shown, help="use http://HOST:PORT")
    if shown != target:
        fix = "put it into a Secret as SIGHTLINE_TARGET, and use --secret"
        raise SightlineError("refused to write a URL with credentials into a manifest", where=shown, help=fix)
    if not target and (lacking := [check.name for check in checks if check.kind == "journey" and not check.target]):
        console.warn(f"no target for {', '.join(lacking)}: use --target, unless a Secret has SIGHTLINE_TARGET")


def _read_files(directory: Path, include: Sequence[str], console: Console) -> Mapping[str, bytes]:
    from sightline_synthetics.schedule.kubernetes import read_bundle

    bundle = read_bundle(directory, include)
    if bundle.private:
        console.warn(f"private keys are left out: {', '.join(bundle.private)}; mount them with --file-secret")
    if bundle.others:
        more = f" and {len(bundle.others) - 5} more" if len(bundle.others) > 5 else ""
        console.note(f"left out: {', '.join(bundle.others[:5])}{more}; --include adds files")
    if sum(map(len, bundle.files.values())) > _MAX_APPLY_BYTES:
        console.note("the ConfigMap is large: use `kubectl apply --server-side`")
    return bundle.files
