"""The effects of a change on the link between a cluster and its hub."""

from collections.abc import Collection, Iterator

from sightline_core.typed_values import dig, mapping, pick
from sightline_eks.gitops.owner_files import GITOPS
from sightline_eks.model.component import Json
from sightline_eks.model.external_hub import OWNERS_FOLDER
from sightline_eks.model.fleet import Environment, Fleet
from sightline_eks.operations.changes.effects import facts
from sightline_eks.operations.changes.effects.comparison import Comparison, read_pin
from sightline_eks.operations.changes.effects.model import Effect
from sightline_eks.operations.changes.effects.vault import VAULT_SPEC
from sightline_eks.operations.rendered_files import Rendering
from sightline_eks.render.files import SUMMARY

_AGENT = "kubernetes/argocd-agent/manifests/agent.yaml"
_PRINCIPAL = "kubernetes/argocd-agent/manifests/principal.yaml"
_EXTERNAL_PRINCIPAL = "argocd/manifests/principal.yaml"


def list_hub_effects(env: Environment, comparison: Comparison) -> Iterator[Effect]:
    """Yield what a change does to the agents, to the hub's addresses, and to the files that others apply."""
    before, after = comparison.select(env.name)
    old, new = before.read_json(SUMMARY), after.read_json(SUMMARY)
    if env.spec.is_hub:
        for spoke in env.fleet.spokes:
            # A spoke that is added later than its hub has no agent yet.
            if spoke.outputs or not env.outputs:
                yield from _check_principal(spoke, comparison)
    else:
        yield from _check_agent(env, comparison)
    if env.fleet.external:
        yield from _check_principal(env, comparison)
        yield from _check_owners_files(env, comparison)
    if _differs(comparison, f"{env.name}/{VAULT_SPEC}"):
        yield facts.VAULT_CONFIGURED.apply(file=f"{env.name}/{VAULT_SPEC}")
    old_source, new_source = (f"{side.get('path')} in {side.get('repository')}" for side in (old, new))
    if old_source != new_source:
        yield facts.SOURCE_MOVED.apply(old=old_source, new=new_source)
    yield from _check_addresses(env, old, new)
    if _differs(comparison, f"{env.name}/datadog/"):
        yield facts.FILES_UPDATED.apply(names="monitors or SLOs, with `sightline datadog push`")


def _check_addresses(env: Environment, old: Json, new: Json) -> Iterator[Effect]:
    for service in mapping(old.get("hosts")):
        old_address, new_address = (_format_address(side, service) for side in (old, new))
        if old_address != new_address and env.fleet.external:
            yield facts.HUB_MOVED.apply(service=service, old=old_address, new=new_address)
        elif old_address != new_address and env.spec.is_hub:
            yield facts.HUB_RENAMED.apply(("hub", "internal_domain"), old=old_address)
    if old.get("vault") != new.get("vault"):
        yield facts.SECRETS_MOVED.apply()


def _check_owners_files(env: Environment, comparison: Comparison) -> Iterator[Effect]:
    of_others = {f"{GITOPS}/{other.name}.yaml" for other in env.fleet.environments if other.name != env.name}
    for service, folder in (("Argo CD", f"{OWNERS_FOLDER}/argocd/"), ("Vault", f"{OWNERS_FOLDER}/vault/")):
        if _differs(comparison, folder, of_others):
            yield facts.OWNERS_APPLY.apply(service=service, folder=folder)


def _format_address(summary: object, service: str) -> str:
    return ":".join(str(part) for key in ("hosts", "ports") if (part := pick(summary, key, service)))


def _differs(comparison: Comparison, prefix: str, ignored: Collection[str] = ()) -> bool:
    paths = (path for path in {*comparison.before, *comparison.after}.difference(ignored) if path.startswith(prefix))
    return any(comparison.before.get(path) != comparison.after.get(path) for path in paths)


def _check_agent(spoke: Environment, comparison: Comparison) -> Iterator[Effect]:
    """Report a new version of the agent, whether it is only rendered or a promotion brings it."""
    before, after = comparison.select(spoke.name)
    rendered = [_read_version(side, _AGENT) for side in (before, after)]
    running = [_read_version(comparison.find_running(side), _AGENT) for side in (before, after)]
    principal = _read_principals(spoke.fleet, comparison)[1]
    promoted = all(running) and running[0] != running[1]
    if promoted and principal and running[1] not in {principal, rendered[1]}:
        yield facts.AGENT_STRANDED.apply(("revision",), revision=read_pin(after), agent=running[1], principal=principal)
    elif promoted or (all(rendered) and rendered[0] != rendered[1]):
        old, new = running if promoted else rendered
        yield facts.AGENT_CHANGED.apply(old=old, new=new)


def _check_principal(spoke: Environment, comparison: Comparison) -> Iterator[Effect]:
    """Refuse a new principal while an agent cannot upgrade itself: only the principal tells it of a new `revision`."""
    old, new = _read_principals(spoke.fleet, comparison)
    before, after = comparison.select(spoke.name)
    if not old or not new or old == new:
        return
    # A promotion in the same change comes too late. If the clone lacks the pin, the folder stands for it.
    side = before if read_pin(before) else after
    agent = _read_version(comparison.find_running(side) or side, _AGENT)
    if agent and agent != new:
        yield facts.PRINCIPAL_FIRST.apply(principal=new, agent=agent, env=spoke.name)


def _read_principals(fleet: Fleet, comparison: Comparison) -> list[str]:
    """Return the principal's version before and after; empty for one that Sightline does not install."""
    if fleet.external:
        return [_read_version(side, _EXTERNAL_PRINCIPAL) for side in comparison.select(OWNERS_FOLDER)]
    return [
        _read_version(comparison.find_running(side) or side, _PRINCIPAL) for side in comparison.select(fleet.hub.name)
    ]


def _read_version(rendering: Rendering | None, path: str) -> str:
    """Return the tag of the image of the Deployment in a file; empty if there is none."""
    deployment = rendering.read_document(path, "Deployment") if rendering else {}
    image = dig(deployment, ("spec", "template", "spec", "containers", 0, "image"))
    return str(image or "").partition("@")[0].rpartition(":")[2]
