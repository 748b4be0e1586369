"""The examples on the pages of the codes of admission are right."""

from pathlib import Path

import pytest

from sightline_core.render import render
from sightline_signing.admission.codes import WEAKER
from sightline_signing.admission.policies import render_policies
from sightline_signing.policy.loading import read_policy
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

pytestmark = pytest.mark.usefixtures("folder")
NAMES = [name for name in examples("SIG") if "SIG020" <= name < "SIG040"]


@pytest.mark.parametrize("name", NAMES)
def test_the_bad_example_gives_the_output_on_the_page(name):
    """There is one finding besides the note, and nothing is rendered if it is an error."""
    code, reading = name.partition(".")[0], read_policy((EXAMPLES / name).read_text(), Path(name))
    rendered = render_policies(reading.policy)
    (finding,) = [each for each in rendered.findings if each.code != WEAKER or code == WEAKER]
    assert (finding.code, bool(rendered.objects)) == (code, not finding.is_error)
    hold_answer(code, render([finding], reading.sources))


@pytest.mark.parametrize("name", NAMES)
def test_the_good_example_is_rendered(name):
    """It has only the note that every policy has."""
    ((_, _, text),) = good(name.partition(".")[0])
    rendered = render_policies(read_policy(text, Path(name)).policy)
    assert [each.code for each in rendered.findings] == [WEAKER]
    assert rendered.objects
