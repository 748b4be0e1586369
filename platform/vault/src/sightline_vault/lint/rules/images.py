"""Rules about releases of the image that do not start without a setting."""

import re
from collections.abc import Iterator

from sightline_core.rules import Finding, rule
from sightline_core.typed_values import items
from sightline_kube.pods import Container
from sightline_vault.lint.lint_input import LintInput
from sightline_vault.lint.server_finder import commands, containers, find_release, parse_release, variables

_PROGRAM = re.compile(r"(?:^|[\s;&|(`\"'])(?P<folder>/(?:usr/)?(?:local/)?bin/)?vault(?:\s+-?[a-z]|$)")
_SETCAP = (2, 0, 0)
"""The entry point of this image calls `setcap`, which its user may not (hashicorp/vault#31919)."""


@rule(
    "VLT154",
    "image does not start without a capability",
    "In some releases of the image, such as 2.0.1, the program has the file capability IPC_LOCK, and the kernel "
    "refuses to run it in a container without it, even with `disable_mlock`. The entry point of 2.0.0 fails unless "
    "`SKIP_SETCAP` is set. The version is taken from the tag, or from the label `app.kubernetes.io/version`.",
    fix="Use a later release, or run a copy of the program, which has no file capability.",
)
def check_capabilities(inputs: LintInput) -> Iterator[Finding]:
    """Check all containers with the image, also agents and jobs, and the image that the injector gives its agents."""
    servers = {(id(server.manifest), server.container.path) for server in inputs.servers}
    for container in containers(inputs.bundle):
        owner, is_server = container.pod.owner, (id(container.pod.owner), container.path) in servers
        release, values = (
            find_release(container, is_server=is_server),
            {variable[0]: variable for variable in variables(container)},
        )
        subject = f"container {container.name} of {owner}"
        if release.needs_ipc_lock and _runs_own_program(container) and not _has_ipc_lock(container):
            text = f"{subject} cannot start: Vault {release} needs IPC_LOCK"
            help_text = "use a later release, or run a copy of the program that an init container makes"
            yield Finding(text, container.at("image"), help=help_text, subject=owner)
        elif release.version == _SETCAP and release.product == "vault" and _calls_setcap(container):
            text = f"{subject} cannot start: the entry point of Vault {release} calls setcap"
            yield Finding(text, container.at("image"), help="set `SKIP_SETCAP=true`", subject=owner)
        if (agent := values.get("AGENT_INJECT_VAULT_IMAGE")) and parse_release(str(agent[1])).needs_ipc_lock:
            text = f"the agents of {owner} cannot start: {agent[1]} needs IPC_LOCK"
            yield Finding(text, agent[2], help="use a later release", subject=owner)


def _runs_own_program(container: Container) -> bool:
    """Return whether a container runs the program of its image, and not a copy or only other programs."""
    command, arguments = ([str(word) for word in items(container.get(key))] for key in ("command", "args"))
    if not command and arguments[:1] not in (["sh"], ["/bin/sh"], ["cp"], ["sleep"]):
        return True
    if command[:1] and command[0].endswith("docker-entrypoint.sh"):
        return True
    path = next((str(value) for name, value, _ in variables(container) if name == "PATH"), "/bin")
    copy_is_first = not path.startswith(("/bin", "/sbin", "/usr/", "$"))
    script = " ".join(text for text, _ in commands(container))
    return any(match["folder"] or not copy_is_first for match in _PROGRAM.finditer(script))


def _has_ipc_lock(container: Container) -> bool:
    added = {str(name).removeprefix("CAP_") for name in items(container.get("securityContext", "capabilities", "add"))}
    return container.get("securityContext", "privileged") is True or bool(added & {"IPC_LOCK", "ALL"})


def _calls_setcap(container: Container) -> bool:
    by_entry_point = not container.get("command") or any("docker-entrypoint" in text for text, _ in commands(container))
    users = (container.get("securityContext", "runAsUser"), container.pod.get("spec", "securityContext", "runAsUser"))
    is_root = next((user for user in users if user is not None), None) == 0
    return by_entry_point and not is_root and all(name != "SKIP_SETCAP" for name, _, _ in variables(container))
