"""Reads and checks specs, and generates the objects for Datadog."""

import datetime as dt
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, has_errors, ordered
from sightline_core.yaml_document import Located, load_all
from sightline_slo import checks, suppressions
from sightline_slo.backends import support, unsupported_features
from sightline_slo.files.kubernetes import objects_of
from sightline_slo.gate import policy
from sightline_slo.model import Backend, Slo, Spec
from sightline_slo.specs import Context
from sightline_slo.specs import read as read_spec
from sightline_slo.windows import Catalogue, default

if TYPE_CHECKING:
    from sightline_core.project.model import Environment
    from sightline_datadog.documents import Document


_UNSUPPORTED = support.Fidelity.UNSUPPORTED


@dataclass(frozen=True, slots=True)
class Options:
    """The options for compiling specs.

    Args:
        variables: the values of `${name}`; they override a file's `vars`.
        catalogue: the default alert windows for each period in seconds.
        default_period_s: the period of SLOs that set none.
        backends: the target backends. Parts of an SLO that one of them does not support are findings.
        output: the output format. Parts of an SLO that it does not support are findings.
        by_queries: whether the output format and its backend are those of `default_output`.
        rewrites: whether equivalent conversions are allowed.
        plugins: the directories of SLI plugins, whose Python code is executed.
        today: the date for the expiry of suppressions.
        name_suffix: the environment, if the names in Datadog must tell it from others.
        environment: the name of the project's environment, for Prometheus. Default: `${env}`, else the label `env`.
        owns_unlabelled: whether the project has no other environment.
        object_labels: the project's labels for each PrometheusRule.
        declared: the environment as the project declares it.
    """

    variables: Mapping[str, str] = field(default_factory=dict)
    catalogue: Catalogue = field(default_factory=default)
    default_period_s: int = 30 * 86400
    backends: tuple[Backend, ...] = ()
    output: str | None = None
    by_queries: bool = False
    rewrites: bool = True
    plugins: tuple[str, ...] = ()
    today: dt.date = field(default_factory=lambda: dt.datetime.now(dt.UTC).date())
    name_suffix: str = ""
    environment: str = ""
    owns_unlabelled: bool = False
    object_labels: Mapping[str, str] = field(default_factory=dict)
    declared: Environment | None = None


@dataclass(frozen=True)
class Compiled:
    """The result of compiling specs. `mappings` says how well each target backend supports each SLO."""

    specs: tuple[Spec, ...]
    findings: tuple[Diagnostic, ...]
    sources: Mapping[str, str]
    mappings: tuple[support.Support, ...] = ()

    @property
    def slos(self) -> tuple[Slo, ...]:
        """The SLOs of all specs."""
        return tuple(slo for spec in self.specs for slo in spec.slos)

    @property
    def broken(self) -> bool:
        """Whether any finding is an error."""
        return has_errors(self.findings)

    @cached_property
    def documents(self) -> tuple[Document, ...]:
        """The objects for Datadog; none if there are errors, so that a part of them is never pushed."""
        supported = [slo for slo in self.slos if support.verdict(slo, Backend.DATADOG).kind is not _UNSUPPORTED]
        if self.broken or not supported:
            return ()
        # Loaded here, because SLOs for Prometheus do not need Datadog's query parser.
        from sightline_slo.backends.datadog import documents

        return tuple(documents.documents(supported))


def default_output(slos: Iterable[Slo]) -> str:
    """Return the output format of SLOs: that of Datadog, unless none has a query for it."""
    measured = [Backend.DATADOG in slo.sli for slo in slos]
    return str(Backend.PROMETHEUS if measured and not any(measured) else Backend.DATADOG)


def compile_builtin_specs(sources: Mapping[str, str]) -> Compiled:
    """Compile specs that Sightline ships or generates, in which an error is a bug.

    Raises:
        ValueError: They have errors.
    """
    compiled = compile_specs(sources)
    if compiled.broken:
        raise ValueError("; ".join(f"{finding.span}: {finding.message}" for finding in compiled.findings))
    return compiled


