"""The options and the steps that the commands of `sightline sign` share."""

import os
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs import shell
from sightline_signing.commands._options import json_option, make_password_prompt, policy_option, require_policy
from sightline_signing.predicates import name_predicate_type

if TYPE_CHECKING:
    from sightline_signing.cosign.model import Artifact, Job, Predicate, Signed
    from sightline_signing.cosign.sign_and_verify import Signing
    from sightline_signing.policy.model import Policy


@dataclass(frozen=True, slots=True)
class Options:
    """The values of `signing_options`."""

    policy_file: Path
    signer: str
    token_file: Path | None
    dry_run: bool
    as_json: bool


def signing_options[F: "Callable[..., Any]"](command: F) -> F:
    """Add the options of `Options` to a command."""
    for option in (
        json_option,
        click.option("--dry-run", is_flag=True, help="Print the commands of cosign, and sign nothing."),
        click.option(
            "--token-file",
            type=click.Path(path_type=Path),
            metavar="FILE",
            help="An OpenID Connect token for the audience `sigstore`. Default: SIGSTORE_ID_TOKEN, or GitHub's.",
        ),
        click.option(
            "--signer", default="", metavar="NAME", help="A signer of the policy. Default: the one that fits."
        ),
        policy_option,
    ):
        command = option(command)
    return command


def sign_artifacts(
    find: Callable[[Policy], Iterable[Artifact]],
    options: Options,
    *,
    predicate: Predicate | None = None,
    legacy: bool = False,
) -> int:
    """Check all artifacts, then sign each; print the results, and return the exit code."""
    from sightline_signing.cosign.codes import RefusalError
    from sightline_signing.cosign.program import find_cosign
    from sightline_signing.cosign.sign_and_verify import Signing
    from sightline_signing.cosign.tokens import TokenSource

    console = Console.detect()
    policy = require_policy(options.policy_file, console, as_json=options.as_json)
    tokens, ask = TokenSource(options.token_file, os.environ), make_password_prompt()
    signing = Signing(policy, find_cosign(os.environ), tokens, lambda: datetime.now(UTC), console.note, ask)
    done: list[dict[str, Any]] = []
    findings = []
    try:
        artifacts = {(str(artifact), artifact.tag if legacy else ""): artifact for artifact in find(policy)}.values()
        name, dry_run = options.signer, options.dry_run
        jobs = [
            job
            for artifact in artifacts
            for job in signing.plan(artifact, predicate, name=name, legacy=legacy, dry_run=dry_run)
        ]
        if dry_run:
            _print_commands(signing, jobs, console, as_json=options.as_json)
            return ExitCode.OK
        for job in jobs:
            done.append(_report(signing.perform(job), console, as_json=options.as_json))  # noqa: PERF401 - kept after a refusal
    except RefusalError as refusal:
        findings.append(refusal.finding)
    if options.as_json:
        console.out(dumps(envelope({"signed": done}, findings)), end="")
    else:
        console.findings(findings, {})
    return ExitCode.FAILED if findings else ExitCode.OK


def _print_commands(signing: Signing, jobs: Sequence[Job], console: Console, *, as_json: bool) -> None:
    planned = [(job, signing.list_commands(job, Path("TMP"))) for job in jobs]
    if as_json:
        data = [{"artifact": str(job.artifact), "signer": job.signer.name, "commands": lines} for job, lines in planned]
        console.out(dumps(envelope({"planned": data})), end="")
        return
    for job, lines in planned:
        console.note(f"would sign {job.artifact} as {job.signer.name}")
        for line in lines:
            console.out(shell.command(*line))
    console.note("nothing was signed; TMP is a temporary folder with the parts of the trust file, and the new bundle")


def _report(signed: Signed, console: Console, *, as_json: bool) -> dict[str, Any]:
    job, kind = signed.job, name_predicate_type(signed.job.kind)
    if not as_json:
        action = f"attested {kind} of" if job.predicate else "signed"
        console.out(f"{console.paint(action, 'green', product=True)} {job.artifact} as {job.signer.name}")
        console.note(f"  by {signed.identity}")
        console.note(f"  in {signed.where}{' and the legacy .sig' if job.legacy else ''}")
        for reason in signed.missing:
            console.note(f"  the policy is not yet met: {reason}")
    return {
        "artifact": str(job.artifact),
        "digest": job.artifact.digest,
        "type": kind,
        "signer": job.signer.name,
        "identity": signed.identity,
        "bundle": signed.where,
        "legacy": job.legacy,
        "missing": signed.missing,
    }
