"""The examples on the pages of the codes of SLSA levels are right. Each is decoded evidence."""

import pytest
import yaml

from sightline_core.render import render
from sightline_signing.intoto import Statement
from sightline_signing.predicates import SUMMARY
from sightline_signing.provenance.build_track import assess_build
from sightline_signing.provenance.levels import report_missing
from sightline_signing.provenance.reading import read_provenance
from sightline_signing.provenance.source_track import assess_source
from sightline_signing.verification.results import Claim
from tests.signing.policies import make_policy
from tests.signing.provenance.evidence import CERTIFICATE, make_fields, make_provenance, make_summary
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

NAMES = [name for name in examples("SIG") if "SIG160" <= name < "SIG200"]


def find_missing(text, folder):
    """Return the findings for the full evidence with the parts that a text replaces."""
    given, policy = yaml.safe_load(text), make_policy(folder, **make_fields())
    claim = Claim("", ("ci",), "", None, None, CERTIFICATE | given.get("certificate", {}))
    predicate = make_provenance(**given.get("provenance", {}))
    provenance = read_provenance(predicate, "provenance.json", claim if given.get("signed", True) else None)
    summary = Statement((), SUMMARY, make_summary(**given.get("summary", {})))
    build = assess_build(provenance, policy)
    source = assess_source(provenance, build, [Claim("summary.json", ("scs",), "", None, summary)], policy)
    return report_missing(build, 3) or report_missing(source, 4)


@pytest.mark.parametrize("name", NAMES)
def test_the_examples_give_what_the_page_shows(name, tmp_path):
    """The bad one lacks this requirement first, and the good one none."""
    code, findings = name.partition(".")[0], find_missing((EXAMPLES / name).read_text(), tmp_path)
    assert findings[0].code == code
    hold_answer(code, render(findings[:1], {}))
    assert find_missing(good(code)[0][2], tmp_path) == []
