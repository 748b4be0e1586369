"""Parses a rendered environment, the input of all tools and rules.

Charts in the rendered folder are expanded with Helm. Of other charts, only the values are checked.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from pathlib import PurePosixPath

from sightline_core.diagnostics import Diagnostic, Severity, has_errors
from sightline_core.files import YAML_AND_JSON
from sightline_core.spec import Codes, field_names, read_spec
from sightline_core.yaml_document import Located
from sightline_eks.checks.codes import BROKEN, FOREIGN, report
from sightline_eks.checks.programs import ToolError, describe_failure, make_workspace, run_tool
from sightline_eks.checks.readers.environment_json import Summary
from sightline_eks.checks.readers.files import Files, find_start, parse_document, parse_objects
from sightline_eks.checks.readers.overlays import KUSTOMIZATION, Sources, apply_patches, build_overlay, collect_sources
from sightline_eks.checks.readers.template import Template, read_template
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.gitops.sources import DESCRIPTION
from sightline_eks.render.digests import DIGESTS
from sightline_eks.render.environment_json import SUMMARY_VERSION
from sightline_eks.render.files import SUMMARY, TEMPLATE
from sightline_kube.manifests import Bundle, Manifest
from sightline_vault.render.output_files import read_chart

FLOWS, REPLICAS = "flows.yaml", "aws/replicas"


@dataclass(frozen=True, eq=False)
class Rendered:
    """An environment as its files describe it.

    Args:
        files: its files.
        summary: its `environment.json`.
        declared: the same with places.
        template: its stack; None if that cannot be read.
        values: the Helm values of the platform's components.
        objects: the objects by component; those of an overlay as they are built.
        expanded: the output of `helm template` for local charts, by the file name that findings give it.
    """

    files: Files = field(repr=False)
    summary: Summary
    declared: Node = field(repr=False)
    template: Template | None = field(repr=False)
    values: Mapping[str, Node] = field(repr=False)
    objects: Mapping[str, tuple[Manifest, ...]] = field(repr=False)
    expanded: Mapping[str, str] = field(repr=False)

    @cached_property
    def bundle(self) -> Bundle:
        """The objects of all components."""
        return Bundle(tuple(manifest for objects in self.objects.values() for manifest in objects))

    @property
    def sources(self) -> dict[str, str]:
        """The texts by the names that findings give them."""
        return {**{self.files.locate(path): text for path, text in self.files.texts.items()}, **self.expanded}

    def of(self, *kinds: str) -> list[Node]:
        """Return the objects of some kinds."""
        return [Node.of_object(manifest) for manifest in self.bundle.of(*kinds)]

    @cached_property
    def settings(self) -> list[Node]:
        """All values in the Helm values of other makers' charts, and in custom resources that describe pods."""
        charts = [values for name, values in self.values.items() if not self.summary.components[name].local]
        return [node for root in (*charts, *self.of("DatadogAgent")) for node in root.walk()]

    @cached_property
    def everything(self) -> list[Node]:
        """All values in Helm values and objects, except in the rules of roles and network policies."""
        left_out = {"Role", "ClusterRole", "NetworkPolicy", "DatadogAgent"}
        objects = (Node.of_object(manifest) for manifest in self.bundle.manifests if manifest.kind not in left_out)
        return [*self.settings, *(node for root in objects for node in root.walk())]

    def document(self, path: str) -> Located | None:
        """Return a file of the environment with one mapping, if it can be read."""
        return _read_document(self.files, f"{self.files.name}/{path}", [])


def read_rendered(files: Files, kubectl: str | None, helm: str | None) -> tuple[Rendered | None, list[Diagnostic]]:
    """Parse an environment; None without a valid `environment.json`.

    Without kubectl, overlays are approximated. Without helm, local charts have no objects.
    """
    findings = [
        report(BROKEN, f"cannot read {files.locate(path)}: {why}", None) for path, why in files.unreadable.items()
    ]
    document = _read_document(files, f"{files.name}/{SUMMARY}", findings)
    summary = _read_summary(document, files.name, findings) if document else None
    if document is None or summary is None:
        message = f"environment `{files.name}` was not checked: {files.locate(f'{files.name}/{SUMMARY}')} is required"
        return None, [*findings, report(BROKEN, message, None)]
    declared = Node.of(SUMMARY, document)
    findings += _compare_files(files, summary, declared)
    written = _read_document(files, f"{files.name}/{TEMPLATE}", findings)
    template = read_template(written, summary.account, summary.region) if written else None
    values, objects, expanded = {}, {}, {}
    folders = {PurePosixPath(path).parts[2] for path in files.below(f"{files.name}/kubernetes")}
    for name in sorted(folders):
        folder = f"{files.name}/kubernetes/{name}"
        is_ours = name in summary.components and not summary.components[name].addon
        if is_ours and (parsed := _read_document(files, f"{folder}/values.yaml", findings)):
            values[name] = Node.of(f"the values of {name}", parsed)
        _read_document(files, f"{folder}/{DESCRIPTION}", findings)
        objects[name] = tuple(_read_objects(files, f"{folder}/manifests", kubectl, findings))
        if helm and name in values and summary.components[name].local:
            file = f"<helm template of {files.locate(f'{folder}/values.yaml')}>"
            try:
                expanded[file] = _expand_chart(files, summary, name, helm)
            except ToolError as error:
                findings.append(report(BROKEN, f"helm cannot render {name}: {error}", values[name].span))
                continue
            made, unreadable = parse_objects(expanded[file], file)
            objects[name] += made
            findings += unreadable
    return Rendered(files, summary, declared, template, values, objects, expanded), findings


