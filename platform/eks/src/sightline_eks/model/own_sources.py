"""The applications that have their own revision or repository."""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


def list_own_sources(env: Environment) -> dict[str, dict[str, str]]:
    """Return the source of each application that does not follow the environment, as Argo CD writes a source."""
    shared, sources = env.fleet.shared.repository, {}
    for app in env.spec.applications:
        repository = app.repository or shared
        if app.revision or repository != shared:
            sources[app.name] = {"repoURL": repository, "path": app.path, "targetRevision": app.revision or "HEAD"}
    return sources


def list_repositories(env: Environment) -> list[str]:
    """Return the Git repositories that a cluster reads, that of the specs first. A hub shows those of all spokes."""
    members = env.fleet.environments if env.spec.is_hub else (env,)
    own = [app.repository for member in members for app in member.spec.applications if app.repository]
    return list(dict.fromkeys([env.fleet.shared.repository, *own]))
