"""The programs that runbooks may use, and their sub-commands.

`kubectl` as of 1.36 (https://kubernetes.io/docs/reference/kubectl/generated/), `vault` as of 1.21
(https://developer.hashicorp.com/vault/docs/commands), `helm` as of 4 (https://helm.sh/docs/helm/).
"""

from collections.abc import Mapping
from dataclasses import dataclass, field

Verbs = dict[str, "Verbs"]
"""Sub-commands by name, each with its own sub-commands."""


def _verbs(text: str, **nested: Verbs) -> Verbs:
    return {**{verb: {} for verb in text.split()}, **{key.replace("_", "-"): verbs for key, verbs in nested.items()}}


@dataclass(frozen=True, slots=True)
class Program:
    """A program: its sub-commands, and its global options that have a value."""

    verbs: Verbs = field(default_factory=dict)
    valued: frozenset[str] = frozenset()


_PLAIN = (
    "awk aws base64 basename bash cat cd chmod cmp comm cosign cp crane curl cut date df diff dig dirname docker du "
    "echo ddtrace-run env exit export false find git gpg grep gzip head host hostname id install journalctl jq "
    "kill ls make mkdir mktemp mv nc nslookup openssl oras opentelemetry-instrument paste pgrep pip printf ps python3 "
    "pwd pytest read rm sed seq set sh sha256sum shred sleep sort source ss stat sync systemctl tail tar tee "
    "terraform test timeout touch tr trap true umask uniq unset uv uvx uwsgi wait watch wc which xargs yq [ ["
)

PROGRAMS: Mapping[str, Program] = {
    **{name: Program() for name in _PLAIN.split()},
    "kubectl": Program(
        _verbs(
            "annotate api-resources api-versions apply attach autoscale cluster-info completion config cordon cp "
            "create debug delete describe diff drain edit events exec explain expose get kustomize label logs options "
            "patch port-forward proxy replace run scale taint top uncordon version wait",
            auth=_verbs("can-i reconcile whoami"),
            certificate=_verbs("approve deny"),
            rollout=_verbs("history pause restart resume status undo"),
            set=_verbs("env image resources selector serviceaccount subject"),
        ),
        frozenset(
            {"-n", "--namespace", "--context", "--cluster", "--kubeconfig", "--as", "--as-group", "-s", "--token"}
        ),
    ),
    "helm": Program(
        _verbs(
            "completion create dependency env get history install lint list package plugin pull push registry repo "
            "rollback search show status template test uninstall upgrade verify version"
        ),
        frozenset({"-n", "--namespace", "--kube-context", "--kubeconfig"}),
    ),
    "vault": Program(
        _verbs(
            "agent debug delete events login monitor path-help print proxy read server status unwrap version "
            "version-history write",
            audit=_verbs("disable enable list"),
            auth=_verbs("disable enable help list move tune"),
            kv=_verbs("delete destroy enable-versioning get list metadata patch put rollback undelete"),
            lease=_verbs("lookup renew revoke"),
            list={},
            operator=_verbs(
                "diagnose generate-root init key-status members migrate rekey rotate seal step-down unseal usage "
                "utilization",
                raft=_verbs(
                    "demote join list-peers promote remove-peer",
                    autopilot=_verbs("get-config set-config state"),
                    snapshot=_verbs("inspect restore save"),
                ),
            ),
            pki=_verbs("health-check issue list-intermediates reissue verify-sign"),
            plugin=_verbs("deregister info list register reload reload-status runtime"),
            policy=_verbs("delete fmt list read write"),
            secrets=_verbs("disable enable list move tune"),
            token=_verbs("capabilities create lookup renew revoke"),
            transit=_verbs("import import-version"),
        ),
    ),
}
