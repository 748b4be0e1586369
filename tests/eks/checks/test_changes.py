"""Each dangerous change is caught by the rule or the checker that is recorded for it, without any program."""

from dataclasses import replace

import pytest

from tests.eks.checks.mutations import CHANGES, PROGRAMS, RULES, Change, find_own, sample_files, subtract

OWN = [change for change in CHANGES if change.code not in {*PROGRAMS, "EKS203", "EKS209"}]
_clean = {}


@pytest.mark.slow
@pytest.mark.parametrize("change", OWN, ids=str)
def test_a_change_is_caught_at_a_place_in_a_file(change):
    """The finding is new, and its place exists."""
    key = (change.code, change.environment)
    if key not in _clean:
        _clean[key] = find_own(change, sample_files(change.environment))
    found = change.select(subtract(find_own(change, change.files), _clean[key]))
    assert found
    assert all(each.is_error or change.code == "EKS210" for each in found)
    texts = {change.files.locate(path): text for path, text in change.files.texts.items()}
    assert all(each.span.line <= texts[each.span.file].count("\n") + 1 for each in found)


@pytest.mark.slow
def test_a_misspelt_site_is_caught_even_if_all_files_agree():
    """An earlier release rendered any site of a spec."""
    files = sample_files("prod")
    texts = {path: text.replace("datadoghq.eu", "datadog.eu") for path, text in files.texts.items()}
    (finding,) = find_own(Change({"caught": "EKS223"}), replace(files, texts=texts))
    assert "datadog.eu" in finding.message


def test_there_are_enough_changes_and_one_for_each_rule():
    """They cover templates, manifests and Helm values. EKS084 is a notice about the spec, which no change causes."""
    assert RULES.keys() - {"EKS084"} <= {change.code for change in CHANGES}
    for suffix, least in {"template.json": 60, "values.yaml": 25, ".yaml": 60}.items():
        assert sum(change.file.endswith(suffix) for change in CHANGES) >= least
