"""The tables of docs/eks/checks.md are those of the code and of the examples."""

import re
from pathlib import Path

from sightline_eks.checks.stock.accepted import ACCEPTED, REPLACED
from tests.eks.checks.changing import CHANGES, EXAMPLE_CHANGES, RULES
from tests.support.golden import hold

PAGE = Path(__file__).resolve().parents[3] / "docs/eks/checks.md"


def name_tools(change):
    """Return the stock tools that read the file of a change."""
    if change.file.endswith("template.json"):
        return "cfn-lint, checkov"
    return "none reads it" if change.file.endswith("values.yaml") else "checkov, kubeconform, `sightline kube`"


def test_the_tables_are_current():
    """`make update` writes them."""
    rules = [
        f"| [{each.code}](checks/eks.md#{each.code.lower()}) | {each_rule.code.summary} | {each} | {name_tools(each)} |"
        for each in EXAMPLE_CHANGES
        if (each_rule := RULES.get(each.code))
    ]
    accepted = [
        f"| {each.check} | {', '.join(f'`{one}`' for one in each.subjects)} | {each.why} |" for each in ACCEPTED
    ]
    accepted += [f"| {check} | `*` | {why} |" for check, why in REPLACED.items()]
    text = PAGE.read_text()
    for first, rows in {"rule": rules, "check": accepted}.items():
        text, count = re.subn(
            rf"(?m)(^\| {first} \|.*\n\|-.*\n)(\|.*\n)*", lambda m, r=rows: m[1] + "\n".join([*r, ""]), text
        )
        assert count == 1
    hold(PAGE, re.sub(r"\d+ dangerous changes", f"{len(CHANGES) - 1} dangerous changes", text))
