"""The address of a runbook in the fleet's repository."""

from __future__ import annotations

from urllib.parse import urlsplit

from sightline_core.outputs.urls import remove_login


def link_runbook(repository: str, name: str) -> str:
    """Return the page of a runbook of the clusters."""
    return f"{link_runbooks(repository, 'eks')}/{name}.md"


def link_runbooks(repository: str, folder: str) -> str:
    """Return a folder of runbooks on the default branch, as GitHub and GitLab show it."""
    url = urlsplit(remove_login(repository if "://" in repository else f"ssh://{repository.replace(':', '/', 1)}"))
    host = url.netloc
    if url.scheme == "ssh":
        host = host.partition(":")[0]
    return f"https://{host}{url.path.rstrip('/').removesuffix('.git')}/blob/HEAD/docs/runbooks/{folder}"
