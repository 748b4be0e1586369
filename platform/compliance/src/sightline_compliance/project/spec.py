"""The fields of `compliance.yaml`."""

from collections.abc import Mapping
from dataclasses import field
from datetime import date, datetime
from fnmatch import fnmatchcase
from typing import Annotated, Literal

from sightline_compliance.frameworks import FRAMEWORKS
from sightline_compliance.project.development_spec import Development
from sightline_compliance.project.operations_spec import Operations
from sightline_compliance.project.time_values import AS_AGE, AS_DAY, parse_time
from sightline_core.spec import Doc, Parsed, Pattern, Range, spec_class

VERSION = "sightline/compliance/v1"
SYSTEM_FIELDS = {
    "datadog": ("operations.datadog",),
    "github": ("development.github",),
    "kubernetes": ("operations.clusters", "operations.eks"),
    "vault": ("operations.vault",),
}
"""The systems that a project may not have, with the fields that configure each."""

Day = Annotated[date, AS_DAY]
Words = Annotated[str, Pattern(r"\s*\S[\s\S]*", why="it is empty", help="write a text")]
File = Annotated[str, Pattern(r"[^\x00\n]+", help="write a path, relative to this file")]


@spec_class
class Key:
    """A key that signs evidence."""

    public: Annotated[File, Doc("The public key in PEM: ECDSA P-256 or Ed25519.")]
    private: Annotated[
        File,
        Doc(
            "The private key's file (mode 600), or awskms:///alias/NAME or awskms:///ARN. A KMS key must be "
            "ECC_NIST_P256, and needs kms:Sign and the extra `vault`. Only `run` uses it."
        ),
    ] = ""
    not_after: Annotated[
        datetime | None, Parsed(parse_time), Doc("Evidence of a later time that this key signed is rejected.")
    ] = None


@spec_class
class CheckSettings:
    """The settings of one check."""

    max_age: Annotated[int | None, AS_AGE, Doc("How long its evidence counts. Built-in checks have 2d or 7d.")] = None
    not_applicable: Annotated[
        Words, Doc("Why it is switched off. Its controls then need an equivalent to be proven.")
    ] = ""


@spec_class
class Declaration:
    """A person's statement that controls are implemented, or planned."""

    controls: Annotated[tuple[str, ...], Range(least=1), Doc("Such as iso27001:A.5.1.")]
    owner: Annotated[Words, Doc("Who answers for the statement.")]
    statement: Annotated[Words, Doc("What is done.")]
    date: Annotated[Day, Doc("When the owner confirmed it. It counts from this day.")]
    expires: Annotated[Day, Doc("The last day on which it counts, in UTC. `status` reminds you 30 days before.")]
    documents: Annotated[
        tuple[File, ...], Doc("Files that support it. With FILE@sha256:DIGEST, it counts only for that content.")
    ] = ()
    planned: Annotated[bool, Doc("The controls are not implemented yet, and are due on the day of `expires`.")] = False


@spec_class
class Justification:
    """Why controls apply, or why they do not."""

    controls: Annotated[tuple[str, ...], Range(least=1), Doc("Such as iso27001:A.7.1 or iso27001:A.7.*.")]
    justification: Words


@spec_class
class ComplianceSpec:
    """What is assessed, where its evidence is, and what people declare."""

    system: Annotated[Words, Doc("The name of what is assessed. Evidence about another name is rejected.")]
    keys: Annotated[
        tuple[Key, ...], Range(least=1), Doc("The trusted keys. The last one with `private` that is not retired signs.")
    ]
    description: Annotated[str, Doc("The scope, for the report.")] = ""
    frameworks: Annotated[
        tuple[Literal["iso27001", "ssdf", "samm"], ...], Range(least=1), Doc("The frameworks in scope.")
    ] = FRAMEWORKS  # type: ignore[assignment]  # the same names
    evidence: Annotated[File, Doc("The folder of the signed evidence.")] = "evidence"
    plugins: Annotated[tuple[File, ...], Doc("Python files with further checks, or folders of them.")] = ()
    checks: Annotated[
        Mapping[str, CheckSettings], Doc("By check, or by a pattern such as vault-*. The last match wins.")
    ] = field(default_factory=dict)
    absent: Annotated[
        tuple[Literal["datadog", "github", "kubernetes", "vault"], ...], Doc("Systems that the project does not have.")
    ] = ()
    declarations: tuple[Declaration, ...] = ()
    exclusions: Annotated[tuple[Justification, ...], Doc("Controls that do not apply. The last match wins.")] = ()
    inclusions: Annotated[tuple[Justification, ...], Doc("Why controls apply, such as a risk or a contract.")] = ()
    development: Development = field(default_factory=Development)
    operations: Operations = field(default_factory=Operations)

    def find_settings(self, check: str) -> CheckSettings:
        """Return the settings of a check; for each field, the last entry that matches and has it wins."""
        matching = [entry for pattern, entry in reversed(list(self.checks.items())) if fnmatchcase(check, pattern)]
        return CheckSettings(
            max_age=next((entry.max_age for entry in matching if entry.max_age), None),
            not_applicable=next((entry.not_applicable.strip() for entry in matching if entry.not_applicable), ""),
        )
