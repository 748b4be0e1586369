"""Looks things up in components, and runs the command."""

import io
import json
import os
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path

import pytest

from sightline_core import cli, rendered_folder
from sightline_eks.render.files import MANIFEST, render_kubernetes
from tests.eks.fleets import component, copy_specs, fleet_of


def objects_of(env, name, kind=""):
    found = [each for objects in component(env, name).manifests.values() for each in objects]
    return [each for each in found if each["kind"] == kind or not kind]


def named(env, name, kind, wanted):
    (found,) = (each for each in objects_of(env, name, kind) if each["metadata"]["name"] == wanted)
    return found


def container_of(env, name):
    (deployment,) = objects_of(env, name, "Deployment")
    return deployment["spec"]["template"]["spec"]["containers"][0]


def options_of(env):
    """Return the command line of the principal or the agent."""
    return dict(each.removeprefix("--").split("=", 1) for each in container_of(env, "argocd-agent")["args"][2:])


def descriptions_of(env):
    """Return each `application.json` by its component."""
    found = map(json.loads, component(env, "projects").files.values())
    return {each["component"]: each for each in found}


def copy_some(folder, **changes):
    """Copy the hub and the changed specs, as each environment takes time to assemble."""
    copy_specs(folder, **changes)
    for name in {"nonprod", "prod"} - set(changes):
        (folder / f"{name}.yaml").unlink()
    return folder


def write_rendered(folder):
    """Render all but the stacks."""
    files = {name: text for env in fleet_of(folder).environments for name, text in render_kubernetes(env).items()}
    rendered_folder.write(folder / "rendered", files, MANIFEST)


def write_outputs(folder, name, **outputs):
    (folder / "outputs").mkdir(exist_ok=True)
    entries = [{"OutputKey": key, "OutputValue": value} for key, value in outputs.items()]
    (folder / "outputs" / f"{name}.json").write_text(json.dumps(entries))


def run(*arguments):
    """Return the exit code of `sightline eks …`, and its two outputs."""
    with redirect_stdout(io.StringIO()) as out, redirect_stderr(io.StringIO()) as err:
        code = cli.run(["eks", *map(str, arguments)])
    return code, out.getvalue(), err.getvalue()


def find_upstream_charts(*names):
    """Return the folder SIGHTLINE_CHARTS if it has these charts with their templates."""
    folder = Path(os.environ.get("SIGHTLINE_CHARTS", ""))
    return folder if folder.name and all((folder / name / "templates").is_dir() for name in names) else None


def require_upstream_charts(*names):
    return find_upstream_charts(*names) or pytest.skip(
        f"optional: SIGHTLINE_CHARTS names no folder with {', '.join(names)}"
    )
