"""Reports a version of Vault whose support has ended."""

from collections.abc import Iterator

from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_eks.model import versions
from sightline_eks.model.fleet import Fleet
from sightline_eks.vault.codes import ENDED
from sightline_vault.model.releases import SUPPORTED_VAULT, has_ended


def check_support(fleet: Fleet) -> Iterator[Diagnostic]:
    """Yield a warning if the specs name no version, and an info if they name an old one."""
    image = fleet.versions.images["vault"]
    if not has_ended(image.tag):
        return
    subject = "the injected agents" if fleet.external else "the servers and the injected agents"
    message = f"{subject} run Vault {image.tag}, which gets no more security fixes"
    span = fleet.locate_shared("vault") if fleet.external else fleet.hub.document.key_span(("hub",))
    fix = f"follow docs/runbooks/vault/upgrade.md to {SUPPORTED_VAULT}"
    severity = Severity.INFO
    if image is versions.read_builtin_versions().images["vault"]:
        severity = Severity.WARNING
        entry = f"{{vault: {{repository: {image.repository}, tag: {SUPPORTED_VAULT}, source: hub.docker.com}}}}"
        fix += f", which has you write `version: {versions.VERSION}` and `images: {entry}` as two lines of "
        fix += f"vault-versions.yaml; to stay for now, write them with `tag: {image.tag}`"
    yield Diagnostic(ENDED, severity, message, span, help=fix, url=page(ENDED))
