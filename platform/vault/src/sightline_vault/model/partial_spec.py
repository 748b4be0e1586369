"""Reads a spec for the commands that only use Vault's API, and so need no images, operators or networks.

A missing section is read as an empty one. Such a spec must not be rendered.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from sightline_core import spec as specs
from sightline_core.diagnostics import Diagnostic, Severity, has_errors
from sightline_core.yaml_document import Path, load_all
from sightline_vault.model.cluster import VERSION, Existing, VaultClusterSpec
from sightline_vault.model.defaults import find_gaps, with_defaults
from sightline_vault.model.derived_names import Naming
from sightline_vault.model.name_checks import Problem, with_supported_tags
from sightline_vault.model.reader import CODES, KEY_ID, locate_problems, normalise, read_spec
from sightline_vault.model.validation import problems

_SERVER_SECTIONS: dict[str, Any] = {
    "zones": [],
    "software": {"version": "", "image": ""},
    "helper": {"image": ""},
    "storage": {"class_name": ""},
    "certificates": {"issuer": ""},
    "network": {"kms_cidrs": [], "s3_cidrs": []},
    "operators": [],
}
"""The empty forms of the sections that deploy servers. A spec without any of them is for an existing Vault."""
_SECTIONS = _SERVER_SECTIONS | {
    "region": "",
    "seal": {"key": ""},
    "snapshots": {"bucket": ""},
    "clusters": [],
    "audit": [],
}
_KEY_REGION = re.compile(r"arn:aws[a-z-]*:kms:([a-z0-9-]+):")


def read_partial_spec(text: str, file: str) -> tuple[VaultClusterSpec | None, list[Diagnostic]]:
    """Return the spec, or None if it has errors, and all findings. Only `version` and `name` are required."""
    documents, findings = load_all(text, file)
    if len(documents) != 1 or not isinstance(documents[0].value, dict):
        return read_spec(text, file)
    given = documents[0].value
    filled = _SECTIONS | given
    if isinstance(filled["clusters"], list):
        filled["clusters"] = [
            {"api_cidrs": [], **cluster} if isinstance(cluster, dict) else cluster for cluster in filled["clusters"]
        ]
    document = documents[0].changed(filled, ())
    parsed = specs.read_spec(VaultClusterSpec, document, findings, CODES, version=VERSION)
    if parsed is None or has_errors(findings):
        return None, findings
    spec, reported = complete_partial_spec(parsed.value, given)
    findings += locate_problems(reported, document)
    return (None if has_errors(findings) else spec), findings


def complete_partial_spec(spec: VaultClusterSpec, given: Mapping[str, Any]) -> tuple[VaultClusterSpec, list[Problem]]:
    """Return the normal form of a spec, and the problems of the sections that are in the document `given`."""
    if spec.existing is None and not given.keys() & _SERVER_SECTIONS.keys():
        spec = replace(spec, existing=Existing())
    if not spec.region and (arn := _KEY_REGION.match(spec.seal.key)):
        spec = replace(spec, region=arn[1])
    spec, refused = normalise(spec)
    unused = set(_list_unused(spec, given))
    refused_paths = {problem.path for problem in refused}
    reported = [*refused, *(problem for problem in problems(spec) if problem.path not in refused_paths)]
    reported = [problem for problem in reported if not {problem.path, problem.path[:1]} & unused]
    if spec.existing is None and all(problem.severity is not Severity.ERROR for problem in reported):
        spec = with_defaults(spec)
        reported += find_gaps(spec)
    return with_supported_tags(spec), reported


def _list_unused(spec: VaultClusterSpec, given: Mapping[str, Any]) -> Iterator[Path]:
    """Yield the fields whose problems do not count."""
    # Without its local cluster, the plan of a deployed Vault would lack the roles of the jobs.
    yield from ((section,) for section in _SECTIONS if section not in given and section != "clusters")
    if "operators" not in given:
        yield ("recovery_threshold",)
    for index, cluster in enumerate(spec.clusters):
        yield from (("clusters", index, name) for name in ("api_cidrs", "pod_cidrs") if not getattr(cluster, name))
        if cluster.ca and not cluster.pod_cidrs and cluster.name not in [other.name for other in spec.clusters[:index]]:
            yield ("clusters", index)
    # Only the CloudFormation template needs an alias.
    yield from (("seal", name) for name in ("key", "retired_key") if KEY_ID.fullmatch(getattr(spec.seal, name)))


def default_addresses(spec: VaultClusterSpec) -> tuple[str, ...]:
    """Return the addresses of the chart's servers; none for an existing Vault, whose token must not go there."""
    return () if spec.existing else Naming(spec).apis
