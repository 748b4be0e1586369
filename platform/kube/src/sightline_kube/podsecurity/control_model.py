"""The definition of a control, and access to security contexts."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from sightline_core.codes import Code
from sightline_core.diagnostics import Severity, Span
from sightline_core.rules import Finding, Rule
from sightline_kube.pods import Container, PodTemplate


class Profile(StrEnum):
    """The three profiles, from the least to the most restrictive."""

    PRIVILEGED = "privileged"
    BASELINE = "baseline"
    RESTRICTED = "restricted"


@dataclass(frozen=True)
class Control(Rule[["PodTemplate"], Finding]):
    """A control of the Pod Security Standards.

    Args:
        id: its name in the admission controller.
        reason: the beginning of its text in the API server's error message.
        profile: the least restrictive profile that has it.
        overrides: the `id` of the control of `baseline` that it replaces, if any.
    """

    id: str
    reason: str
    profile: Profile
    overrides: str


def control(
    code: str,
    title: str,
    explanation: str,
    *,
    fix: str,
    id: str,  # noqa: A002 - as the admission controller has it
    reason: str,
    profile: Profile,
    overrides: str = "",
) -> Callable[[Callable[[PodTemplate], Iterable[Finding]]], Control]:
    """Decorate a function as a control; see `sightline_core.rules.rule`."""
    explained = Code(code, title, explanation, fix=fix)
    return lambda check: Control(explained, Severity.ERROR, check, id, reason, profile, overrides)


@dataclass(frozen=True, slots=True)
class Context:
    """The security context of a pod or container."""

    pod: PodTemplate
    container: Container | None = None

    @property
    def who(self) -> str:
        """Its owner in words."""
        return f"container {self.container.name}" if self.container else "the pod"

    def get(self, *path: str | int) -> Any:
        """Return the value at a path, or None."""
        if self.container:
            return self.container.get("securityContext", *path)
        return self.pod.get("spec", "securityContext", *path)

    def at(self, *path: str | int) -> Span:
        """Return the place of a value."""
        if self.container:
            return self.container.at("securityContext", *path)
        return self.pod.at("spec", "securityContext", *path)


def contexts(pod: PodTemplate) -> Iterator[Context]:
    """Yield the pod's security context, then each container's."""
    yield Context(pod)
    for container in pod.containers():
        yield Context(pod, container)


def own_contexts(pod: PodTemplate) -> Iterator[Context]:
    """Yield each container's security context."""
    return (context for context in contexts(pod) if context.container is not None)


def is_windows(pod: PodTemplate) -> bool:
    """Whether it is a Windows pod, for which the API server rejects Linux settings."""
    return bool(pod.get("spec", "os", "name") == "windows")


def in_user_namespace(pod: PodTemplate) -> bool:
    """Whether it has a user namespace (`hostUsers: false`), for which some controls are relaxed since 1.35."""
    return pod.get("spec", "hostUsers") is False
