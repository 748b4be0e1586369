"""Upgrading Sightline leaves a fleet that an earlier release deployed as it is.

Each archive has its commit's `platform/eks` by path, without its code, pages and monitors. Never write it again.
"""

import json
import lzma
from pathlib import Path

import pytest

from sightline_core.plan.changes import Action
from sightline_eks.operations.changes.effects.analysis import compare_with_folder
from sightline_eks.operations.changes.effects.model import Impact
from sightline_eks.operations.changes.template_diff import compare_templates
from sightline_eks.render.files import TEMPLATE, render_environment
from tests.eks.fleets import fleet_of


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize("commit", ["d3369c5d", "23fcf26c", "b2428af7", "33395463"])
def test_the_released_specs_replace_no_node_and_no_resource(tmp_path, commit):
    released = json.loads(lzma.decompress(Path(__file__).with_name(f"eks-{commit}.json.xz").read_bytes()))
    for path, text in released.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    fleet = fleet_of(tmp_path)
    files = {path: text for env in fleet.environments for path, text in render_environment(env).items()}

    effects = compare_with_folder(fleet, (), files, tmp_path / "rendered")
    grave = {Impact.REPLACES_NODES, Impact.IRREVERSIBLE, Impact.REFUSED}
    assert [effect.text for found in effects.values() for effect in found if effect.impact in grave] == []
    for name in ("hub", "nonprod", "prod"):
        before, after = json.loads(released[f"rendered/{name}/{TEMPLATE}"]), json.loads(files[f"{name}/{TEMPLATE}"])
        changes = compare_templates(before, after)
        assert [change.key for change in changes if change.action in {Action.REPLACE, Action.DELETE}] == []
