"""Reads a folder of specs.

FOLDER/NAME.yaml            one spec for each environment
FOLDER/hub.yaml             the spec of the hub, or the addresses of a hub elsewhere
FOLDER/vault.yaml           the user's part of Vault's spec
FOLDER/signing.yaml         optional: the signing policy that specs name
FOLDER/versions.yaml        optional: entries that replace those of the table of versions
FOLDER/images.lock          the digests, written by `sightline eks lock`
FOLDER/outputs/NAME.json    the outputs of a deployed stack, as `aws cloudformation describe-stacks` prints them
FOLDER/outputs/ca.crt       the certificate of the hub's CA, written by `sightline eks bootstrap`
"""

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Annotated

from sightline_aws.reader import read_needs
from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span, has_errors, ordered
from sightline_core.errors import SightlineError
from sightline_core.files import YAML, read_text
from sightline_core.spec import Codes, Pattern, Spec, read_spec_text, spec_class
from sightline_core.yaml_document import Located, load_all
from sightline_eks.model import external_hub, versions
from sightline_eks.model.certificates import extract_certificates
from sightline_eks.model.external_hub import ExternalHub, ExternalHubSpec
from sightline_eks.model.fleet import Fleet, Member
from sightline_eks.model.network_validation import validate_networks
from sightline_eks.model.spec import VERSION, EnvironmentSpec
from sightline_eks.model.unused_pins import find_unused_pins
from sightline_eks.model.validation import CONFLICT, validate
from sightline_signing.policy.loader import read_policy
from sightline_signing.policy.model import Policy

LOCK, LOCK_VERSION = "images.lock", "sightline/eks-images/v1"
CA = "outputs/ca.crt"
STACK_NAME = "AWS::StackName"
"""The key of the stack's name among its outputs, if the saved file has that name."""
INVALID_CA = Code(
    "EKS003",
    "missing or invalid CA",
    "The clusters trust a Vault or a principal elsewhere by the certificate of its CA. A missing file is a warning, as "
    "the stacks do not need it. A damaged certificate is an error, and so is a private key.",
    fix="Ask the owner of the service for the certificate of its CA in PEM, without a key, and render again.",
)
_CODES = Codes(versions.INVALID)
_OTHER_FORMAT = re.compile(
    r"""^["']?version["']?: *["']?sightline/(eks-hub|eks-versions|eks-prices|vault-cluster|aws-needs|signing)/""",
    re.MULTILINE,
)
_CERTIFICATES = re.compile(r"(-----BEGIN CERTIFICATE-----\n[A-Za-z0-9+/=\n]+-----END CERTIFICATE-----\n*)+")


@spec_class
class Lock:
    """The digest of each image by `REPOSITORY:TAG`, or `unresolved`."""

    images: Mapping[
        str,
        Annotated[
            str, Pattern("sha256:[0-9a-f]{64}|unresolved", help="write `unresolved`, and run `sightline eks lock`")
        ],
    ] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class LoadResult:
    """The fleet, or None if there are errors; the findings; and the texts of the files, to print the findings."""

    fleet: Fleet | None
    findings: list[Diagnostic]
    sources: dict[str, str]


def read_fleet(folder: Path) -> LoadResult:
    """Read and validate all files of a folder.

    Raises:
        SightlineError: A file cannot be read, or the folder has no spec.
    """
    reader = _Reader(folder, [], {})
    fleet = reader.read()
    return LoadResult(None if has_errors(reader.findings) else fleet, ordered(reader.findings), reader.sources)


