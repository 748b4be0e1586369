"""The runner of tests/checks fails on a wrong example, and `make update` rewrites only an output."""

import pytest

from sightline_aws.reader import read_needs
from tests.support import check_pages, golden

SECTION = "\n## {0}\n\n### Bad\n\n```text {0}.txt\ninput\n```\n\n```text\n{1}```\n\n### Good\n\n```text\nfixed\n```\n"


@pytest.fixture(autouse=True)
def _no_update(monkeypatch):
    monkeypatch.setattr(golden, "UPDATE", False)


@pytest.mark.parametrize("old", ["", "a longer\noutput\n"])
def test_another_output_fails_until_it_is_updated(old, tmp_path, monkeypatch):
    monkeypatch.setattr(check_pages, "PAGES", tmp_path)
    page, first = tmp_path / "abc.md", SECTION.format("ABC001", "new\n")
    page.write_text(first + SECTION.format("ABC002", old))
    with pytest.raises(AssertionError, match="but its page shows"):
        check_pages.hold_answer("ABC002", "new")
    monkeypatch.setattr(golden, "UPDATE", True)
    check_pages.hold_answer("ABC002", "new")
    assert page.read_text() == first + SECTION.format("ABC002", "new\n")


@pytest.mark.parametrize(
    ("text", "error"), [(SECTION.format("ABC001", "") * 2, "two sections"), ("## ABC001\n", "needs one `### Good`")]
)
def test_a_malformed_page_is_rejected(text, error, tmp_path):
    (tmp_path / "abc.md").write_text(text)
    with pytest.raises(AssertionError, match=error):
        check_pages.read_sections(tmp_path)


@pytest.mark.parametrize(("bad", "good"), [(0, 0), (2, 0), (1, 1)])
def test_a_wrong_number_of_findings_fails(bad, good):
    name = "NEED001.yaml"
    _, findings = read_needs((check_pages.EXAMPLES / name).read_text(), name)
    results = iter([findings, [], findings * bad, findings * good])
    check_pages.run_example(name, lambda *_: next(results))
    with pytest.raises(AssertionError):
        check_pages.run_example(name, lambda *_: next(results))
