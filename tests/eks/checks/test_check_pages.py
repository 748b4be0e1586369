"""The pages of the codes EKS100 to EKS249 show what a change to the samples gives."""

import pytest

from sightline_eks.checks.runner import Options, check_environments
from tests.eks.checks.mutations import EXAMPLE_CHANGES, PROGRAMS, TODAY, find_own, sample_files, subtract
from tests.eks.checks.pages import hold_page
from tests.support.check_pages import examples

EXAMPLES = {change.code: change for change in EXAMPLE_CHANGES}
CODES = [name[:6] for name in examples("EKS") if "EKS100" <= name < "EKS250" and name[:6] not in PROGRAMS]
"""test_tools.py checks the pages of the programs."""


@pytest.mark.slow
@pytest.mark.parametrize("code", CODES)
@pytest.mark.usefixtures("no_tools")
def test_the_change_gives_the_answer_of_the_page(code):
    """The samples themselves give no such finding."""
    change = EXAMPLES[code]
    if "without" in change.fields:
        found = check_environments([], Options(TODAY, require_tools=True)).findings
        new = [each for each in found if each.message.startswith(change.fields["without"])]
    else:
        new = subtract(find_own(change, change.files), find_own(change, sample_files(change.environment)))
    hold_page(change, change.select(new))
