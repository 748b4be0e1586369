"""The kinds of files and results whose fields `sightline schema` and the manual's site list."""

from dataclasses import dataclass
from importlib import import_module
from pkgutil import resolve_name
from typing import Any

from sightline_core.spec import json_schema
from sightline_core.spec.reference import FieldHelp, describe_result, describe_spec, is_within


@dataclass(frozen=True, slots=True)
class Kind:
    """A spec, or a result in JSON. Its class is imported when it is needed, because it may need an extra.

    Attributes:
        target: `module:class`. The module's `VERSION`, if it has one, is the spec's field `version`.
        variables: whether `${name}` may stand for any value.
    """

    target: str
    title: str
    note: str = ""
    variables: bool = False
    is_result: bool = False

    def read_version(self) -> str:
        """Return the value of the field `version`; "" if the kind has none."""
        module = import_module(self.target.partition(":")[0])
        return "" if self.is_result else getattr(module, "VERSION", "")

    def describe(self, section: str = "") -> list[FieldHelp]:
        """Return the fields within a section; all if it is empty."""
        kind = resolve_name(self.target)
        fields = list(describe_result(kind)) if self.is_result else describe_spec(kind, section)
        if version := self.read_version():
            fields.insert(0, FieldHelp("version", version, "", required=True))
        return [field for field in fields if is_within(field.path, section)]

    def build_json_schema(self) -> Any:
        """Return the JSON Schema of a spec."""
        from sightline_slo.specs.variables import allow_variables

        version = self.read_version()
        schema = json_schema(resolve_name(self.target), ", ".join(filter(None, (self.title, version))), version=version)
        return allow_variables(schema) if self.variables else schema


KINDS = {
    "project": Kind("sightline_core.project.spec:ProjectSpec", "A project", "This is the file `sightline.yaml`."),
    "slo": Kind("sightline_slo.specs.native.spec:FileSpec", "SLOs of a service", variables=True),
    "gate": Kind("sightline_slo.gate.policy:PolicySpec", "A policy for deploy freezes"),
    "monitor-test": Kind("sightline_datadog.testing.spec:FileSpec", "Tests of monitors", variables=True),
    "drills": Kind("sightline_drills.spec:DrillFile", "Drills"),
    "probes": Kind("sightline_synthetics.probes.spec:ProbeFile", "Probes"),
    "maintenance": Kind("sightline_synthetics.schedule.maintenance:MaintenanceSpec", "Maintenance windows of journeys"),
    "eks": Kind("sightline_eks.model.spec:EnvironmentSpec", "An EKS environment"),
    "eks-hub": Kind("sightline_eks.model.external_hub:ExternalHubSpec", "An Argo CD and a Vault that run elsewhere"),
    "eks-versions": Kind("sightline_eks.model.versions:Versions", "Versions of Kubernetes, images and add-ons"),
    "aws-needs": Kind("sightline_aws.needs:AwsNeeds", "What a workload needs in AWS"),
    "vault": Kind(
        "sightline_vault.model.cluster:VaultClusterSpec",
        "A Vault cluster",
        "These are the fields of a whole spec. That of an existing Vault, and the `vault.yaml` of EKS clusters, "
        "may leave out required sections.",
    ),
    "flows": Kind("sightline_kube.flows.declarations:DeclarationSpec", "Network flows between pods"),
    "signing": Kind("sightline_signing.policy.spec:PolicySpec", "A signing policy"),
    "compliance": Kind("sightline_compliance.project.spec:ComplianceSpec", "A compliance project"),
    "access-review": Kind("sightline_compliance.collectors.operations.access:Review", "A review of access"),
    "canary-json": Kind(
        "sightline_slo.canary.model:Report",
        "The verdict of `canary --json`",
        "These are the fields of `data`, with times in Unix seconds. The command adds `sources`, the servers it read.",
        is_result=True,
    ),
    "watch-json": Kind(
        "sightline_investigation.watch.model:Message",
        "A message of `investigate --watch`",
        "Times are Unix milliseconds.",
        is_result=True,
    ),
}