def _read_document(files: Files, path: str, findings: list[Diagnostic]) -> Located | None:
    if path not in files.texts:
        return None
    document, parse_findings = parse_document(files.texts[path], files.locate(path))
    findings += parse_findings
    return document


def _read_summary(document: Located, name: str, findings: list[Diagnostic]) -> Summary | None:
    # The file also has fields for other commands.
    wanted = {key: value for key, value in document.value.items() if key in {"version", *field_names(Summary)}}
    own_findings: list[Diagnostic] = []
    spec = read_spec(Summary, document.changed(wanted, ()), own_findings, Codes(BROKEN), version=SUMMARY_VERSION)
    if spec and (spec.value.name != name or not {name, spec.value.hub or name} <= spec.value.networks.keys()):
        own_findings.append(report(BROKEN, f"this is not the summary of `{name}`", document.span_of(("name",))))
    for other, network in spec.value.planned_networks.items() if spec else ():
        if not 16 <= network.prefixlen <= 20:
            own_findings.append(
                report(BROKEN, f"{network} is no network of a VPC", document.span_of(("networks", other)))
            )
    findings += own_findings
    return None if spec is None or has_errors(own_findings) else spec.value


def _compare_files(files: Files, summary: Summary, declared: Node) -> Iterator[Diagnostic]:
    """Report missing files at the entry of their component, and files that no component has."""
    own = files.name
    expected = {path: declared.child(DIGESTS, path) for path in summary.digests or ()}
    expected |= {f"{own}/{file}": declared["name"] for file in (SUMMARY, TEMPLATE, FLOWS)}
    for name, part in summary.components.items():
        paths = ["values.yaml"] if part.chart else []
        paths += [f"manifests/{manifest}" for manifest in part.manifests]
        paths = [*(f"{own}/kubernetes/{name}/{file}" for file in paths), *part.files]
        expected |= dict.fromkeys(paths, declared.child("components", name))
    for path in sorted(expected.keys() - files.texts.keys() - files.unreadable.keys()):
        yield report(BROKEN, f"{files.locate(path)} is missing", expected[path].span)
    for path in sorted(files.texts.keys() - expected.keys()):
        place = PurePosixPath(path)
        # Only the digests list the templates of replicas.
        if summary.digests is None and place.parent == PurePosixPath(own, REPLICAS):
            continue
        # Added manifests are checked like the others. What else Argo CD reads, such as `.argocd-source.yaml`, is not.
        harmless = place.suffix == ".md" or (place.parent.name == "manifests" and not place.name.startswith("."))
        severity = Severity.WARNING if harmless else Severity.ERROR
        message = f"no component of `{own}` has the file {place.name}"
        yield report(FOREIGN, message, find_start(files.locate(path)), severity=severity)


def _read_objects(files: Files, folder: str, kubectl: str | None, findings: list[Diagnostic]) -> Iterator[Manifest]:
    if f"{folder}/{KUSTOMIZATION}" not in files.texts:
        for path, text in files.below(folder).items():
            if PurePosixPath(path).suffix.lower() in YAML_AND_JSON:
                objects, parse_findings = parse_objects(text, files.locate(path))
                findings += parse_findings
                yield from objects
        return
    sources = collect_sources(files, folder, Sources())
    findings += sources.findings
    if kubectl and not has_errors(sources.findings):
        try:
            yield from build_overlay(sources, folder, kubectl)
        except ToolError as error:
            span = find_start(files.locate(f"{folder}/{KUSTOMIZATION}"))
            findings.append(report(BROKEN, f"kubectl cannot build the overlay: {error}", span))
        else:
            return
    yield from apply_patches(sources)


def _expand_chart(files: Files, summary: Summary, component: str, helm: str) -> str:
    """Return the output of `helm template` for a component.

    Raises:
        ToolError: Helm refuses the chart or its values.
    """
    part = summary.components[component]
    # Helm downloads what a schema refers to, so only the schema of this release is used.
    chart = {
        f"chart{path.removeprefix(part.chart)}": text
        for path, text in files.below(part.chart).items()
        if not path.endswith(".schema.json") or text == read_chart()["chart/values.schema.json"]
    }
    chart["values.yaml"] = files.texts[f"{files.name}/kubernetes/{component}/values.yaml"]
    options = (f"--namespace={part.namespace}", f"--kube-version={summary.kubernetes}.0", "--values=values.yaml")
    return _run_helm((helm, "template", *options, "--", component, "./chart"), tuple(chart.items()))


@lru_cache(maxsize=8)
def _run_helm(command: tuple[str, ...], files: tuple[tuple[str, str], ...]) -> str:
    with make_workspace(dict(files)) as workspace:
        done = run_tool(command, workspace)
    if done.returncode:
        raise ToolError(describe_failure(done))
    return done.text
