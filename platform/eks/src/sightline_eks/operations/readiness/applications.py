"""Reads the manifests of the applications that a spec names, from the repository around the rendered folder."""

from __future__ import annotations

import os
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.files import read_texts
from sightline_kube.reader import read_bundle

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment
    from sightline_kube.manifests import Bundle


def read_applications(env: Environment, rendered: Path) -> dict[str, Bundle]:
    """Return the objects of each application that is a folder with manifests, and not a chart.

    Raises:
        SightlineError: A file cannot be read.
    """
    inside, parts = Path(env.fleet.shared.path).parts, rendered.resolve().parts
    if parts[-len(inside) :] != inside:
        return {}
    bundles = {}
    for application in env.spec.applications:
        folder = Path(*parts[: -len(inside)], application.path)
        if any(folder.rglob("*.y*ml")) and not (folder / "Chart.yaml").exists():
            bundles[application.name], _ = read_bundle(read_texts([os.path.relpath(folder)]))
    return {name: bundle for name, bundle in bundles.items() if bundle.manifests}
