"""Rules for containers: images, resources, probes, file system, tokens and mounts."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_core.suggestions import suggestion
from sightline_core.typed_values import dig, items
from sightline_kube.label_selectors import PodIndex
from sightline_kube.pods import templates
from sightline_kube.podsecurity.control_model import is_windows

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle, Manifest


@rule(
    "KUBE010",
    "image without a digest",
    "A tag can be moved to another image, so pods of the same workload may run different code, and a "
    "rollback may not restore the old one.",
    fix="Add the digest to the image: `name:tag@sha256:…`.",
    severity=Severity.WARNING,
)
def check_image_pinned(bundle: Bundle) -> Iterator[Finding]:
    """Report images without a digest."""
    for pod in templates(bundle):
        for container in pod.containers():
            image = container.get("image")
            if not isinstance(image, str) or not image:
                yield Finding(f"container {container.name} has no image", container.at("image"), subject=pod.owner)
            elif "@sha256:" not in image:
                tag = image.rpartition("/")[2].partition(":")[2]
                said = f"the tag {tag}" if tag else "no tag, which means latest"
                yield Finding(
                    f"the image of container {container.name} has {said} and no digest",
                    container.at("image"),
                    "the image can change without notice",
                    "append the digest: image:tag@sha256:…",
                    subject=pod.owner,
                )


REQUIRED_RESOURCES = (("requests", "cpu"), ("requests", "memory"), ("limits", "memory"))
"""The required resources. A limit is also the default request. CPU limits are left out: they throttle without need."""


@rule(
    "KUBE011",
    "missing resource requests or limits",
    "Without requests, the scheduler cannot place pods well. Without a memory limit, one leak can "
    "take down the node. A CPU limit is not required.",
    fix="Set `resources.requests` for CPU and memory, and `resources.limits.memory`.",
    severity=Severity.WARNING,
)
def check_resources_set(bundle: Bundle) -> Iterator[Finding]:
    """Report running containers without them."""
    for pod in templates(bundle):
        for container in pod.containers(running=True):
            missing = [
                f"{kind}.{resource}"
                for kind, resource in REQUIRED_RESOURCES
                if container.get("resources", kind, resource) is None
                and not (kind == "requests" and container.get("resources", "limits", resource) is not None)
            ]
            if missing:
                yield Finding(
                    f"container {container.name} sets no {' and no '.join(missing)}",
                    container.at("resources"),
                    help="set them under `resources`",
                    subject=pod.owner,
                )


@rule(
    "KUBE012",
    "missing readiness probe",
    "A Service routes traffic to pods without a readiness probe, so requests fail while they start or are overloaded.",
    fix="Add a `readinessProbe`.",
    severity=Severity.WARNING,
)
def check_probe_set(bundle: Bundle) -> Iterator[Finding]:
    """Report pods of a Service whose containers with ports have no readiness probe."""
    pods = PodIndex(templates(bundle))
    services: dict[int, Manifest] = {}
    for service in bundle.of("Service"):
        for pod in pods.select_behind(service):
            services.setdefault(id(pod.owner), service)
    for pod in templates(bundle):
        behind = services.get(id(pod.owner))
        serving = [container for container in pod.containers(running=True) if items(container.get("ports"))]
        if behind and serving and not any(container.get("readinessProbe") for container in serving):
            first = serving[0]
            yield Finding(
                f"no container of {pod.owner} has a readinessProbe",
                first.at("readinessProbe"),
                f"{behind} routes traffic to it",
                "add a `readinessProbe`",
                subject=pod.owner,
            )


@rule(
    "KUBE013",
    "writable root file system",
    "An attacker could change the program or install tools in the container.",
    fix=("Set `securityContext.readOnlyRootFilesystem: true`, and mount an emptyDir where the program writes."),
    severity=Severity.WARNING,
)
def check_read_only_root(bundle: Bundle) -> Iterator[Finding]:
    """Report containers without `readOnlyRootFilesystem: true`, except on Windows, which does not support it."""
    for pod in templates(bundle):
        if is_windows(pod):
            continue
        for container in pod.containers():
            if container.get("securityContext", "readOnlyRootFilesystem") is not True:
                message = f"container {container.name} has a writable root file system"
                fix = "set `securityContext.readOnlyRootFilesystem: true`, and mount an emptyDir for files it writes"
                place = container.at("securityContext", "readOnlyRootFilesystem")
                yield Finding(message, place, help=fix, subject=pod.owner)


@rule(
    "KUBE014",
    "unneeded API token",
    "Kubernetes mounts an API token into every pod by default. Most programs do not need it, but an "
    "attacker could use it.",
    fix=(
        "Set `automountServiceAccountToken: false`. If the program uses the API, set it to true with its "
        "own service account."
    ),
    severity=Severity.WARNING,
)
def check_token_wanted(bundle: Bundle) -> Iterator[Finding]:
    """Report pods that get a token by default, or that of the default service account."""
    for pod in templates(bundle):
        own = pod.get("spec", "automountServiceAccountToken")
        account = bundle.find("ServiceAccount", pod.namespace, pod.service_account)
        said = own if own is not None else account and account.get("automountServiceAccountToken")
        if said is None or (said is True and pod.service_account == "default"):
            what = "by the default service account" if pod.service_account == "default" else "by default"
            yield Finding(
                f"the pods of {pod.owner} have an API token {what}",
                pod.at("spec", "automountServiceAccountToken"),
                help="set `automountServiceAccountToken: false`, or true with their own service account",
                subject=pod.owner,
            )


@rule(
    "KUBE021",
    "unknown volume",
    "A container mounts a volume that the pod does not declare. The API server rejects the pod.",
    fix="Use a name under `volumes` or `volumeClaimTemplates`.",
)
def check_mount_exists(bundle: Bundle) -> Iterator[Finding]:
    """Report unknown volumes. The claims of a StatefulSet are volumes, too."""
    for pod in templates(bundle):
        declared = [dig(volume, ("name",)) for volume in items(pod.get("spec", "volumes"))]
        declared += [dig(claim, ("metadata", "name")) for claim in pod.owner.items("spec", "volumeClaimTemplates")]
        names = sorted({name for name in declared if isinstance(name, str)})
        for container in pod.containers():
            for index, mount in enumerate(items(container.get("volumeMounts"))):
                name = dig(mount, ("name",))
                if isinstance(name, str) and name not in names:
                    yield Finding(
                        f"container {container.name} mounts the volume `{name}`, which is not declared",
                        container.at("volumeMounts", index, "name"),
                        help=suggestion(name, names, "declare it under `volumes`"),
                        subject=pod.owner,
                    )
