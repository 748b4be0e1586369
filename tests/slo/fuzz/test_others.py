"""Whatever is read beside the native form: nothing that is wrong with it is a crash, every finding has its place."""

import random
from typing import Any

import pytest
import yaml

from sightline_core.diagnostics import Diagnostic
from sightline_core.spec.reader import shape_of
from sightline_core.yaml_document import load_all
from sightline_slo.compiler import compile_specs
from sightline_slo.gate import policy
from sightline_slo.importer import pyrra
from sightline_slo.specs.openslo.spec import KINDS
from tests.slo.fuzz.documents import document, mutated
from tests.slo.fuzz.test_schema import SEED, located
from tests.support.check_pages import EXAMPLES

SIZES = [
    150,
    pytest.param(1000, marks=pytest.mark.slow),
    pytest.param(5000, marks=[pytest.mark.long, pytest.mark.timeout(600)]),
]


def written(value: Any) -> str:
    return yaml.dump(value, Dumper=yaml.SafeDumper, allow_unicode=True, sort_keys=False)


def openslo(choices: random.Random) -> str:
    """Return some objects of OpenSLO that name one another, one thing of them wrong."""
    text = (EXAMPLES / "SLO080.yaml").read_text()
    values = list(yaml.safe_load_all(text.replace("payments-that-work\n", "payments-that-worked\n")))
    kind = choices.choice(["DataSource", "AlertPolicy", "AlertCondition", "AlertNotificationTarget", "SLO"])
    values.append(document(shape_of(KINDS[kind], camel=True), choices, choices.choice([0.0, 0.1])))
    index = choices.randrange(len(values))
    values[index] = mutated(values[index], choices)
    return "---\n".join(written(value) for value in values)


@pytest.mark.long
@pytest.mark.parametrize("number", SIZES)
def test_openslo(number: int) -> None:
    """Objects that are wrong, of the wrong kind, or named by nobody."""
    choices = random.Random(SEED)
    for _ in range(number):
        text = openslo(choices)
        findings = compile_specs({"a.yaml": text}).findings
        assert all(located(finding, text) for finding in findings), text


@pytest.mark.parametrize("number", SIZES)
def test_pyrra_and_policies(number: int) -> None:
    """An import and a gate read what somebody wrote by hand, too."""
    choices = random.Random(SEED)
    right = yaml.safe_load((EXAMPLES / "GATE005.yaml").read_text())
    for _ in range(number):
        text = written(
            mutated(document(shape_of(pyrra.ObjectSpec, camel=True), choices, choices.choice([0.0, 0.05])), choices)
        )
        findings: list[Diagnostic] = []
        for each in load_all(text, "a.yaml")[0]:
            pyrra.read(each, None, findings)
        assert all(located(finding, text) for finding in findings), text
        text = written(mutated(mutated(right, choices), choices))
        made, findings = policy.read(text, "a.yaml")
        assert all(located(finding, text) for finding in findings), text
        assert (made is None) == any(finding.is_error for finding in findings)
