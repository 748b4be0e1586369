"""The examples in tests/checks/eks.md give the output that the page shows. `checks/` runs EKS100 to EKS299."""

import json
import re
import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from sightline_core import yaml_writer
from sightline_core.diagnostic_printer import render
from sightline_eks.access.rules import check_access
from sightline_eks.access.waivers import check_expired
from sightline_eks.loader import load
from sightline_eks.model.reader import read_fleet
from sightline_eks.model.versions import Image, Versions
from sightline_eks.operations.cost import estimate, read_prices
from sightline_eks.operations.readiness.verdict import check_readiness
from sightline_eks.operations.rendered_files import Rendering
from sightline_eks.render.files import render_environment
from sightline_eks.validation.access import locate, validate
from sightline_eks.validation.stack import validate as validate_infrastructure
from sightline_kube.reader import read_bundle
from tests.eks.access.specs import TODAY, Files, grant, parse, read_nonprod
from tests.eks.fleets import SPECS, copy_specs, sample
from tests.eks.gitops.helpers import copy_some
from tests.eks.operations.aws import TODAY as OPERATIONS_TODAY
from tests.eks.operations.aws import use_credentials
from tests.eks.vault.rendering import complete_with
from tests.support import fast_yaml as yaml
from tests.support.check_pages import EXAMPLES, assert_finding, examples, good, hold_answer


