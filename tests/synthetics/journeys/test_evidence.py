"""The evidence of failures: complete, without secrets, never overwritten, and deleted in time."""

import base64
import html
import json
import zipfile
from functools import partial
from http.server import SimpleHTTPRequestHandler
from pathlib import Path
from urllib.parse import quote, quote_plus

import playwright
import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_synthetics.journeys.evidence_folder import EvidenceStore
from sightline_synthetics.secret_values import REDACTED, MissingSecretError, Redactor, read_secret
from tests.support.socket_server import serve_handler
from tests.synthetics.journeys.conftest import PASSWORD
from tests.synthetics.journeys.faulty_site import PAGES, SESSION, answering, delayed

FAILING = """
    log_in(visit)
    page.get_by_role("searchbox").fill(visit.secret("SITE_WORD"))
    page.evaluate("word => console.log('typed ' + word)", visit.secret("SITE_WORD"))
    page.get_by_role("button", name="Search").click()
    expect(page.get_by_role("heading")).to_have_text("Results")
"""


def read_everything(result) -> bytes:
    contents = [json.dumps(result.as_json()).encode()]
    for name, path in result.evidence.items():
        if name.endswith(".zip"):
            with zipfile.ZipFile(path) as archive:
                contents += map(archive.read, archive.namelist())
        else:
            contents.append(Path(path).read_bytes())
    return b"\n".join(contents)


@pytest.mark.browser
@pytest.mark.slow
def test_evidence_is_complete_and_has_no_secret(run, site):
    site.faults["/search"] = answering(500, f"<h1>Cannot find {html.escape(PASSWORD)}</h1>")
    result, again = run(FAILING), run(FAILING)
    assert set(result.evidence) == {
        f"try-1/{name}" for name in ("trace.zip", "network.har", "screenshot.png", "console.log")
    }
    assert result.evidence_error is None
    assert not set(result.evidence.values()) & set(again.evidence.values())
    assert Path(result.screenshot).read_bytes()[:4] == b"\x89PNG"
    assert f"log: typed {REDACTED}" in Path(result.evidence["try-1/console.log"]).read_text()
    entries = json.loads(Path(result.evidence["try-1/network.har"]).read_text())["log"]["entries"]
    assert entries[-1]["response"]["status"] == 500
    assert "Cannot find" in entries[-1]["response"]["content"]["text"]
    everything = read_everything(result)
    token = site.find_headers("/search")[0]["x-sightline-traffic"]
    assert [secret for secret in ("c0rrect", SESSION, token) if secret.encode() in everything] == []


@pytest.mark.browser
@pytest.mark.slow
def test_a_secret_that_the_page_encodes_is_in_no_evidence(run, site):
    site.faults["/search"] = answering(500)
    result = run(
        """
        page.goto("/")
        url = "'/search?next=' + encodeURIComponent(encodeURIComponent(word))"
        page.goto(page.evaluate(f"word => {url} + '&state=' + btoa(JSON.stringify([word]))", visit.secret("SITE_WORD")))
    """
    )
    everything = read_everything(result)
    assert f"next={REDACTED}&state={REDACTED}" in result.url
    assert [form for form in (b"c0rrect", base64.b64encode(b'["c0rrect')) if form in everything] == []


@pytest.mark.browser
@pytest.mark.slow
def test_what_is_typed_into_a_password_field_is_a_secret(run, site):
    site.faults["/login"] = answering(500)
    result = run(
        """
        page.goto("/")
        page.get_by_label("Password").fill("hunter" + "2!")
        page.get_by_role("button").click()
    """
    )
    assert result.status == 500
    assert b"hunter2" not in read_everything(result)


