"""The examples on the pages of the access codes are right."""

import json
import re
from pathlib import Path

import pytest

from sightline_core import yaml_text
from sightline_core.render import render
from sightline_eks.access.rules import check_access
from sightline_eks.access.validation import locate, validate
from sightline_eks.access.waivers import check_expired
from sightline_eks.model.reading import read_fleet
from sightline_kube.reading import read_bundle
from tests.eks.access.specs import TODAY, Files, grant, parse, read_nonprod
from tests.eks.fleets import SPECS, copy_specs
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

NAMES = [name for name in examples("EKS") if re.match("EKS(02|3[01])", name)]


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    return Files(read_nonprod(tmp_path_factory.mktemp("specs"), grant("developer")))


def check_section(text, name):
    """Judge nonprod with this section `access` in its first lines."""
    folder = copy_specs(name.parent)
    (folder / "nonprod.yaml").unlink()
    name.write_text(text + re.sub(r"(?m)^access:\n( .*\n)*", "", (SPECS / "nonprod.yaml").read_text()))
    (env,) = read_fleet(folder).fleet.select(["nonprod"])
    expired = check_expired.check(env.spec.access.waivers, locate(env), TODAY)
    return [*validate(env.fleet), *map(check_expired.report, expired)]


def check_rendered(text, name, files):
    """Judge rendered files with this declaration, these further objects, or this entry for the developers."""
    objects = {"rbac.yaml": yaml_text.dump(*files.objects)} | ({name: text} if text.startswith("apiVersion") else {})
    declaration = text if text.startswith("version") else json.dumps(files.declaration)
    template = f"{text}  admin: {json.dumps(files.resources['break-glass'])}" if text.startswith("Resources") else ""
    return check_access(
        read_bundle(objects)[0], parse(template, name) if template else None, parse(declaration, name), TODAY
    )


@pytest.mark.parametrize("name", NAMES)
def test_the_page_is_true(name, files, tmp_path, monkeypatch):
    """The bad example gives the output on the page, and the good one no finding."""
    monkeypatch.chdir(tmp_path)

    def check(text):
        return check_section(text, Path(name)) if text.startswith("access:") else check_rendered(text, name, files)

    code, bad = name.partition(".")[0], (EXAMPLES / name).read_text()
    found = [each for each in check(bad) if each.code == code]
    assert found
    hold_answer(code, render(found, {name: bad}))
    ((_, _, text),) = good(code)
    assert check(text) == []
