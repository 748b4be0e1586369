"""The fields of `admission` in a policy file."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from typing import Annotated, Literal

from sightline_core.spec import Doc, Parsed, Pattern, spec_class
from sightline_signing.policy.patterns import parse_repositories


@spec_class
class Tuf:
    """The TUF repository from which Kyverno reads the trusted root of a private Sigstore."""

    mirror: Annotated[str, Pattern(r"https?://[!-~]+", help="write a URL"), Doc("The URL that Kyverno connects to.")]
    root: Annotated[str, Doc("The file with its first `root.json`.")]


@spec_class
class Admission:
    """What a cluster admits. Namespaces that are not named are not checked."""

    namespaces: Annotated[Mapping[str, Literal["audit", "enforce"]], Doc("The mode of each namespace.")] = field(
        default_factory=dict
    )
    on_failure: Annotated[
        Literal["deny", "allow"], Doc("What happens to a pod in an enforced namespace if it cannot be checked.")
    ] = "deny"
    kyverno: Annotated[str, Doc("The version of Kyverno in the cluster.")] = "1.18.2"
    exempt: Annotated[
        tuple[Annotated[str, Parsed(parse_repositories)], ...],
        Doc("Patterns for repositories that need no rule. A rule that matches them still applies."),
    ] = ()
    pull_secrets: Annotated[
        tuple[Annotated[str, Pattern("[a-z0-9]([a-z0-9.-]*[a-z0-9])?", help="use the name of a secret")], ...],
        Doc("Secrets in Kyverno's namespace with which it reads private registries."),
    ] = ()
    tuf: Tuf | None = None