@pytest.mark.browser
@pytest.mark.slow
def test_a_secret_on_the_page_is_covered_in_the_screenshot(run, site):
    """Two secrets of the same length in a font of fixed width give the same picture; other texts do not."""
    pictures = []
    for word, secret in (("aaaaaaaa", True), ("bbbbbbbb", True), ("cccccccc", False)):
        encoded = base64.b64encode(f"user:{word}".encode()).decode()
        site.faults["/"] = answering(500, f"<pre>{word}</pre><pre>{encoded}</pre><input value={word}>")
        reading = f'os.environ["WORD"] = "{word}"\nvisit.secret("WORD")\n' if secret else ""
        pictures.append(Path(run(f'{reading}page.goto("/")').screenshot).read_bytes())
    assert pictures[0] == pictures[1] != pictures[2]


@pytest.mark.costly
@pytest.mark.browser
def test_playwrights_viewer_opens_the_redacted_trace(run, site, chromium, tmp_path):
    site.faults["/search"] = answering(500, PAGES["/search"].replace("Results", "Sorry"))
    result = run(FAILING)
    (tmp_path / "viewer").symlink_to(Path(playwright.__file__).parent / "driver/package/lib/vite/traceViewer")
    (tmp_path / "trace.zip").symlink_to(result.evidence["try-1/trace.zip"])
    with serve_handler(partial(SimpleHTTPRequestHandler, directory=tmp_path)) as url, chromium.new_context() as context:
        page = context.new_page()
        page.goto(f"{url}/viewer/index.html?trace={url}/trace.zip")
        page.get_by_role("treeitem").filter(has_text="heading").last.click()
        page.frame_locator("iframe.snapshot-visible").get_by_text("Sorry").wait_for()
        assert REDACTED in page.inner_text("body")


@pytest.mark.costly
@pytest.mark.browser
@pytest.mark.slow
def test_a_page_that_never_arrives_has_evidence(run, site):
    site.faults["/search"] = delayed(60)
    result = run('page.goto("/")\npage.goto("/search", timeout=500)')
    assert (result.evidence_error, len(result.evidence)) == (None, 8)
    assert f"{site.url}/search" in Path(result.evidence["try-2/network.har"]).read_text()


@pytest.mark.browser
def test_a_passed_run_leaves_no_raw_trace(run, runner):
    assert run("log_in(visit)").error is None
    (worker,) = runner.journeys._pool._idle
    (artifacts,) = worker._scratch.glob("playwright-artifacts-*")
    assert [path for path in artifacts.rglob("*") if path.is_file()] == []


def test_only_old_runs_are_deleted(tmp_path):
    store = EvidenceStore(tmp_path, keep_s=100)
    old, young = (store.locate_run("buy", "a" * 32, moment) for moment in (1000, 1050))
    foreign = tmp_path / "buy" / "19700101T000000Z-notes"
    for folder in (old, young, foreign):
        (folder / "try-1").mkdir(parents=True)
    store.prune(1120)
    assert [folder.exists() for folder in (old, young, foreign)] == [False, True, True]


@given(st.text(st.characters(exclude_categories=["Cs"]), min_size=1, max_size=12))
def test_a_secret_is_redacted_in_each_encoding(text):
    secret = f"q9{text}"
    for form in (secret, quote(secret), quote_plus(secret), html.escape(secret), json.dumps(secret)[1:-1]):
        assert Redactor([secret]).text(f"<{form}>") == f"<{REDACTED}>"


def test_a_secret_is_read_from_a_variable_or_a_file(tmp_path):
    (tmp_path / "WORD").write_text("of the file\r\n")
    assert read_secret("WORD", {"WORD": "given", "SIGHTLINE_SECRETS_DIR": str(tmp_path)}) == "given"
    assert read_secret("WORD", {"SIGHTLINE_SECRETS_DIR": str(tmp_path)}) == "of the file"
    assert read_secret("OTHER", {"OTHER_FILE": str(tmp_path / "WORD")}) == "of the file"
    for name, environ in (("OTHER", {}), ("OTHER", {"OTHER_FILE": "/nowhere"}), ("../WORD", {})):
        with pytest.raises(MissingSecretError):
            read_secret(name, environ)
