"""The repository and commit that Sightline was installed from, for the workflow of `init` and for links in reports.

Nothing that is pushed, rendered or signed may depend on them, because two machines would then disagree.
"""

import os
import re
from dataclasses import dataclass
from functools import cache, partial
from pathlib import Path
from urllib.parse import unquote, urlsplit

from sightline_core.diagnostics import page
from sightline_core.errors import SightlineError
from sightline_core.installation import read_direct_url, version
from sightline_core.outputs.urls import remove_login

NO_LINKS_VARIABLE = "SIGHTLINE_NO_LINKS"

# Only characters that mean nothing in a requirement, a shell, Markdown or an expression of GitHub Actions.
_PLAIN_ADDRESS = re.compile(r"https://[\w.-]+(:\d+)?/[\w.~%+/-]+", re.ASCII)
_FILE_PAGES = {"github.com": "blob", "gitlab.com": "-/blob"}
"""Where a host shows a repository's files. The name of any other host does not tell which software runs there."""


@dataclass(frozen=True, slots=True)
class Origin:
    """An HTTPS address without credentials, and the installed commit; each is empty if it is not known.

    `is_pushed` is false if no branch that the clone has fetched from the address has the commit.
    """

    address: str = ""
    commit: str = ""
    is_pushed: bool = True


@cache
def find_origin() -> Origin:
    """Return the origin of this installation, without using the network. An address always comes with a commit."""
    recorded = read_direct_url()
    url = recorded.get("url", "")
    if "subdirectory" in recorded:
        # A copy within another repository, whose commits and paths are not ours.
        return Origin()
    commit = recorded.get("vcs_info", {}).get("commit_id", "")
    if commit and not url.startswith("file:"):
        return Origin(_clean_address(url), commit)
    commit = commit or "".join(re.findall(r"\+g([0-9a-f]+)", version()))
    if not url.startswith("file:"):
        return Origin(commit=commit)
    folder = Path(unquote(urlsplit(url).path))
    if recorded.get("dir_info", {}).get("editable"):
        return _read_clone(folder, "HEAD") or Origin()
    # The clone may have moved on since. The version names its commit, or else its tag.
    return _read_clone(folder, commit or f"refs/tags/v{version()}") or Origin(commit=commit)


def _read_clone(folder: Path, revision: str) -> Origin | None:
    """Return the origin of a clone at a revision; None if it is gone, cannot be read or has no such revision."""
    # Imported here, because every command imports this module and few run git.
    from sightline_core.git import query_git

    # Git would otherwise answer for a repository around the folder, or in a hook for the one in GIT_DIR.
    query = partial(query_git, folder, "--git-dir=.git")
    try:
        commit = query("rev-parse", "--verify", f"{revision}^{{commit}}")
        if not commit:
            return None
        url = query("config", "--local", "--get", "remote.origin.url")
        branch = query("for-each-ref", "--count=1", "--contains", commit, "refs/remotes/origin")
    except SightlineError:
        return None
    return Origin(_clean_address(url), commit, is_pushed=bool(branch))


def _clean_address(url: str) -> str:
    """Return an HTTPS URL without its login and its query, which may hold a token; empty for any other URL."""
    address = re.split("[?#]", remove_login(url))[0].rstrip("/")
    return address if _PLAIN_ADDRESS.fullmatch(address) else ""


def link_file(path: str) -> str:
    """Return the page of a file of the repository at the installed commit; empty if no such page is known."""
    if os.environ.get(NO_LINKS_VARIABLE):
        return ""
    origin = find_origin()
    files = _FILE_PAGES.get(urlsplit(origin.address).netloc.lower())
    if files is None or not origin.is_pushed:
        return ""
    return f"{origin.address.removesuffix('.git')}/{files}/{origin.commit}/{path}"


def link_code(code: str, url: str) -> str:
    """Return a finding's `url` for a report: the code's page at the installed commit, if its address is known."""
    if url != page(code):
        return url
    family = code.rstrip("0123456789").lower()
    return link_file(f"docs/checks/{family}.md#{code.lower()}") or url
