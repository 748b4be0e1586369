"""Controls for AppArmor, SELinux, /proc, seccomp and sysctls."""

from collections.abc import Iterator

from sightline_core.rules import Finding
from sightline_core.typed_values import dig, items
from sightline_kube.pods import PodTemplate
from sightline_kube.podsecurity.control_model import (
    Profile,
    contexts,
    control,
    in_user_namespace,
    is_windows,
    own_contexts,
)

_PROFILES = ("RuntimeDefault", "Localhost")
"""The AppArmor and seccomp profiles that are allowed."""
ANNOTATION = "container.apparmor.security.beta.kubernetes.io/"
HELP = "remove it, or use RuntimeDefault or Localhost"


@control(
    "PSS008",
    "AppArmor profile",
    "The pod disables AppArmor. Forbidden by the baseline profile.",
    fix="Remove the field, or use `RuntimeDefault` or `Localhost`.",
    id="appArmorProfile",
    reason="forbidden AppArmor profile",
    profile=Profile.BASELINE,
)
def check_app_armor(pod: PodTemplate) -> Iterator[Finding]:
    """Report all other profiles, in fields and in the deprecated annotations."""
    for context in contexts(pod):
        kind = context.get("appArmorProfile", "type")
        if context.get("appArmorProfile") is not None and kind not in _PROFILES:
            place = context.at("appArmorProfile", "type")
            yield Finding(f"{context.who} has the AppArmor profile {kind}", place, help=HELP)
    for key, value in pod.annotations.items():
        if key.startswith(ANNOTATION) and value and value != "runtime/default" and not value.startswith("localhost/"):
            place = pod.at("metadata", "annotations", key)
            yield Finding(
                f"container {key.removeprefix(ANNOTATION)} has the AppArmor profile {value}", place, help=HELP
            )


_SELINUX_TYPES = ("container_t", "container_init_t", "container_kvm_t", "container_engine_t")
"""`container_engine_t` is allowed since 1.31."""


@control(
    "PSS009",
    "SELinux options",
    "The pod sets an SELinux user or role, or a type that is not for containers. Forbidden by the baseline profile.",
    fix="Remove it, or use one of the types in the finding.",
    id="seLinuxOptions",
    reason="seLinuxOptions",
    profile=Profile.BASELINE,
)
def check_selinux(pod: PodTemplate) -> Iterator[Finding]:
    """Report all other types, and any user or role."""
    for context in contexts(pod):
        kind = context.get("seLinuxOptions", "type")
        if kind and kind not in _SELINUX_TYPES:
            place = context.at("seLinuxOptions", "type")
            yield Finding(
                f"{context.who} has the SELinux type {kind}", place, help=f"use one of {', '.join(_SELINUX_TYPES)}"
            )
        for field in ("user", "role"):
            if context.get("seLinuxOptions", field):
                place = context.at("seLinuxOptions", field)
                yield Finding(f"{context.who} sets the SELinux {field}", place, help="remove it")


@control(
    "PSS010",
    "unmasked /proc",
    "The container sees the whole of /proc, which can expose and change the node's kernel. Forbidden "
    "by the baseline profile, except with `hostUsers: false`.",
    fix="Remove `procMount`.",
    id="procMount",
    reason="procMount",
    profile=Profile.BASELINE,
)
def check_proc_mount(pod: PodTemplate) -> Iterator[Finding]:
    """Report an unmasked /proc, except in user namespaces."""
    if not in_user_namespace(pod):
        yield from check_proc_mount_restricted.check(pod)


@control(
    "PSS011",
    "seccomp switched off",
    "The pod disables the filter of system calls. Forbidden by the baseline profile.",
    fix="Remove the profile, or use `RuntimeDefault`.",
    id="seccompProfile_baseline",
    reason="seccompProfile",
    profile=Profile.BASELINE,
)
def check_seccomp_baseline(pod: PodTemplate) -> Iterator[Finding]:
    """Report all other profiles. Having none is allowed in `baseline`."""
    for context in contexts(pod):
        kind = context.get("seccompProfile", "type")
        if context.get("seccompProfile") is not None and kind not in _PROFILES:
            place = context.at("seccompProfile", "type")
            yield Finding(f"{context.who} has the seccomp profile {kind}", place, help="use RuntimeDefault")


_SYSCTLS = frozenset(
    {
        *{"kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.tcp_syncookies"},
        *{"net.ipv4.ping_group_range", "net.ipv4.ip_unprivileged_port_start"},
        "net.ipv4.ip_local_reserved_ports",
        *{"net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_fin_timeout"},
        *{"net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes"},
        *{"net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem"},
    }
)
"""The safe sysctls, including those added in 1.27, 1.29 and 1.32."""


@control(
    "PSS012",
    "unsafe sysctl",
    "The pod sets a kernel parameter that affects all pods of the node. Forbidden by the baseline profile.",
    fix="Set it on the node, or remove it.",
    id="sysctls",
    reason="forbidden sysctls",
    profile=Profile.BASELINE,
)
def check_sysctls(pod: PodTemplate) -> Iterator[Finding]:
    """Report all other sysctls."""
    for index, sysctl in enumerate(items(pod.get("spec", "securityContext", "sysctls"))):
        name = dig(sysctl, ("name",))
        if name not in _SYSCTLS:
            place = pod.at("spec", "securityContext", "sysctls", index, "name")
            yield Finding(f"the pod sets the unsafe sysctl {name}", place, help="set it on the node, or remove it")


@control(
    "PSS105",
    "missing seccomp profile",
    "No filter of system calls is set. Required by the restricted profile.",
    fix="Set `seccompProfile.type: RuntimeDefault` for the pod.",
    id="seccompProfile_restricted",
    reason="seccompProfile",
    profile=Profile.RESTRICTED,
    overrides="seccompProfile_baseline",
)
def check_seccomp_restricted(pod: PodTemplate) -> Iterator[Finding]:
    """Report containers without a profile of their own or of the pod, and all forbidden profiles."""
    if is_windows(pod):
        return
    whole = pod.get("spec", "securityContext", "seccompProfile", "type") in _PROFILES
    for context in contexts(pod):
        kind = context.get("seccompProfile", "type")
        if context.get("seccompProfile") is not None and kind not in _PROFILES:
            place = context.at("seccompProfile", "type")
            yield Finding(f"{context.who} has the seccomp profile {kind}", place, help="use RuntimeDefault")
        elif context.container and context.get("seccompProfile") is None and not whole:
            place = context.at("seccompProfile")
            hint = "set `seccompProfile.type: RuntimeDefault` for the pod or here"
            yield Finding(f"{context.who} has no seccomp profile", place, help=hint)


@control(
    "PSS107",
    "unmasked /proc",
    "The container sees the whole of /proc. Forbidden by the restricted profile, also with `hostUsers: false`.",
    fix="Remove `procMount`.",
    id="procMount_restricted",
    reason="procMount",
    profile=Profile.RESTRICTED,
    overrides="procMount",
)
def check_proc_mount_restricted(pod: PodTemplate) -> Iterator[Finding]:
    """Report an unmasked /proc."""
    for context in own_contexts(pod):
        kind = context.get("procMount")
        if kind is not None and kind != "Default":
            yield Finding(f"{context.who} has procMount {kind}", context.at("procMount"), help="remove it")
