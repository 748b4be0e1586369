"""docs/eks/checks.md lists the accepted findings, and docs/development/eks.md counts the tested changes."""

import re
from pathlib import Path

from sightline_eks.checks.tools.checkov import ACCEPTED, REPLACED
from tests.eks.checks.mutations import CHANGES
from tests.support.golden import hold

DOCS = Path(__file__).resolve().parents[3] / "docs"
PAGE, METHOD = DOCS / "eks/checks.md", DOCS / "development/eks.md"


def test_the_page_is_current():
    """`make update` writes the table and the count."""
    accepted = [
        f"| {each.check} | {', '.join(f'`{one}`' for one in each.subjects)} | {each.why} |" for each in ACCEPTED
    ]
    accepted += [f"| {check} | `*` | {why} |" for check, why in REPLACED.items()]
    rows = "\n".join([*accepted, ""])
    text, count = re.subn(r"(?m)(^\| check \|.*\n\|-.*\n)(\|.*\n)*", lambda match: match[1] + rows, PAGE.read_text())
    assert count == 1
    hold(PAGE, text)
    dangerous = [change for change in CHANGES if change.code not in {"EKS203", "EKS209"}]
    text, count = re.subn(r"\d+ dangerous changes", f"{len(dangerous)} dangerous changes", METHOD.read_text())
    assert count == 1
    hold(METHOD, text)
