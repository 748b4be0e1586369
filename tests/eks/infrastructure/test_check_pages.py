"""The examples on the pages of the codes of the infrastructure are right."""

import re
from dataclasses import replace

import pytest

from sightline_core.render import render
from sightline_eks.infrastructure.validation import validate
from sightline_eks.model.reading import read_fleet
from tests.eks.fleets import SPECS, copy_specs
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

NEEDS = "version: sightline/aws-needs/v1\ncomponent: billing\nkeys: [{{name: {}, why: invoices}}]\n"


def check(text, name, folder):
    """Judge the hub and nonprod, which has these sections in its first lines."""
    (copy_specs(folder) / "nonprod.yaml").unlink()
    (folder / "prod.yaml").unlink()
    for key in ("secrets", "invoices"):
        (folder / f"key-{key}.yaml").write_text(NEEDS.format(key))
    replaced = "|".join(re.findall(r"(?m)^(\w+):", text))
    (folder / name).write_text(
        text + re.sub(rf"(?m)^({replaced}):.*\n( .*\n)*", "", (SPECS / "nonprod.yaml").read_text())
    )
    return [replace(each, span=replace(each.span, file=name)) for each in validate(read_fleet(folder).fleet)]


@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name in examples("EKS") if name.startswith("EKS04")])
def test_the_page_is_true(name, tmp_path):
    """The bad example gives the output on the page, and the good one no finding."""
    code, bad = name.partition(".")[0], (EXAMPLES / name).read_text()
    found = check(bad, name, tmp_path)
    assert {each.code for each in found} == {code}
    hold_answer(code, render(found, {name: bad}))
    ((_, _, text),) = good(code)
    assert check(text, name, tmp_path) == []
