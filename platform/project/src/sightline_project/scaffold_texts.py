"""The texts that `sightline init` writes. Each value is quoted for the language of its file."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import yaml

from sightline_core.project.spec import NAME
from sightline_core.yaml_writer import format_string
from sightline_datadog.names import normalize_metric, normalize_tag


@dataclass(frozen=True, slots=True)
class Service:
    """A service in APM, and the text of its SLO spec; `name` is that of its files and keys."""

    service: str
    name: str
    operation: str
    spec: str


def to_name(text: str) -> str:
    """Return a text with only lower-case letters, digits and hyphens."""
    return re.sub(r"[^a-z0-9]+", "-", text.lower()).strip("-")


def render_project(name: str, environments: Sequence[str], slos: str, dashboards: str) -> str:
    """Return a project file; `environments` are values of the tag `env`."""
    lines = [
        f"  {format_string(env)}: {{}}"
        if re.fullmatch(NAME, env)
        else f"  {format_string(to_name(env) or 'default')}: {{vars: {{env: {format_string(env)}}}}}"
        for env in environments
    ]
    quoted = _quote(name=name, slos=slos, dashboards=dashboards, source=f"{name}/dashboards")
    return _render("project", environments="\n".join(lines), **quoted)


def describe_service(service: str, operation: str, notify: Sequence[str]) -> Service:
    """Return a service with one SLO to start from."""
    name = to_name(service)
    handles = f"notify: {_format_list(notify)}" if notify else '# notify: ["@pagerduty-your-team"]'
    quoted = _quote(name=name, service=service, operation=operation, alert=f"{service} availability in ${{env}}")
    return Service(service, name, operation, _render("slo", notify=handles, **quoted))


def render_dashboard(service: Service, *, with_slo: bool) -> str:
    """Return the dashboard of a service."""
    values = {
        "name": service.name,
        "metric": normalize_metric(f"trace.{service.operation}"),
        "scope": f"{{env:${{env}},{normalize_tag(f'service:{service.service}')}}}",
        "title": f"{service.service} (${{env}})",
    }
    names = [slo["name"] for slo in yaml.safe_load(service.spec)["slos"]] if with_slo else []
    slos = "".join(
        f'        widgets.slo("{name.title()}", "{service.name}-{name}", width={12 // len(names)}),\n' for name in names
    )
    return _render(
        "dashboard", slos=slos, **{key: json.dumps(text, ensure_ascii=False) for key, text in values.items()}
    )


def render_workflow(name: str, environments: Sequence[str], *, branch: str, folder: str, requirement: str) -> str:
    """Return the GitHub workflow of the project in `folder` of its repository."""
    quoted = _quote(name=name, branch=branch, folder=folder, requirement=requirement)
    return _render("workflow", environments=_format_list(environments), **quoted)


def _quote(**values: str) -> dict[str, str]:
    return {key: format_string(text) for key, text in values.items()}


def _format_list(items: Sequence[str]) -> str:
    return f"[{', '.join(map(format_string, items))}]"


def _render(template: str, **values: str) -> str:
    text = (Path(__file__).with_name("templates") / f"{template}.tmpl").read_text(encoding="utf-8")
    return re.sub(r"<<(\w+)>>", lambda found: values[found[1]], text)
