"""Recognises the files of other tools that manage Datadog objects: Terraform and the Datadog Operator."""

import re
from pathlib import Path
from typing import Any

from sightline_core.diagnostics import has_errors
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.yaml_document import load_all

SHOW_PLAN = "run `terraform plan -out=tfplan && terraform show -json tfplan > plan.json`, and use plan.json"
CONFIGURATION = (".tf", ".tf.json", ".tofu")
MARKER = re.compile(r'"terraform_version"|datadoghq\.com/v1alpha1|kind\W+Datadog(?:Monitor|SLO)')
"""Finds texts that are worth parsing."""
_PARTS = ("format_version", "resources", "modules", "values", "planned_values", "resource_changes")
_HELM = re.compile(r"\{\{[^{}]*[\s($-]\.(?:Values|Release|Chart)\b|\{\{\.Values|\{\{- ")


def is_terraform(content: Any) -> bool:
    """Whether the content of a file is a plan or a state. An empty state is shown with only its format."""
    names = set(content) if isinstance(content, dict) else set()
    return names == {"format_version"} or ("terraform_version" in names and not names.isdisjoint(_PARTS))


def is_manifest(content: Any) -> bool:
    """Whether a YAML document is a Kubernetes manifest."""
    return isinstance(content, dict) and ("apiVersion" in content or str(content.get("kind")).startswith("Datadog"))


def read_source(file: Path) -> str:
    """Return the text of a file.

    Raises:
        SightlineError: it cannot be read, or is the archive that `terraform plan -out` writes.
    """
    try:
        return read_text(file)
    except SightlineError as error:
        if isinstance(cause := error.__cause__, UnicodeDecodeError) and b"tfplan" in cause.object:
            raise SightlineError("cannot read a binary Terraform plan", where=str(file), help=SHOW_PLAN) from error
        raise


def explain_unrendered(name: str, text: str) -> tuple[str, str] | None:
    """Return what a file is and what to run, if its tool has to evaluate it first."""
    if name.endswith(CONFIGURATION):
        return "Terraform configuration", SHOW_PLAN
    if text.startswith('{"@level"'):
        return "the log of `terraform plan -json`", SHOW_PLAN
    # Rendered manifests may have templates too, such as those of Alertmanager, but only inside strings.
    if "apiVersion:" in text and _HELM.search(text) and has_errors(load_all(text, name)[1]):
        return "a Helm template", "run `helm template CHART > rendered.yaml`, and use rendered.yaml"
    return None
