"""The page `secrets.md`: the secrets that an administrator must put into Vault for an environment."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_core.lookup_indexes import group_by
from sightline_core.outputs import markdown, shell
from sightline_eks.components.argocd.sync_reports import API_KEY_FIELD
from sightline_eks.model.argocd import NAMESPACE, NOTIFICATIONS
from sightline_eks.model.component import Component, Secret, VaultRole
from sightline_eks.model.secret_injection import (
    ANNOTATION_PREFIX,
    SECRETS_FOLDER,
    auth_path,
    build_annotations,
    build_token_volume,
    secret_path,
    vault_layout,
)
from sightline_eks.vault.derived_spec import list_roles
from sightline_eks.vault.external_roles import list_application_roles
from sightline_eks.vault.pending_spec import is_deployed
from sightline_eks.vault.setup_script import script_path

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_INTRODUCTION = """\
Rendered by `sightline eks render`. Pods wait until their secrets exist: log in to Vault as an administrator, and write
them. With `-cas=0`, Vault refuses to replace a secret, so the commands can be repeated. Omit it to change one."""
_GIVEN = """\
Put each value into the file after `@`, without a line break at its end (`printf %s "$VALUE" > FILE`), and delete the
files afterwards."""
_SYNC_REPORTS = """\
Argo CD reads Datadog's API key from a Secret. Write it as break-glass from the same file, and again whenever
the key changes."""


def format_secrets(env: Environment, parts: Sequence[Component]) -> str:
    """Return the page: a table of the secrets, and one command for each."""
    reads = [(secret, role.name) for role in list_roles(parts) for secret in role.secrets]
    rows, secrets = [], []
    for path, readers in sorted(group_by(reads, lambda read: read[0].path).items()):
        # `put` replaces a secret, so it must have the keys of all readers.
        keys = tuple(dict.fromkeys(key for secret, _ in readers for key in secret.keys))
        secrets.append(replace(readers[0][0], keys=keys, random=len(keys) == 1 and readers[0][0].random))
        rows.append((f"`{path}`", secrets[-1].why, ", ".join(dict.fromkeys(role for _, role in readers))))
    table = markdown.table(("secret", "what it is", "roles that read it"), rows)
    paragraphs = [f"# The secrets of {env.name}", _INTRODUCTION, *_list_pending(env), "\n".join(table)]
    if given := [_format_given(env, secret) for secret in secrets if not secret.random]:
        paragraphs += ["## Your values", _GIVEN, markdown.fenced(given, "console")]
    if random := [_format_random(env, secret) for secret in secrets if secret.random]:
        paragraphs += ["## Random values", markdown.fenced(random, "console")]
    if env.spec.is_hub:
        paragraphs += ["## The reports of syncs", _SYNC_REPORTS, markdown.fenced([_format_copy(env)], "console")]
    return "\n\n".join([*paragraphs, *_describe_applications(env)]) + "\n"


def _describe_applications(env: Environment) -> Iterator[str]:
    """Yield the paragraphs that show what the pods of each of the user's roles need."""
    for role in list_application_roles(env):
        secret = Secret(f"{role.application}/database", ("password",), "an example")
        template = f'{{{{ with secret "{secret_path(env, secret)}" }}}}{{{{ .Data.data.password }}}}{{{{ end }}}}'
        annotations = build_annotations(env, VaultRole(role.role_name, (), (), ()), {"password": template})
        spec = {
            "serviceAccountName": role.accounts[0],
            "securityContext": {"seccompProfile": {"type": "RuntimeDefault"}},
            "volumes": [build_token_volume()],
        }
        pod = yaml_writer.dump({"metadata": {"annotations": annotations}, "spec": spec})
        yield f"## The role {role.role_name} of the application {role.application}"
        yield f"It reads the secret `{role.application}`, and all below it. For example, write this one:"
        yield markdown.fenced([_format_given(env, secret)], "console")
        yield (
            f"Merge these fields into a pod's template, and it finds the secret in `{SECRETS_FOLDER}/password`. "
            "Do not mount the volume. The application's folder must have the ServiceAccount."
        )
        yield markdown.fenced(pod.splitlines(), "yaml")
        yield (
            "In a Job, a CronJob, a hook or any other pod that runs once, also add the annotation "
            f'`{ANNOTATION_PREFIX}agent-pre-populate-only: "true"`. Otherwise the agent keeps running, and the pod '
            "never completes."
        )


def _list_pending(env: Environment) -> Iterator[str]:
    if not is_deployed(env):
        yield f"**Pending:** no pod can log in at `{auth_path(env)}` until `outputs/{env.name}.json` is saved."
    if hub := env.fleet.external:
        if hub.vault.ca and not hub.vault_ca:
            yield "**Pending:** no pod trusts Vault's certificate until the file of `vault.ca` is saved."
        yield f"First, Vault's owner runs `sh {script_path(env)} apply` in the rendered folder."
    elif not env.fleet.ca:
        yield "**Pending:** no pod trusts Vault's certificate until `outputs/ca.crt` is saved."


def _format_copy(hub: Environment) -> str:
    kubectl = f"kubectl --context {hub.name} -n {NAMESPACE}"
    create = f"{kubectl} create secret generic {NOTIFICATIONS} --from-file={API_KEY_FIELD}=datadog.api_key"
    return f"{create} --dry-run=client -o yaml | {kubectl} apply --server-side -f -"


def _format_given(env: Environment, secret: Secret) -> str:
    return _format_put(env, secret, *(f"{key}=@{secret.path.replace('/', '-')}.{key}" for key in secret.keys))


def _format_random(env: Environment, secret: Secret) -> str:
    # By a pipe, as others can see the arguments of a process. If openssl fails, no empty value is written.
    put = _format_put(env, secret, f"{secret.keys[0]}=-")
    return f'value=$(openssl rand -hex 32) && printf %s "$value" | {put}'


def _format_put(env: Environment, secret: Secret, *values: str) -> str:
    layout = vault_layout(env)
    options = [f"-namespace={layout.namespace}"] if layout.namespace else []
    options += ["-cas=0", f"-mount={layout.mount}"]
    return shell.command("vault", "kv", "put", *options, f"{layout.folder}/{secret.path}", *values)
