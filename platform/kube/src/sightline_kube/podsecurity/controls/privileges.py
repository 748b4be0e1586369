"""Controls for privileged containers, capabilities, privilege escalation and users."""

from collections.abc import Iterator

from sightline_core.rules import Finding
from sightline_core.typed_values import items
from sightline_kube.pods import PodTemplate
from sightline_kube.podsecurity.control_model import (
    Profile,
    contexts,
    control,
    in_user_namespace,
    is_windows,
    own_contexts,
)


@control(
    "PSS003",
    "privileged container",
    "A privileged container is root on its node. Forbidden by the baseline profile.",
    fix="Remove `privileged`, and add only the capability that is required.",
    id="privileged",
    reason="privileged",
    profile=Profile.BASELINE,
)
def check_privileged(pod: PodTemplate) -> Iterator[Finding]:
    """Report `privileged: true`."""
    for context in own_contexts(pod):
        if context.get("privileged") is True:
            yield Finding(
                f"{context.who} is privileged",
                context.at("privileged"),
                help="remove it, and add the capability that is required",
            )


_DEFAULT_CAPABILITIES = frozenset(
    {
        *{"AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE"},
        *{"SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"},
    }
)


@control(
    "PSS004",
    "added capabilities",
    "The container adds a capability beyond the runtime's default set. Forbidden by the baseline profile.",
    fix="Remove it.",
    id="capabilities_baseline",
    reason="non-default capabilities",
    profile=Profile.BASELINE,
)
def check_capabilities_baseline(pod: PodTemplate) -> Iterator[Finding]:
    """Report all other capabilities."""
    for context in own_contexts(pod):
        for index, name in enumerate(items(context.get("capabilities", "add"))):
            if name not in _DEFAULT_CAPABILITIES:
                place = context.at("capabilities", "add", index)
                yield Finding(f"{context.who} adds the capability {name}", place, help="remove it")


@control(
    "PSS102",
    "privilege escalation",
    "A program with the set-user-ID bit could gain root rights. Forbidden by the restricted profile.",
    fix=("Set `securityContext.allowPrivilegeEscalation: false` on every container, including init containers."),
    id="allowPrivilegeEscalation",
    reason="allowPrivilegeEscalation != false",
    profile=Profile.RESTRICTED,
)
def check_privilege_escalation(pod: PodTemplate) -> Iterator[Finding]:
    """Report containers without `allowPrivilegeEscalation: false`, except on Windows."""
    for context in () if is_windows(pod) else own_contexts(pod):
        if context.get("allowPrivilegeEscalation") is not False:
            place = context.at("allowPrivilegeEscalation")
            yield Finding(
                f"{context.who} allows privilege escalation", place, help="set `allowPrivilegeEscalation: false`"
            )


@control(
    "PSS103",
    "container may run as root",
    "Nothing prevents the container from running as root. With `runAsNonRoot` the kubelet refuses "
    "images whose user is root. Required by the restricted profile, except with `hostUsers: false`.",
    fix="Set `runAsNonRoot: true` for the pod.",
    id="runAsNonRoot",
    reason="runAsNonRoot != true",
    profile=Profile.RESTRICTED,
)
def check_run_as_non_root(pod: PodTemplate) -> Iterator[Finding]:
    """Report containers without `runAsNonRoot: true` of their own or of the pod."""
    if in_user_namespace(pod):
        return
    whole = pod.get("spec", "securityContext", "runAsNonRoot")
    for context in contexts(pod):
        own = context.get("runAsNonRoot")
        if own is False:
            yield Finding(f"{context.who} may run as root", context.at("runAsNonRoot"), help="set `runAsNonRoot: true`")
        elif context.container and own is None and whole is None:
            place = context.at("runAsNonRoot")
            yield Finding(f"{context.who} may run as root", place, help="set `runAsNonRoot: true` for the pod or here")


@control(
    "PSS104",
    "container runs as root",
    "The container runs as user 0. Forbidden by the restricted profile, except with `hostUsers: false`.",
    fix="Use another user ID, such as 65532, or leave it to the image.",
    id="runAsUser",
    reason="runAsUser=0",
    profile=Profile.RESTRICTED,
)
def check_run_as_user(pod: PodTemplate) -> Iterator[Finding]:
    """Report `runAsUser: 0`. Having no user is allowed."""
    for context in () if in_user_namespace(pod) else contexts(pod):
        if context.get("runAsUser") == 0 and context.get("runAsUser") is not False:
            yield Finding(
                f"{context.who} runs as root", context.at("runAsUser"), help="use another user ID, such as 65532"
            )


@control(
    "PSS106",
    "capabilities not dropped",
    "The container keeps capabilities that it does not need. The restricted profile only allows `NET_BIND_SERVICE`.",
    fix='Set `capabilities.drop: ["ALL"]` on every container.',
    id="capabilities_restricted",
    reason="unrestricted capabilities",
    profile=Profile.RESTRICTED,
    overrides="capabilities_baseline",
)
def check_capabilities_restricted(pod: PodTemplate) -> Iterator[Finding]:
    """Report containers that do not drop ALL, or add anything but `NET_BIND_SERVICE`."""
    for context in () if is_windows(pod) else own_contexts(pod):
        if "ALL" not in items(context.get("capabilities", "drop")):
            place = context.at("capabilities", "drop")
            yield Finding(
                f"{context.who} does not drop all capabilities", place, help='set `capabilities.drop: ["ALL"]`'
            )
        for index, name in enumerate(items(context.get("capabilities", "add"))):
            if name != "NET_BIND_SERVICE":
                place = context.at("capabilities", "add", index)
                yield Finding(f"{context.who} adds the capability {name}", place, help="remove it")
