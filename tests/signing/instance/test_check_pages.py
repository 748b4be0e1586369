"""The examples on the pages of the codes for instances are right."""

from pathlib import Path

import pytest

from sightline_core.render import render
from sightline_signing.instance.rendering import render_file
from tests.signing.policies import write_public_key
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

NAMES = [name for name in examples("SIG") if "SIG040" <= name < "SIG060"]


@pytest.fixture(autouse=True)
def _folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write_public_key(Path("release.pub"))
    Path("sigstore.json").write_text('{"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}')


@pytest.mark.parametrize("name", NAMES)
def test_the_bad_example_gives_the_output_on_the_page(name):
    """There is one finding."""
    Path(name).write_text((EXAMPLES / name).read_text())
    code, rendering = name.partition(".")[0], render_file(Path(name), ())
    assert [each.code for each in rendering.findings] == [code]
    hold_answer(code, render(rendering.findings, rendering.sources))


@pytest.mark.parametrize("name", NAMES)
def test_the_good_example_has_no_findings(name):
    """It is a whole policy."""
    ((_, _, text),) = good(name.partition(".")[0])
    Path(name).write_text(text)
    assert render_file(Path(name), ()).findings == []
