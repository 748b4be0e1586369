"""The examples on the pages of the NEED rules are right."""

import pytest

from sightline_aws.reader import read_needs
from tests.support.check_pages import EXAMPLES, assert_finding, examples, good


@pytest.mark.parametrize("name", examples("NEED"))
def test_the_bad_example_gives_the_output_on_the_page(name: str) -> None:
    code, text = name.partition(".")[0], (EXAMPLES / name).read_text()
    _, findings = read_needs(text, name)
    assert_finding(code, findings, {name: text})


@pytest.mark.parametrize("name", examples("NEED"))
def test_the_good_example_has_no_findings(name: str) -> None:
    """The recommended declaration is valid."""
    ((_, _, text),) = good(name.partition(".")[0])
    needs, findings = read_needs(text, "good.yaml")
    assert needs is not None
    assert findings == []
