"""The pages of Vault's codes show what is really said."""

import re

import pytest
import yaml

from sightline_core.render import render
from sightline_eks.model.versions import Image, Versions
from tests.eks.fleets import sample
from tests.eks.vault.rendering import complete_with
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

NAMES = [name for name in examples("EKS") if "EKS010" <= name < "EKS020"]


def judge(name, text):
    """Return the findings of a part of vault.yaml or of a table of versions, and the texts that they quote."""
    first, _, rest = text.partition("\n")
    if "eks-versions" not in first:
        return complete_with(rest, name)[1], {name: text}
    images = {key: Image(**image) for key, image in yaml.safe_load(text)["images"].items()}
    return complete_with("", versions=sample().versions.updated(Versions(images=images)))[1], {}


@pytest.mark.parametrize("name", NAMES)
def test_the_bad_example_gives_its_code_alone(name):
    """With the answer of the page."""
    findings, texts = judge(name, (EXAMPLES / name).read_text())
    code = name.partition(".")[0]
    assert {each.code for each in findings} == {code}
    hold_answer(code, re.sub(r"\S*hub\.yaml\S*", "hub.yaml", render(findings, texts)))


@pytest.mark.parametrize("name", NAMES)
def test_the_good_example_gives_no_finding(name):
    """It is the same file, put right."""
    ((_, _, text),) = good(name.partition(".")[0])
    assert judge(name, text)[0] == []
