"""Renders the charts that are in the rendered folder. Other charts are judged by their values."""

from __future__ import annotations

from functools import lru_cache
from typing import TYPE_CHECKING

from sightline_eks.checks.programs import ToolError, describe_failure, make_workspace, run_tool
from sightline_vault.render.parts import read_chart

if TYPE_CHECKING:
    from sightline_eks.checks.reading.files import Files
    from sightline_eks.checks.reading.summary import Summary


def expand_chart(files: Files, summary: Summary, component: str, helm: str) -> str:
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
