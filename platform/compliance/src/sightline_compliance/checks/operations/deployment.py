"""Checks of how software and its secrets reach the clusters."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.secret_scanner import find_secrets
from sightline_compliance.collectors.operations.access import read_declaration
from sightline_compliance.collectors.operations.clusters import (
    list_clusters,
    list_eks_clusters,
    list_environments,
    report_findings,
)
from sightline_compliance.collectors.operations.datadog import connect, find_settings
from sightline_compliance.collectors.operations.services import list_critical
from sightline_compliance.project.model import Project, require
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered
    from sightline_kube.manifests import Bundle

_SECRET_NAME = re.compile(
    r"(?:^|_)(?:\w*PASSWORD|PASSWD|TOKEN|(?:CLIENT|JWT)_SECRET|(?:API|APP|ACCESS|SECRET|PRIVATE)_?KEY)$"
)
_NO_SECRET = re.compile(r"(?i)(?:true|false|yes|no|\$\(\w+\)|/[\w./-]+|ENC\[.*\]|(?:vault|bao|file):.*|<path:.*>|)\Z")
"""Switches, and references that something else resolves."""
_LOGIN = re.compile(r"://[^/@:\s]*:(?!\$\()[^/@\s]+@")


@check(
    "images-pinned",
    "Configuration: every image is named by its digest",
    controls={
        "iso27001:A.8.19": "Exactly the reviewed software is installed; a moved tag changes nothing.",
        "samm:I-SD-1-A": "A deployment gives the same result each time.",
    },
    fix="Add the digest to each image; for `sightline eks`, run `sightline eks lock` and render again.",
)
def check_images(project: Project) -> Result:
    """Report images without a digest."""
    return report_findings("images-pinned", list_clusters(project))


@check(
    "image-admission",
    "Configuration: production admits only images with a valid signature or attestation to namespaces of applications",
    controls={
        "iso27001:A.8.19": "The cluster refuses software that was not signed by an approved party.",
        "ssdf:PW.4.4": "The integrity of every image, also of third parties, is verified before it runs.",
        "samm:I-SD-3-A": "Signatures are verified at each deployment, and a failure stops it.",
    },
    fix="Set the namespace to `enforce` in `signing.namespaces`, and render again.",
)
def check_admission(project: Project) -> Result:
    """Report weakened admission policies, and namespaces of applications in which they are not enforced."""
    modes = {
        f"{env.summary.name}/{name}": (env.summary.signing.namespaces if env.summary.signing else {}).get(name, "off")
        for env in _list_production(project)
        for name in read_declaration(env).applications
    }
    problems = [f"{name}: signatures are not enforced ({mode})" for name, mode in modes.items() if mode != "enforce"]
    if not modes:
        problems.append("production has no application")
    return report_findings("image-admission", list_eks_clusters(project), problems, modes=modes)


@check(
    "gitops-deployment",
    "Configuration: Argo CD deploys only the declared revision of the repository, and undoes changes by hand",
    controls={
        "iso27001:A.8.32": "A change reaches a cluster only through the repository, where it is recorded.",
        "ssdf:PO.3.2": "The deployment tool is configured as code, with the least rights.",
        "samm:I-SD-1-A": "One stored definition describes the deployment to each environment.",
        "samm:I-SD-2-A": "Deployments to all environments are automatic.",
        "samm:O-EM-3-A": "Deviations of a cluster from its configuration are corrected continuously.",
    },
    fix="Change the spec instead of the rendered files, and render again.",
)
def check_gitops(project: Project) -> Result:
    """Report the findings about Argo CD. The hub has the Applications of all environments, so it must be examined."""
    environments = list_environments(project)
    applications = sum(len(env.of("Application")) for env in environments)
    problems = [] if applications else ["no Application found: name a folder that includes the hub"]
    revisions = {env.summary.name: env.summary.revision for env in environments}
    unchecked = [env.summary.name for env in environments if env.summary.digests is None]
    facts = {"applications": applications, "revisions": revisions, "edits_not_checked": unchecked}
    return report_findings("gitops-deployment", list_eks_clusters(project), problems, **facts)


@check(
    "manifest-secrets",
    "Configuration: manifests hold no value of a Secret, and no password or key in a variable",
    controls={
        "iso27001:A.5.17": "Credentials are not kept where every reader of the configuration sees them.",
        "samm:I-SD-1-B": "Production secrets are not in configuration files.",
    },
    fix="Replace the credential, and let the pod get the new one from a secret store.",
)
def check_secrets(project: Project) -> Result:
    """Report secrets by their place, never by their value."""
    clusters = list_clusters(project)
    literal = [
        problem for cluster in clusters if cluster.environment is None for problem in _find_literals(cluster.bundle)
    ]
    return report_findings("manifest-secrets", clusters, literal)


@check(
    "secret-injection",
    "Configuration: pods in production get their secrets from Vault when they start",
    controls={
        "iso27001:A.5.17": "Credentials go from the store to the workload without a person seeing them.",
        "samm:I-SD-2-B": "Secrets are added automatically at deployment.",
    },
    fix="Let the applications use Vault's injector, and render again.",
)
def check_injection(project: Project) -> Result:
    """Report an unsafe injector, and production without one."""
    injected = {env.summary.name: list(env.summary.injected) for env in _list_production(project)}
    problems = [] if any(injected.values()) else ["no namespace in production has secrets injected"]
    return report_findings("secret-injection", list_eks_clusters(project), problems, namespaces=injected)


@check(
    "deployment-gates",
    "Running system: every critical service has a deployment gate with a rule that can stop a deployment",
    controls={"iso27001:A.8.32": "A gate can hold a change back. That pipelines ask it is not shown."},
    fix="Generate gates with `sightline slo gates`, without a dry run, and push them.",
)
def check_gates(project: Project) -> Result:
    """Look for gates and rules that are no dry runs. Whether a pipeline asks the gate is not examined."""
    settings = find_settings(project)
    require(settings.gates, "operations.datadog.gates")
    services, transport = list_critical(project), connect(project)

    from sightline_datadog.documents import Kind
    from sightline_datadog.sync.listing import list_entries

    ruled = {entry.get("gate_id") for entry in list_entries(transport, Kind.GATE_RULE) if not entry.get("dry_run")}
    gated = {
        entry.get("service")
        for entry in list_entries(transport, Kind.GATE)
        if entry.get("env") == settings.env and not entry.get("dry_run") and entry["id"] in ruled
    }
    problems = [f"{name} has no enforced gate for env:{settings.env}" for name in services if name not in gated]
    return Result(count_of(len(services), "critical service"), problems)


def _list_production(project: Project) -> list[Rendered]:
    return [env for env in list_environments(project) if env.summary.production]


def _find_literals(bundle: Bundle) -> Iterator[str]:
    from sightline_core.typed_values import items, mapping
    from sightline_kube.pods import templates

    for pod in templates(bundle):
        for container in pod.containers():
            for index, variable in enumerate(map(mapping, items(container.get("env")))):
                name, value = str(variable.get("name")), str(variable.get("value") or "")
                is_named = _SECRET_NAME.search(name.upper()) and not _NO_SECRET.match(value)
                if is_named or _LOGIN.search(value) or find_secrets(f"{name}={value}"):
                    yield f"{container.at('env', index)}: the variable {name} of {pod.owner} has a credential"
