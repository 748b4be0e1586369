"""Plans the removal of an environment: commands in a safe order, and what stays. Nothing here runs them.

https://docs.aws.amazon.com/eks/latest/userguide/delete-cluster.html
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.outputs.shell import command
from sightline_core.typed_values import pick_text
from sightline_eks.bootstrap.preconditions import MARK
from sightline_eks.component_registry import components_of
from sightline_eks.gitops.owner_files import GITOPS
from sightline_eks.model import argocd
from sightline_eks.model.fleet import Environment
from sightline_eks.model.secret_injection import auth_path, vault_address, vault_layout
from sightline_eks.operations.changes.leftovers import list_deletions, list_retained
from sightline_eks.operations.changes.stack_states import UNPROTECT
from sightline_eks.vault.external_roles import list_jwt_roles

if TYPE_CHECKING:
    from sightline_eks.operations.changes.deployed_stack import Stack
    from sightline_eks.operations.changes.deployment import DeployOptions

_EMPTYING = (
    # Argo CD would create everything again.
    "--namespace argocd scale statefulset argocd-application-controller --replicas 0",
    "--namespace argocd wait pod --selector app.kubernetes.io/name=argocd-application-controller --for delete",
    # Finalizers hold each object until its load balancer or its instances are gone.
    "delete ingresses --all --all-namespaces",
    "delete services --all-namespaces --field-selector spec.type=LoadBalancer",
    # A budget would block the draining of the last nodes: https://karpenter.sh/docs/concepts/disruption/
    "delete poddisruptionbudgets --all --all-namespaces",
    "delete nodepools.karpenter.sh --all --cascade=foreground",
)


@dataclass(frozen=True, slots=True)
class Step:
    """A step, with its commands or a list of `items`."""

    text: str
    commands: tuple[str, ...] = ()
    items: tuple[str, ...] = ()
    destroys_data: bool = False

    def format(self) -> str:
        """Return its text. A block of commands stops at the first failure; those that destroy data are comments."""
        lines = [self.text, *(f"   - {item}" for item in self.items)]
        if self.destroys_data:
            lines += ["   DESTROYS DATA. Run each line by itself, without its `#`:"]
            lines += [f"     # {line}" for line in self.commands]
        elif self.commands:
            lines.append(" &&\n".join(f"     {line}" for line in self.commands))
        return "\n".join(lines)


def plan_removal(env: Environment, stack: Stack, options: DeployOptions) -> Iterator[Step]:
    """Yield the steps that remain.

    Raises:
        SightlineError: Another environment needs this one, or the stack is somebody else's.
    """
    _check_removable(env, stack)
    if stack.state.verdict == "busy":
        yield Step("Wait until the stack's operation has ended.", options.list_steps(env, stack.state))
        return
    if env.spec.production or env.spec.is_hub:
        role = "the hub, so remove it last. Its Vault has all secrets" if env.spec.is_hub else "production"
        yield Step(
            f"`{env.name}` is {role}. "
            "First copy out the data that you need: the roles that may read its backups are deleted with the stack."
        )
    monitors = command("sightline", "datadog", "destroy", "--project", f"eks-{env.name}")
    yield Step("Delete its monitors and SLOs, or they will alert. This asks first.", (monitors,), destroys_data=True)
    if stack.status:
        yield from _list_stack_steps(env, stack, options)
    yield Step("These stay, and AWS bills for them:", items=tuple(list_retained(env, stack, options)))
    if stack.status:
        again = options.format_own(env, "removal")
        yield Step("Once the stack is gone, this prints the commands that delete what it left.", (again,))
    else:
        text = (
            "Delete what you no longer need. A new stack of this name fails while a bucket, alias or log group stays."
        )
        lines = (_guard(env, options, line) for line in list_deletions(env, stack, options))
        yield Step(text, tuple(lines), destroys_data=True)
    if not env.spec.is_hub:
        yield _leave_vault(env)
    yield from _leave_fleet(env, options)


def _check_removable(env: Environment, stack: Stack) -> None:
    if stack.template and pick_text(stack.template, "Resources", "Cluster", "Properties", "Name") != env.name:
        why = f"its template has no cluster `{env.name}`"
        raise SightlineError("the stack is not one of ours", where=env.prefix, why=why, help="leave it alone")
    # The output names an existing VPC too, but the stack does not delete that.
    own_vpc = None if env.spec.network.vpc_id else env.outputs.get("VpcId")
    for other in env.fleet.spokes:
        is_inside = bool(own_vpc) and other.spec.network.vpc_id == own_vpc
        if other.outputs and (env.spec.is_hub or is_inside):
            raise SightlineError(
                f"`{other.name}` still needs `{env.name}`",
                why=f"outputs/{other.name}.json says that it is deployed, and it uses this hub or VPC",
                help=f"remove it first: sightline eks removal --env {other.name}",
            )


def _guard(env: Environment, options: DeployOptions, line: str) -> str:
    """Return a line that runs only in the environment's account. Another may have a cluster or log of that name."""
    account = options.format_aws(env, "sts", "get-caller-identity", "--query", "Account")
    return f"{account} | grep {env.spec.account} && {line}"


