"""Controls for privileged containers, capabilities, privilege escalation and users."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.rules import Finding
from sightline_kube.podsecurity.profiles import (
    Profile,
    contexts,
    control,
    in_user_namespace,
    is_windows,
    own_contexts,
)
from sightline_kube.typed_values import items

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_kube.pods import PodTemplate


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
    for each in own_contexts(pod):
        if each.get("privileged") is True:
            yield Finding(
                f"{each.who} is privileged",
                each.at("privileged"),
                help="remove it, and add the capability that is required",
            )


ALLOWED = frozenset(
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
    for each in own_contexts(pod):
        for index, name in enumerate(items(each.get("capabilities", "add"))):
            if name not in ALLOWED:
                place = each.at("capabilities", "add", index)
                yield Finding(f"{each.who} adds the capability {name}", place, help="remove it")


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
    for each in () if is_windows(pod) else own_contexts(pod):
        if each.get("allowPrivilegeEscalation") is not False:
            place = each.at("allowPrivilegeEscalation")
            yield Finding(
                f"{each.who} allows privilege escalation", place, help="set `allowPrivilegeEscalation: false`"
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
    for each in contexts(pod):
        own = each.get("runAsNonRoot")
        if own is False:
            yield Finding(f"{each.who} may run as root", each.at("runAsNonRoot"), help="set `runAsNonRoot: true`")
        elif each.container and own is None and whole is None:
            place = each.at("runAsNonRoot")
            yield Finding(f"{each.who} may run as root", place, help="set `runAsNonRoot: true` for the pod or here")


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
    for each in () if in_user_namespace(pod) else contexts(pod):
        if each.get("runAsUser") == 0 and each.get("runAsUser") is not False:
            yield Finding(f"{each.who} runs as root", each.at("runAsUser"), help="use another user ID, such as 65532")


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
    for each in () if is_windows(pod) else own_contexts(pod):
        if "ALL" not in items(each.get("capabilities", "drop")):
            place = each.at("capabilities", "drop")
            yield Finding(f"{each.who} does not drop all capabilities", place, help='set `capabilities.drop: ["ALL"]`')
        for index, name in enumerate(items(each.get("capabilities", "add"))):
            if name != "NET_BIND_SERVICE":
                place = each.at("capabilities", "add", index)
                yield Finding(f"{each.who} adds the capability {name}", place, help="remove it")