@pytest.fixture
def read(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    shutil.copy(SPECS / "vault.yaml", tmp_path)

    def read_spec(name, text):
        Path(name).write_text(text)
        return read_fleet(Path())

    return read_spec


@pytest.mark.parametrize("name", examples("EKS", 0, 2))
def test_the_bad_spec_gives_the_output_on_the_page(name, read):
    code, reading = name.partition(".")[0], read(name, (EXAMPLES / name).read_text())
    assert_finding(code, reading.findings, reading.sources)


@pytest.mark.parametrize("name", examples("EKS", 0, 2))
def test_the_good_spec_has_no_findings(name, read):
    """A hub alone is a fleet."""
    ((_, _, text),) = good(name.partition(".")[0])
    assert read(name, text).fleet.hub.name == "hub"


def check_vault(name, text):
    """Return the findings of a part of vault.yaml or of a table of versions, and the texts that they quote."""
    first, _, rest = text.partition("\n")
    if "eks-versions" not in first:
        return complete_with(rest, name)[1], {name: text}
    images = {key: Image(**image) for key, image in yaml.safe_load(text)["images"].items()}
    return complete_with("", versions=sample().versions.updated(Versions(images=images)))[1], {}


@pytest.mark.parametrize("name", examples("EKS", 10, 13))
def test_the_bad_vault_spec_gives_its_code_alone(name):
    findings, texts = check_vault(name, (EXAMPLES / name).read_text())
    code = name.partition(".")[0]
    assert {finding.code for finding in findings} == {code}
    hold_answer(code, re.sub(r"\S*hub\.yaml\S*", "hub.yaml", render(findings, texts)))


@pytest.mark.parametrize("name", examples("EKS", 10, 13))
def test_the_good_vault_spec_gives_no_finding(name):
    """It is the same file, put right."""
    ((_, _, text),) = good(name.partition(".")[0])
    assert check_vault(name, text)[0] == []


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    return Files(read_nonprod(tmp_path_factory.mktemp("specs"), grant("developer")))


def check_section(text, name):
    """Check nonprod with this section `access` in its first lines."""
    folder = copy_specs(name.parent)
    (folder / "nonprod.yaml").unlink()
    name.write_text(text + re.sub(r"(?m)^access:\n( .*\n)*", "", (SPECS / "nonprod.yaml").read_text()))
    (env,) = read_fleet(folder).fleet.select(["nonprod"])
    expired = check_expired.check(env.spec.access.waivers, locate(env), TODAY)
    return [*validate(env.fleet), *map(check_expired.report, expired)]


def check_rendered(text, name, files):
    """Check rendered files with this declaration, these further objects, or this entry for the developers."""
    objects = {"rbac.yaml": yaml_writer.dump(*files.objects)} | ({name: text} if text.startswith("apiVersion") else {})
    declaration = text if text.startswith("version") else json.dumps(files.declaration)
    template = f"{text}  admin: {json.dumps(files.resources['break-glass'])}" if text.startswith("Resources") else ""
    return check_access(
        read_bundle(objects)[0], parse(template, name) if template else None, parse(declaration, name), TODAY
    )


@pytest.mark.slow
@pytest.mark.parametrize("name", [*examples("EKS", 20, 29), *examples("EKS", 300, 319)])
def test_the_examples_of_access(name, files, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def check(text):
        return check_section(text, Path(name)) if text.startswith("access:") else check_rendered(text, name, files)

    code, bad = name.partition(".")[0], (EXAMPLES / name).read_text()
    findings = [finding for finding in check(bad) if finding.code == code]
    assert findings
    hold_answer(code, render(findings, {name: bad}))
    ((_, _, text),) = good(code)
    assert check(text) == []


@pytest.mark.slow
@pytest.mark.parametrize("name", examples("EKS", 30, 39))
def test_the_examples_of_gitops(name, tmp_path):

    def check(text):
        """Put the section at the top of the sample that has it, or else of nonprod; its registry has no signer."""
        section = text.partition(":")[0]
        file = copy_some(tmp_path) / ("hub.yaml" if section == "hub" else "nonprod.yaml")
        file.write_text(text + re.sub(rf"(?m)^{section}:\n( .*\n)*|^signing:.*\n", "", (SPECS / file.name).read_text()))
        # With another repository, the sample's accounts count as placeholders.
        return [finding for finding in load(tmp_path).findings if finding.code != "EKS006"], str(file)

    code, bad = name.partition(".")[0], (EXAMPLES / name).read_text()
    findings, file = check(bad)
    assert [finding.code for finding in findings] == [code]
    hold_answer(code, render(findings, {file: bad}).replace(file, name))
    assert check(good(code)[0][2])[0] == []


NEEDS = "version: sightline/aws-needs/v1\ncomponent: billing\nkeys: [{{name: {}, why: invoices}}]\n"


def check_infrastructure(text, name, folder):
    """Check the hub and nonprod, which has these sections in its first lines."""
    (copy_specs(folder) / "nonprod.yaml").unlink()
    (folder / "prod.yaml").unlink()
    for key in ("secrets", "invoices"):
        (folder / f"key-{key}.yaml").write_text(NEEDS.format(key))
    replaced = "|".join(re.findall(r"(?m)^(\w+):", text))
    (folder / name).write_text(
        text + re.sub(rf"(?m)^({replaced}):.*\n( .*\n)*", "", (SPECS / "nonprod.yaml").read_text())
    )
    return [
        replace(finding, span=replace(finding.span, file=name))
        for finding in validate_infrastructure(read_fleet(folder).fleet)
    ]


@pytest.mark.slow
@pytest.mark.parametrize("name", examples("EKS", 40, 43))
def test_the_examples_of_infrastructure(name, tmp_path):
    code, bad = name.partition(".")[0], (EXAMPLES / name).read_text()
    findings = check_infrastructure(bad, name, tmp_path)
    assert {finding.code for finding in findings} == {code}
    hold_answer(code, render(findings, {name: bad}))
    ((_, _, text),) = good(code)
    assert check_infrastructure(text, name, tmp_path) == []


@pytest.fixture
def check_operations(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    use_credentials(monkeypatch, "000000000000")
    shutil.copy(SPECS / "vault.yaml", tmp_path)

    def list_findings(name, text):
        Path(name).write_text(text)
        fleet = read_fleet(Path()).fleet
        if name < "EKS060":
            return check_readiness(fleet.hub, None, OPERATIONS_TODAY, None, {}).findings
        files, place = Rendering("hub", render_environment(fleet.hub)), ("budget", "monthly_usd")
        return estimate(
            files, read_prices(None), fleet.versions, OPERATIONS_TODAY, fleet.hub.document.span_of(place)
        ).findings

    return list_findings


@pytest.mark.slow
@pytest.mark.parametrize("name", examples("EKS", 50, 61))
def test_the_bad_readiness_or_cost_gives_the_output_on_the_page(name, check_operations):
    code, text = name.partition(".")[0], (EXAMPLES / name).read_text()
    findings = check_operations(name, text)
    assert_finding(code, findings, {name: text})


@pytest.mark.slow
@pytest.mark.parametrize("name", examples("EKS", 50, 61))
def test_the_good_line_removes_the_finding(name, check_operations):
    """It replaces the line of the same field."""
    ((_, _, line),) = good(name.partition(".")[0])
    lines = (EXAMPLES / name).read_text().splitlines(keepends=True)
    assert (
        check_operations(name, "".join(line if old.split(":")[0] == line.split(":")[0] else old for old in lines)) == []
    )