def _list_stack_steps(env: Environment, stack: Stack, options: DeployOptions) -> Iterator[Step]:
    # After a failed creation, a cluster of this name may be somebody else's.
    has_cluster = stack.state.verdict in {"deployed", "rolled back"} or "Cluster" in stack.list_created()
    if stack.resources is None and (stack.was_complete or stack.status == "UPDATE_ROLLBACK_FAILED"):
        has_cluster = True
    if has_cluster and not stack.state.needs_removal:
        yield _empty_cluster(env, options)
    if has_cluster:
        # https://docs.aws.amazon.com/eks/latest/userguide/deletion-protection.html
        unprotect = options.format_aws(
            env, "eks", "update-cluster-config", "--name", env.name, "--no-deletion-protection"
        )
        wait = options.format_aws(env, "eks", "wait", "cluster-active", "--name", env.name)
        text = "Turn off the cluster's deletion protection, unless it is off already."
        yield Step(text, (_guard(env, options, unprotect), wait))
    steps = (UNPROTECT, "delete-stack", "wait stack-delete-complete")
    commands = tuple(_guard(env, options, options.format_step(env, step)) for step in steps)
    yield Step("Delete the stack, and with it the cluster and all its objects.", commands, destroys_data=True)


def _empty_cluster(env: Environment, options: DeployOptions) -> Step:
    kubectl = command("kubectl", "--context", env.name)
    endpoint = ("eks", "describe-cluster", "--name", env.name, "--query", "cluster.endpoint", "--output", "text")
    guard = (
        _guard(env, options, f"endpoint=$({options.format_aws(env, *endpoint)})"),
        f'{kubectl} config view --minify | grep -iF "${{endpoint#https://}}"',
    )
    return Step(
        "Stop Argo CD and all applications, and delete the load balancers and Karpenter's nodes, which would block the "
        "stack's deletion. Connect as break-glass first (`sightline eks connect`). The block stops if the context "
        "is another cluster's. Skip this step if the cluster was never bootstrapped.",
        (*guard, *(f"{kubectl} {words}" for words in _EMPTYING)),
    )


def _leave_vault(env: Environment) -> Step:
    layout = vault_layout(env)
    method = layout.auth_path.removeprefix("auth/")
    vault = command("env", f"VAULT_NAMESPACE={layout.namespace}", "vault") if layout.namespace else "vault"
    if env.fleet.external:
        mark = command("grep", "-F", f"({env.prefix}, {env.spec.account}, {env.spec.region})")
        commands = [f"{vault} read -field=description sys/auth/{method}/tune | {mark}"]
    else:
        # VAULT_ADDR may name another Vault with a method of this name. Only ours knows the hub's issuer.
        mark = command("grep", "-Fx", env.fleet.hub.outputs.get("OidcIssuer") or "UNKNOWN")
        commands = [f"{vault} read -field=issuer {auth_path(env.fleet.hub)}/config | {mark}"]
    prefix = method if env.fleet.external else env.name
    commands += [f"{vault} policy delete {prefix}.{role.name}" for role in list_jwt_roles(env, components_of(env))]
    text = f"As an administrator of {vault_address(env)}, delete its policies and its login method."
    return Step(
        f"{text} Its secrets stay below {layout.mount}/{layout.folder}.", (*commands, f"{vault} auth disable {method}")
    )


def _leave_fleet(env: Environment, options: DeployOptions) -> Iterator[Step]:
    fleet = env.fleet
    if fleet.external:
        namespace = fleet.external.argocd.namespace
        delete = f'kubectl --context "${{ARGOCD_CONTEXT:?}}" --namespace {namespace} delete --ignore-not-found'
        objects = command("--filename", options.rendered / GITOPS / f"{env.name}.yaml")
        commands = (f"{delete} {objects}", f"{delete} secret {argocd.name_cluster_secret(env)}")
        yield Step("Have the owner of Argo CD delete its ApplicationSet, projects and cluster Secret.", commands)
    # An expired login also says that something "does not exist".
    is_gone = f"{options.format_step(env, 'describe-stacks')} 2>&1 | grep 'Stack with id .* does not exist'"
    forget = (_guard(env, options, is_gone), command("rm", "-f", options.specs / "outputs" / f"{env.name}.json"))
    render = command("sightline", "eks", "render", options.specs)
    if env.spec.is_hub or len(fleet.environments) == 1:
        text = f"Delete its outputs, and render. No cluster remains, so you may delete {options.specs} instead."
        if fleet.external and fleet.external.argocd.installs_principal:
            text += " The principal and its load balancer stay in the owner's Argo CD."
        yield Step(text, (*forget, render))
        return
    yield Step(
        "Delete its outputs and its spec, render, and merge all that as one commit. To create it again, keep the spec. "
        "Read the effects that `render` prints: a cluster that no longer shares its account may get new nodes.",
        (*forget, command("rm", env.document.span.file), render),
    )
    if not fleet.external:
        kubectl = command("kubectl", "--context", fleet.hub.name, "--namespace")
        mark = command(MARK["namespace"], "get", "configmap", MARK["name"], "--output=jsonpath={.data.stack}")
        delete = f"{kubectl} argocd delete --ignore-not-found"
        issued = (
            argocd.name_issued(env, name) for name in (argocd.CLIENT_TLS, argocd.PROXY_CLIENT_TLS, argocd.REDIS_TLS)
        )
        yield Step(
            "Once the hub's Argo CD has that commit, it deletes the ApplicationSet. Delete the projects and keys that "
            "it leaves. Then deploy the hub's plan with the hub's credentials, to delete the routes to the peering.",
            (
                f"{kubectl} {mark} | grep -Fx {fleet.hub.prefix}",
                f"{delete} appprojects --selector sightline.dev/environment={env.name}",
                f"{delete} secrets {command(*issued)}",
                command("sightline", "eks", "plan", options.specs, "--env", fleet.hub.name),
            ),
        )
