"""The address of a runbook in the fleet's repository."""

from __future__ import annotations

from urllib.parse import urlsplit


def link_runbook(repository: str, name: str) -> str:
    """Return the page of a runbook on the default branch, as GitHub and GitLab show it."""
    url = urlsplit(repository if "://" in repository else f"ssh://{repository.replace(':', '/', 1)}")
    host = url.netloc.rpartition("@")[2]
    if url.scheme == "ssh":
        host = host.partition(":")[0]
    return f"https://{host}{url.path.rstrip('/').removesuffix('.git')}/blob/HEAD/docs/runbooks/eks/{name}.md"
