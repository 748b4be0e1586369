"""Compiles the SLOs of a project's part with its options, so that every command sees the same ones."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from sightline_core.diagnostics import Span
from sightline_core.errors import SightlineError
from sightline_core.files import YAML, read_texts
from sightline_core.project.model import Environment
from sightline_core.project.spec import SlosSpec
from sightline_slo.compiler import Compiled, Options, compile_specs
from sightline_slo.files.specs import make_selector
from sightline_slo.model import Backend, Slo


def compile_slo_part(path: Path, spec: SlosSpec, env: Environment, root: Path) -> Compiled:
    """Compile a part of the project in `root` for an environment.

    Raises:
        SightlineError: a file cannot be read.
    """
    options = Options(
        env.variables,
        default_period_s=spec.default_period,
        backends=(Backend(spec.backend),),
        plugins=tuple(str(root / folder) for folder in spec.plugins),
        name_suffix=spec.name_suffix or "",
        environment=env.name,
        owns_unlabelled=env.is_alone,
        object_labels=env.prometheus_rule_labels,
        declared=env,
    )
    # Relative to the project, so that the working directory does not change what is pushed.
    texts = read_texts([str(path)], YAML, make_selector(spec.include, spec.exclude, root))
    if not spec.windows:
        return compile_specs(texts, options)
    from sightline_slo.specs.alert_windows import read_tables

    catalogue, findings, sources = read_tables([str(root / file) for file in spec.windows])
    result = compile_specs(texts, replace(options, catalogue=catalogue))
    return replace(result, findings=(*findings, *result.findings), sources={**sources, **result.sources})


def compile_prometheus_slos(
    env: Environment, root: Path, is_selected: Callable[[Span | None], bool] = lambda _span: True
) -> list[Slo]:
    """Return an environment's SLOs for Prometheus, of the selected places. An error elsewhere does not stop them.

    Raises:
        SightlineError: a file cannot be read, or a selected place has an error.
    """
    slos: list[Slo] = []
    for part in env.parts:
        if part.is_for_prometheus and isinstance(part.spec, SlosSpec):
            result = compile_slo_part(part.path, part.spec, env, root)
            if any(finding.is_error and is_selected(finding.span) for finding in result.findings):
                raise SightlineError("the specs have errors", where=str(part.path), help="run `sightline check`")
            slos += [slo for slo in result.slos if Backend.PROMETHEUS in slo.sli and is_selected(slo.places.slo)]
    return slos
