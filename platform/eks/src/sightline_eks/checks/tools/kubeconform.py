"""Runs kubeconform on the objects."""

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Diagnostic
from sightline_core.lookup_indexes import group_by
from sightline_eks.checks.codes import KUBECONFORM, report
from sightline_eks.checks.programs import ToolError, ToolResult, describe_failure, make_workspace, run_tool
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.checks.tools.input_copies import FOLDER, Copies, copy_object
from sightline_eks.checks.tools.schemas import Kind, read_built_in

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered
    from sightline_kube.manifests import Manifest

_LOCAL = "schemas/{{.Group}}-{{.ResourceAPIVersion}}-{{.ResourceKind}}.json"


def run_kubeconform(
    program: str, environments: Sequence[Rendered], crds: Mapping[Kind, Any], locations: Sequence[str]
) -> ToolResult:
    """Validate each object for its cluster's version. Only `locations` can make kubeconform download a schema.

    Raises:
        ToolError: The program fails.
    """
    findings: list[list[Diagnostic]] = [[] for _ in environments]
    skipped: set[str] = set()
    for minor, members in group_by(enumerate(environments), lambda pair: pair[1].summary.kubernetes).items():
        built_in = read_built_in(minor)
        if built_in is None and not locations:
            why = f"no schemas of Kubernetes {minor}: install kubernetes-validate, or give --schema-location"
            return ToolResult("kubeconform", "not run", why)
        copies: Copies[tuple[int, Manifest]] = Copies()
        objects = [(index, manifest) for index, env in members for manifest in env.bundle.manifests]
        kinds = {(manifest.api_version, manifest.kind) for _, manifest in objects}
        schemas = {kind: crds[kind] for kind in kinds & crds.keys()}
        schemas |= {kind: built_in.build_schema(kind) for kind in kinds & built_in.names.keys()} if built_in else {}
        for index, manifest in objects:
            known = (manifest.api_version, manifest.kind) in schemas
            if not known and built_in and built_in.has_group(manifest.group):
                message = f"Kubernetes {minor} does not serve {manifest.kind} in {manifest.api_version}"
                findings[index].append(report(KUBECONFORM, message, manifest.at("apiVersion")))
            elif known or locations:
                copies.add(copy_object(manifest), (index, manifest))
            else:
                skipped.add(manifest.kind)
        for result in _validate(program, minor, copies.files, schemas, locations):
            for index, manifest in copies.owners[result["filename"]]:
                skipped |= {manifest.kind} if result["status"] == "statusSkipped" else set()
                findings[index] += _convert(result, manifest)
    note = f"no schema for {', '.join(sorted(skipped))}: give --crds" if skipped else ""
    return ToolResult("kubeconform", "ran", note, findings)


def _validate(
    program: str, minor: str, files: Mapping[str, str], schemas: Mapping[Kind, Any], locations: Sequence[str]
) -> list[dict[str, Any]]:
    if not files:
        return []
    written = {
        f"schemas/{api.partition('/')[0]}-{api.rpartition('/')[2]}-{kind.lower()}.json": json.dumps(schema, default=str)
        for (api, kind), schema in schemas.items()
    }
    command = [program, "-strict", "-verbose", "-ignore-missing-schemas", "-output=json"]
    command += [f"-kubernetes-version={minor}.0", *(f"-schema-location={place}" for place in (_LOCAL, *locations))]
    with make_workspace({**files, **written}) as folder:
        done = run_tool([*command, FOLDER], folder)
    try:
        results: list[dict[str, Any]] = json.loads(done.text)["resources"]
        answered = {result["filename"] for result in results if result["status"]}
    except (ValueError, KeyError, TypeError) as error:
        raise ToolError(describe_failure(done)) from error
    if answered != files.keys():
        raise ToolError(f"it answered for {len(answered)} of {len(files)} objects")
    return results


def _convert(result: Mapping[str, Any], manifest: Manifest) -> Iterator[Diagnostic]:
    if result["status"] in {"statusValid", "statusSkipped"}:
        return
    for error in result.get("validationErrors") or [{"path": "", "msg": result["msg"]}]:
        steps = (int(step) if step.isdecimal() else step for step in error["path"].split("/")[1:])
        node = Node.of_object(manifest).child(*steps)
        yield report(
            KUBECONFORM, f"{node}: {' '.join(error['msg'].split())}", node.span if node.path else manifest.head
        )
