"""Commands are compared with what their programs have."""

import pytest

from sightline_kube.runbooks.commands import check_script
from sightline_kube.runbooks.markdown import read_page


def said(call: str) -> list[str]:
    (block,) = read_page(f"```sh\n{call}\n```\n", "r.md").blocks
    return [f"{each.code} {each.message}" for each in check_script(block)]


@pytest.mark.parametrize(
    "call",
    [
        "kubectl -n vault get pods -o wide",
        "kubectl --context hub rollout status statefulset/vault",
        "kubectl auth can-i get secrets --as system:serviceaccount:a:b",
        "kubectl -n vault exec vault-0 -- vault operator raft list-peers",
        "kubectl $VERB pods",
        "vault operator raft snapshot save /tmp/x",
        "vault operator raft autopilot state",
        "vault list auth/kubernetes/role",
        "vault -version",
        "vault kv get -mount=secret x",
        "helm -n vault upgrade vault ./chart",
        "watch -n 5 kubectl get pods",
        "timeout 30 vault status",
        "/usr/bin/env A=1 vault status",
        "$EDITOR x",
        "sightline kube check --profile baseline manifests",
        "sightline kube check --json --format=sarif a b",
        "sightline kube flows m --declared $FILE",
        "sightline kube runbooks docs/runbooks",
        "sightline kube --help",
        "sightline --version",
        "sightline kube $X",
        "sightline kube check --json -- -odd-name",
        "sightline kube check --help",
    ],
)
def test_valid_commands_pass(call: str) -> None:
    """Options before the verb, values of variables, wrapped calls and our own commands."""
    assert said(call) == []


@pytest.mark.parametrize(
    ("call", "message"),
    [
        ("kubeclt get pods", "RUN003 unknown program kubeclt"),
        ("kubectl gte pods", "RUN004 unknown sub-command `kubectl gte`"),
        ("kubectl -n gte", "RUN004 `kubectl` requires a sub-command"),
        ("kubectl exec vault-0 -- vualt status", "RUN003 unknown program vualt"),
        ("kubectl exec vault-0 -- vault statsu", "RUN004 unknown sub-command `vault statsu`"),
        ("vault operator raft", "RUN004 `vault operator raft` requires a sub-command"),
        ("vault operator raft snapshot take x", "RUN004 unknown sub-command `vault operator raft snapshot take`"),
        ("watch -n 5 'kubectl gte pods'", "RUN004 unknown sub-command `kubectl gte`"),
        ("A=$(vault statsu)", "RUN004 unknown sub-command `vault statsu`"),
        ("sightline kubes", "RUN004 unknown sub-command `sightline kubes`"),
        ("sightline kube", "RUN004 `sightline kube` requires a sub-command"),
        ("sightline kube chek x", "RUN004 unknown sub-command `sightline kube chek`"),
        ("sightline kube check --profil baseline x", "RUN004 `sightline kube check` has no option --profil"),
        (
            "sightline kube check --profile strict x",
            "RUN004 invalid value `strict` of --profile in `sightline kube check`",
        ),
        ("sightline kube check x --profile", "RUN004 the option --profile of `sightline kube check` requires a value"),
        ("sightline kube check", "RUN004 `sightline kube check` requires 1 arguments, not 0"),
        ("sightline kube flows x", "RUN004 `sightline kube flows` requires the option --declared"),
        ("sightline canary --wait --servic x", "RUN004 `sightline canary` has no option --servic"),
        ("sightline -x", "RUN004 `sightline` has no option -x"),
        ("echo 'x", "RUN002 invalid shell command: no closing quotation"),
    ],
)
def test_unknown_programs_subcommands_options_and_values_are_reported(call: str, message: str) -> None:
    assert said(call) == [message]
