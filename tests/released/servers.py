"""What the commands of each transcript need besides the stored data. All servers are the test's own."""

from dataclasses import replace
from unittest import mock

from sightline_compliance.commands import _options
from sightline_compliance.project.time_values import parse_time
from sightline_vault.render.yaml_format import spec_text
from tests.datadog.github_server import GitHubServer
from tests.local import kit
from tests.released.read_stored import AT, NOW
from tests.support.servers.moto import moto
from tests.support.servers.program import need, variable
from tests.support.servers.registry import registry
from tests.vault.snapshots.estates import estate

PROGRAMS = {"vault": ("vault",), "signing": ("cosign", "crane")}
"""The real programs of a transcript."""
PROGRAM_VARIABLES = [variable(name) for names in PROGRAMS.values() for name in names]


def start(transcript, folder, stack):
    """Start the servers of a transcript, and return the variables for its commands."""
    return {"vault": _start_vault, "signing": _start_signing}.get(transcript, _start_local)(folder, stack)


def _start_local(folder, stack):
    backend, github = stack.enter_context(kit.running(folder / "live")), stack.enter_context(GitHubServer())
    stack.enter_context(mock.patch.object(_options, "read_clock", return_value=parse_time(AT)))
    rows = (f"{NOW + 60 * minute},800,{800 * (600 < minute < 630)}\n" for minute in range(1440))
    (folder / "history.csv").write_text("time,total,bad\n" + "".join(rows))
    # The keys must not depend on the optional programs of a machine.
    missing = {variable(name): "" for name in ("kubectl", "helm", "kubeconform", "cfn-lint", "checkov", "kyverno")}
    return {"DD_HOST": backend.addresses["api"], **github.environ, **missing}


def _start_vault(folder, stack):
    made = stack.enter_context(estate(folder / "live", stack.enter_context(moto(folder / "moto"))))
    stack.enter_context(mock.patch("sightline_vault.model.validation.AUDIT_FOLDER", str(folder / "live/audit")))
    file, *others = made.spec.audit
    spec = replace(made.spec, audit=(replace(file, path=str(folder / "live/audit/audit.log")), *others))
    # Without a CA, Vault would look for that of the pod in which it runs.
    spec = replace(spec, clusters=tuple(replace(cluster, ca=spec.clusters[-1].ca) for cluster in spec.clusters))
    (folder / "live/cluster.yaml").write_text(spec_text(spec))
    made.cluster.ask("DELETE", "sys/audit/file").expect()
    site = made.cluster.nodes[0].site
    access = {"VAULT_ADDR": site.api, "VAULT_CACERT": str(site.ca), "VAULT_TOKEN": made.cluster.root}
    return made.environ | access | {"PROGRAM": need("vault")}


def _start_signing(folder, stack):
    images = stack.enter_context(registry(folder / "registry"))
    found = {"REGISTRY": images.host, "IMAGE": images.push("shop")}
    return found | {"SIGHTLINE_COSIGN": need("cosign"), "COSIGN_PASSWORD": "test"}
