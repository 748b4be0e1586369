"""The examples on the pages of the GitOps codes are right."""

import re

import pytest

from sightline_core.render import render
from sightline_eks.loading import load
from tests.eks.fleets import SPECS
from tests.eks.gitops.reading import copy_some
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

pytestmark = pytest.mark.slow

PAGES = [name for name in examples("EKS") if name.startswith("EKS03")]


@pytest.mark.parametrize("name", PAGES)
def test_the_page_is_true(name, tmp_path):
    """The bad example gives the output on the page, and the good one no finding."""

    def check(text):
        """Put the section at the top of the sample that has it, or else of nonprod; its registry has no signer."""
        section = text.partition(":")[0]
        file = copy_some(tmp_path) / ("hub.yaml" if section == "hub" else "nonprod.yaml")
        file.write_text(text + re.sub(rf"(?m)^{section}:\n( .*\n)*|^signing:.*\n", "", (SPECS / file.name).read_text()))
        return list(load(tmp_path).findings), str(file)

    code, bad = name.partition(".")[0], (EXAMPLES / name).read_text()
    found, file = check(bad)
    assert [each.code for each in found] == [code]
    hold_answer(code, render(found, {file: bad}).replace(file, name))
    assert check(good(code)[0][2])[0] == []
