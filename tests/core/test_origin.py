"""The address and commit of an installation, and the links that reports get from them."""

import json
import shutil
import subprocess
from pathlib import Path

import pytest

from sightline_core import origin
from sightline_core.diagnostics import Diagnostic
from sightline_core.formats import github, json_report, sarif
from sightline_core.formats.report import Report
from sightline_core.origin import Origin, link_code
from tests.support.tables import table
from tests.support.versions import require_build

ROOT = Path(__file__).resolve().parents[2]
ADDRESS = "https://github.com/acme/sightline.git"
COMMIT = "0123456789abcdef0123456789abcdef01234567"
VERSION = "0.6.0.dev7+g012345678"
RULE = "sightline rule SLO010"


@pytest.fixture
def find(monkeypatch):
    """Return the origin of an installation with this `direct_url.json` and version."""

    def find_for(recorded, version=VERSION):
        monkeypatch.setattr(origin, "read_direct_url", lambda: recorded)
        monkeypatch.setattr(origin, "version", lambda: version)
        return origin.find_origin.__wrapped__()

    return find_for


class Clone:
    """A clone whose one commit is on its origin's `main`, as pip records it."""

    def __init__(self, folder):
        self.folder = folder
        folder.mkdir()
        self.git("init", "--quiet")
        self.git("remote", "add", "origin", ADDRESS)
        self.first = self.commit()
        self.git("update-ref", "refs/remotes/origin/main", self.first)
        self.recorded = {"url": folder.as_uri(), "dir_info": {}}
        self.editable = {"url": folder.as_uri(), "dir_info": {"editable": True}}
        self.version = f"0.6.0.dev1+g{self.first[:9]}"

    def git(self, *arguments):
        command = ["git", "-c", "user.name=A", "-c", "user.email=a@example.com", *arguments]
        return subprocess.check_output(command, cwd=self.folder, text=True).strip()

    def commit(self):
        self.git("commit", "--quiet", "--allow-empty", "--message", "Change")
        return self.git("rev-parse", "HEAD")


@pytest.fixture
def clone(tmp_path):
    return Clone(tmp_path / "my clone")


@table(
    ("url", "address"),
    {
        "HTTPS": (ADDRESS, ADDRESS),
        "a port and a slash": ("https://git.acme.test:8443/a/b/c/", "https://git.acme.test:8443/a/b/c"),
        "a user and a token": ("https://me:secret@github.com/acme/sightline.git", ADDRESS),
        "only a token": ("https://secret@github.com/acme/sightline.git", ADDRESS),
        "variables": ("https://${USER}:${TOKEN}@github.com/acme/sightline.git", ADDRESS),
        "a password with a slash": ("https://me:se/cret@github.com/acme/sightline.git", ADDRESS),
        "a password that reads as a path": ("https://me:80/secret@github.com/acme/sightline.git", ""),
        "a query": (f"{ADDRESS}?auth=secret#egg=x", ADDRESS),
        "SSH": ("ssh://git@github.com/acme/sightline.git", ""),
        "HTTP": ("http://github.com/acme/sightline.git", ""),
        "an expression of GitHub": ("https://github.com/acme/${{secrets.DD_APP_KEY}}", ""),
        "a marker of a requirement": ("https://github.com/acme/a ; python_version<'3'", ""),
        "a quote": ('https://github.com/acme/a"b', ""),
        "no URL": ("https://[", ""),
    },
)
def test_an_installation_from_git_has_its_commit_and_not_its_branch(find, url, address):
    control = {"vcs": "git", "requested_revision": "main", "commit_id": COMMIT}
    assert find({"url": url, "vcs_info": control}) == Origin(address, COMMIT)


@table(
    ("recorded", "version", "commit"),
    {
        "an index": ({}, VERSION, "012345678"),
        "a wheel": ({"url": "file:///nowhere/a.whl", "archive_info": {}}, f"{VERSION}.d20270104", "012345678"),
        "an archive": ({"url": "https://github.com/acme/a/main.zip", "archive_info": {}}, "0.6.0.dev0", ""),
        "a copy": ({"url": ADDRESS, "vcs_info": {"commit_id": COMMIT}, "subdirectory": "tools"}, VERSION, ""),
    },
)
def test_other_sources_have_no_address(find, recorded, version, commit):
    assert find(recorded, version) == Origin("", commit)


def test_a_clone_that_moved_on_gives_the_installed_commit(find, clone):
    """An editable installation runs what is checked out now."""
    clone.git("tag", "v0.6.0")
    second = clone.commit()
    by_git = {"url": clone.folder.as_uri(), "vcs_info": {"vcs": "git", "commit_id": clone.first}}
    assert find(clone.recorded, clone.version) == Origin(ADDRESS, clone.first)
    assert find(clone.recorded, "0.6.0") == Origin(ADDRESS, clone.first)
    assert find(by_git) == Origin(ADDRESS, clone.first)
    assert find(clone.editable, clone.version) == Origin(ADDRESS, second, is_pushed=False)


