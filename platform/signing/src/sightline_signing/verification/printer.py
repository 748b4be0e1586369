"""Prints verdicts, for people or as JSON."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostic_printer import render
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs import log
from sightline_core.outputs.times import format_timestamp
from sightline_signing.predicates import name_predicate_type

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_signing.verification.results import Claim, Verdict


def print_verdicts(verdicts: Sequence[Verdict], console: Console, *, as_json: bool = False) -> ExitCode:
    """Print the verdicts, and return the exit code.

    Without `as_json`, stdout has the artifacts, one a line, only if all are verified: a pipe loses the exit code.
    """
    verified = bool(verdicts) and all(verdict.verified for verdict in verdicts)
    if as_json:
        data = {"verified": verified, "artifacts": [describe_verdict(verdict) for verdict in verdicts]}
        findings = [replace(finding, label=verdict.artifact) for verdict in verdicts for finding in verdict.findings]
        console.out(dumps(envelope(data, findings)), end="")
    else:
        for verdict in verdicts:
            _print_verdict(verdict, console)
        if verified and not console.results_visible:
            for verdict in verdicts:
                console.out(verdict.artifact)
    return ExitCode.OK if verified else ExitCode.FAILED


def describe_verdict(verdict: Verdict) -> dict[str, Any]:
    """Return a verdict for JSON, without its findings."""
    claims = [
        {
            "type": name_predicate_type(claim.predicate_type),
            "signers": claim.signers,
            "identity": claim.identity,
            "time": claim.time and format_timestamp(claim.time),
            "legacy": claim.legacy,
            "where": claim.where,
            "certificate": dict(claim.certificate),
        }
        for claim in verdict.claims
    ]
    described = {"artifact": verdict.artifact, "digest": verdict.digest, "verified": verdict.verified}
    return {**described, "rules": verdict.rules, "claims": claims}


def _print_verdict(verdict: Verdict, console: Console) -> None:
    name = log.visible(verdict.artifact)
    if verdict.verified:
        noun = "rules" if len(verdict.rules) > 1 else "rule"
        rules = f"{noun} {', '.join(verdict.rules)}"
        console.note(f"{console.paint('verified', 'green')} {name} ({rules})")
        for line in sorted({_describe_claim(claim) for claim in verdict.claims}, key=_put_signatures_first):
            console.note(f"  {line}")
    else:
        console.note(f"{console.paint('refused', 'red')} {name}")
    # One by one, because `render` sorts by code, and the most useful reason is the first.
    for finding in verdict.findings:
        console.notes("\n" + render([finding], {}, color=console.color_err, width=console.width).rstrip())


def _describe_claim(claim: Claim) -> str:
    kind = ("legacy " if claim.legacy else "") + name_predicate_type(claim.predicate_type)
    who = claim.identity if claim.certificate else f"key {claim.identity[:12]}"
    when = f"at {format_timestamp(claim.time)}" if claim.time else "without a verified time"
    return log.visible(f"{kind} by {', '.join(claim.signers)} ({who}) {when}")


def _put_signatures_first(line: str) -> tuple[bool, str]:
    return not line.startswith(("signature ", "legacy signature ")), line
