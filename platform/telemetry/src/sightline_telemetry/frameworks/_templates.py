"""Gives the outermost render of a template a span, named as by the tracers' own integrations.

Those stay off, because they make a span for each `include`, and record errors, which quote the source or the context.
"""

from functools import partial
from typing import Any

from sightline_telemetry.frameworks._steps import trace_calls
from sightline_telemetry.frameworks.patches import Active
from sightline_telemetry.tracing import Step


def patch_jinja(active: Active, module: Any) -> None:
    """Hook into Jinja. A streamed template has no span, which would stay open while the caller does other work."""
    describe = partial(_describe, "jinja2.render", "jinja2.template_name")
    for name in ("render", "render_async"):
        trace_calls(active, "jinja2", module.Template, name, describe)


def patch_django(active: Active, module: Any) -> None:
    """Hook into Django's template language."""
    describe = partial(_describe, "django.template.render", "django.template.name")
    trace_calls(active, "django", module.Template, "render", describe)


def _describe(span_name: str, key: str, template: Any, /, *_args: Any, **_context: Any) -> Step:
    name = str(template.name or "<memory>")
    return Step(span_name, "internal", {key: name}, template=name)