@table(
    ("change", "address"),
    {
        "a token": (["remote", "set-url", "origin", "https://me:secret@github.com/acme/sightline.git"], ADDRESS),
        "insteadOf": (["config", "url./mirror.insteadOf", ADDRESS], ADDRESS),
        "SSH": (["remote", "set-url", "origin", "git@github.com:acme/sightline.git"], ""),
        "a path": (["remote", "set-url", "origin", "/srv/sightline"], ""),
        "no origin": (["remote", "rename", "origin", "upstream"], ""),
    },
)
def test_only_an_https_origin_is_an_address(find, clone, change, address):
    clone.git(*change)
    found = find(clone.recorded, clone.version)
    assert (found.address, found.commit) == (address, clone.first)


def test_another_repository_is_not_taken_for_the_clone(find, clone, monkeypatch):
    """One that has replaced it, one around an unpacked archive, and that of a hook."""
    assert find(clone.recorded, VERSION) == Origin("", "012345678")
    unpacked = clone.folder / "vendor"
    unpacked.mkdir()
    assert find({**clone.editable, "url": unpacked.as_uri()}) == Origin()
    monkeypatch.setenv("GIT_DIR", str(clone.folder / ".git"))
    assert find({**clone.editable, "url": unpacked.as_uri()}) == Origin()


def test_without_the_clone_or_git_the_version_still_has_the_commit(find, clone, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setenv("SIGHTLINE_GIT", "/nowhere/git")
        assert find(clone.recorded, clone.version) == Origin("", clone.first[:9])
    shutil.rmtree(clone.folder)
    assert find(clone.recorded, clone.version) == Origin("", clone.first[:9])


@table(
    ("found", "url"),
    {
        "GitHub": (Origin(ADDRESS, "c0"), "https://github.com/acme/sightline/blob/c0/docs/checks/slo.md#slo010"),
        "GitLab": (
            Origin("https://gitlab.com/a/b", "c0"),
            "https://gitlab.com/a/b/-/blob/c0/docs/checks/slo.md#slo010",
        ),
        "an unknown layout": (Origin("https://git.acme.test/sightline", "c0"), RULE),
        "a commit that is not pushed": (Origin(ADDRESS, "c0", is_pushed=False), RULE),
        "no address": (Origin(), RULE),
    },
)
def test_reports_link_to_a_known_page_or_name_the_command(monkeypatch, found, url):
    monkeypatch.delenv("SIGHTLINE_NO_LINKS")
    monkeypatch.setattr(origin, "find_origin", lambda: found)
    finding = Diagnostic.error("SLO010", "wrong")
    report = Report(command="check", findings=(finding,), sources={})
    assert finding.url == RULE
    assert json.loads(json_report.render(report))["diagnostics"][0]["url"] == url
    assert github.render(report).endswith(f"see: {url}\n")
    (run,) = json.loads(sarif.render(report))["runs"]
    assert run["tool"]["driver"]["rules"][0]["help"]["text"] == f"see {url}"
    assert run["results"][0]["message"]["text"].endswith(f"see: {url}")


def test_links_can_be_turned_off_and_replace_no_other_url(monkeypatch):
    monkeypatch.setattr(origin, "find_origin", lambda: Origin(ADDRESS, COMMIT))
    assert link_code("SLO010", RULE) == RULE
    monkeypatch.delenv("SIGHTLINE_NO_LINKS")
    assert link_code("SLO010", RULE) != RULE
    assert link_code("ACME001", "https://wiki.acme.test/1") == "https://wiki.acme.test/1"
    assert link_code("ACME001", "") == ""


@pytest.mark.slow
def test_only_init_and_the_formats_of_findings_read_the_origin():
    """Anything else could carry it into what is pushed, rendered or signed."""
    sources = [file for folder in ("*/src", "*/*/src") for file in ROOT.glob(f"{folder}/**/*.py")]
    readers = {file.name for file in sources if "sightline_core.origin" in file.read_text()}
    assert readers == {"init.py", "scaffold.py", "json_output.py", "report.py", "sarif.py", "rule_command.py"}


@pytest.mark.slow
def test_the_identifiers_in_signed_files_never_change():
    require_build("trestle")
    pytest.importorskip("trestle", reason="the extra `compliance` is not in this environment")
    from sightline_compliance.evidence.model import OBSERVATION, RUN
    from sightline_compliance.reports.oscal.common import NAMESPACE
    from sightline_signing.provenance.platforms import OTHER_BUILD

    assert OBSERVATION == "https://git.example.com/sightline/compliance/observation/v1"
    assert RUN == "https://git.example.com/sightline/compliance/run/v1"
    assert NAMESPACE == "https://git.example.com/sightline/ns/oscal"
    assert OTHER_BUILD == "https://git.example.com/sightline/blob/main/docs/slsa.md#other-builds"