@dataclass(frozen=True, slots=True)
class _Reader:
    folder: Path
    findings: list[Diagnostic]
    sources: dict[str, str]

    def read(self) -> Fleet | None:
        table, specs, externals = self._read_specs()
        if has_errors(self.findings):
            return None
        validate(specs, table)
        validate_networks(specs)
        if externals:
            return self._read_without_hub(table, specs, externals)
        hub = next((spec for spec in specs if spec.value.is_hub), None)
        if hub is None:
            fix = "add the section `hub` to the environment that runs Argo CD and Vault"
            fix += "; if both run elsewhere, copy hub.yaml from `sightline eks init --external-hub NEW_FOLDER`"
            specs[0].report(CONFLICT, "no environment is the hub", specs[0].document.span_of(("name",)), help=fix)
        self.findings.extend(finding for spec in specs for finding in spec.findings)
        if hub is None or hub.value.hub is None:
            return None
        specs.sort(key=lambda spec: (spec is not hub, spec.value.name))
        members = tuple(map(self._read_member, specs))
        vault = self._read_vault(self.folder / hub.value.hub.vault)
        digests, ca = self._read_lock(), self._read_ca()
        return None if vault is None else Fleet(members, hub.value.hub, table, vault, digests, ca)

    def _read_without_hub(
        self, table: versions.Versions, specs: list[Spec[EnvironmentSpec]], externals: list[Spec[ExternalHubSpec]]
    ) -> Fleet:
        hub, *others = externals
        spans = [other.document.span_of(("version",)) for other in others]
        spans += [spec.document.key_span(("hub",)) for spec in specs if spec.value.is_hub]
        message = f"{hub.document.span.file} describes the hub already"
        self.findings.extend(Diagnostic.error(CONFLICT, message, span, "remove one of the two") for span in spans)
        self.findings.extend(finding for spec in specs for finding in spec.findings)
        members = tuple(map(self._read_member, sorted(specs, key=lambda spec: spec.value.name)))
        vault, argocd, document = hub.value.vault, hub.value.argocd, hub.document
        vault_ca = self._read_external_ca(vault.ca, document.span_of(("vault", "ca"))) if vault.ca else ""
        argocd_ca = self._read_external_ca(argocd.ca, document.span_of(("argocd", "ca")))
        keys_ca = self._read_external_ca(vault.keys_ca, document.span_of(("vault", "keys_ca"))) if vault.keys_ca else ""
        external = ExternalHub(vault, argocd, document, vault_ca, argocd_ca, keys_ca)
        return Fleet(members, hub.value, table, document.changed({}, ()), self._read_lock(), vault_ca, external)

    def _read_external_ca(self, name: str, span: Span) -> str:
        file, fix = self.folder / name, "save the certificate of the CA there in PEM, without a key, and render again"
        if not file.is_file():
            message = f"{file} is missing, so no cluster can connect yet"
            self.findings.append(Diagnostic.warning(INVALID_CA, message, span, fix))
            return ""
        try:
            return extract_certificates(read_text(file, help=fix))
        except ValueError as error:
            self.findings.append(Diagnostic.error(INVALID_CA, f"{file} {error}", span, fix))
            return ""

    def _read_text(self, path: Path, fix: str = "") -> str:
        self.sources[str(path)] = read_text(path, help=fix)
        return self.sources[str(path)]

    def _read_specs(self) -> tuple[versions.Versions, list[Spec[EnvironmentSpec]], list[Spec[ExternalHubSpec]]]:
        table, specs, externals = versions.read_builtin_versions(), [], []
        tables = []
        for file in sorted(path for path in self.folder.glob("[!.]*") if path.suffix in YAML):
            text = self._read_text(file)
            other = _OTHER_FORMAT.search(text)
            if other is None:
                spec, findings = read_spec_text(EnvironmentSpec, text, str(file), _CODES, version=VERSION)
                specs += [spec] if spec else []
                self.findings.extend(findings)
            elif other[1] == "eks-hub":
                hub, findings = read_spec_text(ExternalHubSpec, text, str(file), _CODES, version=external_hub.VERSION)
                externals += [hub] if hub else []
                self.findings.extend(findings)
            elif other[1] == "eks-versions":
                own, findings = read_spec_text(versions.Versions, text, str(file), _CODES, version=versions.VERSION)
                table = table.updated(own.value) if own else table
                tables += [own] if own else []
                self.findings.extend(versions.check_table(own) if own else ())
                self.findings.extend(findings)
        if not specs and not has_errors(self.findings):
            fix = "name the folder with the specs, or create one: sightline eks init FOLDER"
            raise SightlineError(
                "no spec found", where=str(self.folder), why=f"no file has `version: {VERSION}`", help=fix
            )
        if not has_errors(self.findings):
            self.findings.extend(find_unused_pins(tables, table, [spec.value for spec in specs]))
        return table, specs, externals

    def _read_member(self, spec: Spec[EnvironmentSpec]) -> Member:
        declared = []
        for name in spec.value.addons.needs:
            file = self.folder / name
            needs, findings = read_needs(self._read_text(file, "check `addons.needs`"), str(file))
            declared += [needs] if needs else []
            self.findings.extend(findings)
        outputs = self.folder / "outputs" / f"{spec.value.name}.json"
        policy = self._read_policy(self.folder / spec.value.signing.policy) if spec.value.signing else None
        values = _read_outputs(outputs) if outputs.exists() else {}
        return Member(spec.value, spec.document, values, tuple(declared), policy)

    def _read_policy(self, file: Path) -> Policy | None:
        fix = "check `signing.policy`; `sightline signing init` writes a policy"
        reading = read_policy(self._read_text(file, fix), file)
        # Environments share the file.
        self.findings.extend([finding for finding in reading.findings if finding not in self.findings])
        return reading.policy

    def _read_vault(self, file: Path) -> Located | None:
        fix = "`sightline eks init` writes an example; `hub.vault` names the file"
        documents, findings = load_all(self._read_text(file, fix), str(file))
        self.findings.extend(findings)
        if has_errors(findings):
            return None
        if len(documents) != 1 or not isinstance(documents[0].value, dict):
            raise SightlineError("Vault's spec must be one mapping", where=str(file), help=fix)
        return documents[0]

    def _read_lock(self) -> dict[str, str]:
        file = self.folder / LOCK
        if not file.exists():
            return {}
        lock, findings = read_spec_text(Lock, self._read_text(file), str(file), _CODES, version=LOCK_VERSION)
        self.findings.extend(findings)
        return {name: digest for name, digest in lock.value.images.items() if digest != "unresolved"} if lock else {}

    def _read_ca(self) -> str:
        file = self.folder / CA
        text = read_text(file).replace("\r\n", "\n") if file.exists() else ""
        # The text is rendered into the repository, so a private key must not pass.
        if file.exists() and not _CERTIFICATES.fullmatch(text):
            fix = "delete it, and run `sightline eks bootstrap` for the hub"
            raise SightlineError("the file must hold only certificates in PEM", where=str(file), help=fix)
        return text


def _read_outputs(file: Path) -> dict[str, str]:
    try:
        document = json.loads(read_text(file))
        stack = document["Stacks"][0] if isinstance(document, dict) else {"Outputs": document}
        outputs = {str(output["OutputKey"]): str(output["OutputValue"]) for output in stack["Outputs"]}
        return outputs | {STACK_NAME: str(stack["StackName"])} if outputs and "StackName" in stack else outputs
    except (ValueError, TypeError, LookupError, RecursionError) as error:
        fix = "write it again: aws cloudformation describe-stacks --stack-name STACK --output json"
        raise SightlineError(
            "cannot read the outputs of a stack", where=str(file), why=repr(error), help=fix
        ) from error
