"""The rule for Datadog's agents."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_datadog.sites import SITES
from sightline_eks.checks.expectations import (
    EMPTY,
    NOT_OFF,
    OFF,
    Want,
    allow_unset,
    between,
    expect,
    flag,
    one_of,
    require,
)
from sightline_eks.checks.manifests.settings import list_options
from sightline_eks.checks.manifests.vault import find_vault
from sightline_eks.model import fixed_settings

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered

_ON = ("apm", "apm.unixDomainSocketConfig", "logCollection", "clusterChecks", "kubeStateMetricsCore")


@rule(
    "EKS223",
    "unsafe Datadog agent",
    "The agents get their key from Vault, send to the spec's site with the tags of their environment, verify the "
    "kubelet, scrub secrets, run on all nodes, and collect what the monitors need. They take no remote configuration.",
    fix="Restore the setting.",
)
def check_agent(env: Rendered) -> Iterator[Finding]:
    """Check each DatadogAgent."""
    summary, layout = env.summary, env.summary.vault_layout
    prefix = f"ENC[vault://{layout.qualify(layout.data_path)}/"
    wanted = {
        "global.site": summary.datadog_site if summary.datadog_site in SITES else one_of(*SITES),
        "global.clusterName": summary.name,
        "global.tags": Want(f"a list with `env:{summary.name}`", lambda node: f"env:{summary.name}" in node.texts),
        "global.endpoint": EMPTY,
        "global.kubelet.tlsVerify": NOT_OFF,
        "global.secretBackend.type": "hashicorp.vault",
        "global.secretBackend.config.vault_address": find_vault(summary),
        "global.secretBackend.enableGlobalPermissions": OFF,
        **{f"features.{name}.enabled": True for name in _ON},
        "features.orchestratorExplorer.scrubContainers": NOT_OFF,
        "features.remoteConfiguration.enabled": False,
        "override.nodeAgent.tolerations": Want(
            "a list with `operator: Exists`", lambda node: {"operator": "Exists"} in [item.value for item in node]
        ),
        "override.nodeAgent.disabled": OFF,
        "override.nodeAgent.nodeSelector": EMPTY,
        "override.clusterAgent.disabled": OFF,
        "override.clusterAgent.replicas": between(2),
    }
    for agent in env.of("DatadogAgent"):
        yield from require(agent["spec"], wanted)
        yield from require(agent["spec.features.admissionController"], allow_unset(fixed_settings.DATADOG_WEBHOOK))
        credentials = agent["spec.global.credentials"]
        for credential in {node.key: node for node in (credentials["apiKey"], *credentials.entries())}.values():
            if not credential.text.startswith(prefix):
                # The value may be a key, so it is not shown.
                yield flag(credential, "is no reference to this environment's secrets in Vault", f"write {prefix}…]")
        for name, _, node in list_options(list(agent.walk())):
            if name.startswith("dd") and name.endswith(("url", "site", "endpoints", "proxyhttp", "proxyhttps")):
                yield from expect(node, EMPTY)