def compile_specs(sources: Mapping[str, str], options: Options | None = None) -> Compiled:
    """Compile specs, given as texts by file name."""
    options = options or Options()
    findings: list[Diagnostic] = []
    specs = tuple(
        replace(spec, slos=tuple(_place(slo, options) for slo in spec.slos), object_labels=options.object_labels)
        for spec in _read(sources, options, findings)
    )
    slos = [slo for spec in specs for slo in spec.slos]
    if options.by_queries:
        name = default_output(slos)
        options = replace(options, output=name, backends=(Backend(name),))
    slo_findings = [
        *checks.run(slos),
        *(finding for slo in slos for finding in unsupported_features.check_combined_page(slo)),
        *unsupported_features.check_backends(slos, options.backends, rewrites=options.rewrites),
    ]
    if options.output is not None:
        slo_findings += unsupported_features.check_output(slos, options.output, rewrites=options.rewrites)
    elif not options.backends:
        slo_findings += unsupported_features.check_windows(slos)
    judge = partial(suppressions.apply, slos, today=options.today, possible_codes=unsupported_features.possible_codes)
    if not has_errors([*findings, *judge(slo_findings)]):
        slo_findings += _check_datadog_fields(slos)
    findings = _drop_irrelevant([*findings, *judge(slo_findings)], options.backends)
    mappings = tuple(support.verdict(slo, backend) for slo in slos for backend in options.backends)
    return Compiled(specs, tuple(ordered(findings)), sources, mappings)


def _place(slo: Slo, options: Options) -> Slo:
    """Return an SLO with what tells it from its copies in other environments, as it holds today."""
    slo = suppressions.drop_expired_for_push(slo, options.today)
    if options.declared and options.declared.jaeger:
        slo = replace(slo, has_jaeger=True)
    environment = options.environment or options.variables.get("env") or slo.labels.get("env")
    environment = environment or slo.labels.get("environment", "")
    if not (environment or options.name_suffix):
        return slo
    return replace(
        slo, name_suffix=options.name_suffix, environment=environment, owns_unlabelled=options.owns_unlabelled
    )


def _check_datadog_fields(slos: Iterable[Slo]) -> list[Diagnostic]:
    """Check the objects into which a spec writes its own texts and options, by the rules for Datadog's documents."""
    own = [slo for slo in slos if slo.datadog_fields and support.verdict(slo, Backend.DATADOG).kind is not _UNSUPPORTED]
    if not own:
        return []
    from sightline_datadog.checks import check
    from sightline_slo.backends.datadog import documents

    return list(check(documents.documents(own)))


def _drop_irrelevant(findings: list[Diagnostic], backends: tuple[Backend, ...]) -> list[Diagnostic]:
    """Drop findings about Datadog's monitors if none are made, and those that follow from an undefined variable."""
    irrelevant = set()
    if backends and Backend.DATADOG not in backends:
        irrelevant = {"SLO040", "SLO042", "SLO048", "SLO049", "SLO050", "SLO051"}
    if any(finding.code == "SLO007" for finding in findings):
        irrelevant.add("SLO047")
    return [finding for finding in findings if finding.code not in irrelevant]


def _read(sources: Mapping[str, str], options: Options, findings: list[Diagnostic]) -> list[Spec]:
    """Return the specs in their order. Kubernetes-style objects are read last, because they may refer to each other."""
    context = Context(
        options.variables, options.catalogue, options.default_period_s, (), options.plugins, options.declared
    )
    read: list[Spec | None] = []
    objects: list[tuple[int, Located]] = []
    policies: set[str] = set()
    for file, text in sources.items():
        loaded, problems = load_all(text, file)
        findings += problems
        for document in [part for whole in loaded for part in objects_of(whole)]:
            if isinstance(document.value, dict) and document.value.get("version") == policy.VERSION:
                policies.add(file)  # a policy of `slo gate` in the same directory
            elif isinstance(document.value, dict) and "apiVersion" in document.value:
                objects.append((len(read), document))
                read.append(None)
            else:
                read.append(read_spec(document, context, findings))
    for file in policies:
        findings += policy.read(sources[file], file)[1]
    context = replace(context, documents=tuple(document for _, document in objects))
    for index, document in objects:
        read[index] = read_spec(document, context, findings)
    return [spec for spec in read if spec is not None]
