"""Rules about the memory and the volumes of the servers, and the audit devices that write to them."""

import re
from collections.abc import Iterator

from sightline_core.quantities import count_of
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import dig
from sightline_vault.lint.config_reader import is_true
from sightline_vault.lint.lint_input import LintInput

_MIN_MEMORY_BYTES = 512 * 2**20
_UNITS = {"": 1, "Ki": 2**10, "Mi": 2**20, "Gi": 2**30, "Ti": 2**40, "k": 10**3, "M": 10**6, "G": 10**9, "T": 10**12}
_QUANTITY = re.compile(r"(\d+(?:\.\d+)?(?:[eE]\d{1,2})?)(Ki|Mi|Gi|Ti|k|M|G|T|)")


@rule(
    "VLT131",
    "memory not guaranteed",
    "The memory limit is missing, below 512Mi, or higher than the request. On a full node the server could be killed.",
    fix="Set the request to the limit, with room for the size of the data.",
)
def check_memory(inputs: LintInput) -> Iterator[Finding]:
    """Check that the memory limit is at least 512Mi, and equals the request."""
    for server in inputs.servers:
        limit = _bytes(server.container.get("resources", "limits", "memory"))
        request = _bytes(server.container.get("resources", "requests", "memory"))
        span, help_text = server.container.at("resources"), "set the request to the limit, at least 512Mi"
        if limit is None:
            text = f"the servers of {server.manifest} have no memory limit"
            yield Finding(text, span, help=help_text, subject=server.manifest)
        elif limit < _MIN_MEMORY_BYTES or (request is not None and request < limit):
            text = f"the memory request of {server.manifest} is too low"
            yield Finding(text, span, help=help_text, subject=server.manifest)


def _bytes(value: object) -> float | None:
    match = _QUANTITY.fullmatch(str(value))
    return float(match[1]) * _UNITS[match[2]] if match else None


@rule(
    "VLT144",
    "volumes deleted with the StatefulSet",
    "The volumes are deleted with the StatefulSet or when it is scaled down, together with all data.",
    fix="Set both to `Retain`, the default.",
)
def check_claims_kept(inputs: LintInput) -> Iterator[Finding]:
    """Find retention policies that delete the volumes."""
    for server in inputs.servers:
        for when in ("whenDeleted", "whenScaled"):
            path = ("spec", "persistentVolumeClaimRetentionPolicy", when)
            if server.manifest.get(*path) == "Delete":
                text = f"the volumes of {server.manifest} are deleted with it"
                yield Finding(text, server.manifest.at(*path), help="use `Retain`", subject=server.manifest)


@rule(
    "VLT145",
    "unencrypted storage class",
    "The volume has no storage class, or one without encryption. The audit log has some data in clear text.",
    fix='Use a storage class with `encrypted: "true"`.',
)
def check_encrypted_class(inputs: LintInput) -> Iterator[Finding]:
    """Check that each claim has a storage class, and that the class is encrypted if it is known."""
    for server in inputs.servers:
        for index, claim in enumerate(server.manifest.items("spec", "volumeClaimTemplates")):
            where = ("spec", "volumeClaimTemplates", index, "spec", "storageClassName")
            name = server.manifest.get(*where)
            if not name:
                volume = dig(claim, ("metadata", "name"))
                text = f"the volume {volume} of {server.manifest} has no storage class"
                span = server.manifest.key_at(*where)
                yield Finding(
                    text, span, help="set `storageClassName` to a class with encryption", subject=server.manifest
                )
            storage_class = inputs.bundle.find("StorageClass", "", str(name))
            if storage_class is not None and not is_true(storage_class.get("parameters", "encrypted")):
                help_text = 'add `encrypted: "true"` to `parameters`'
                yield Finding(
                    f"the storage class {storage_class} is not encrypted",
                    storage_class.key_at("parameters"),
                    help=help_text,
                    subject=storage_class,
                )
    for model in inputs.models:
        if not model.spec.storage.encrypted:
            span = model.document.span_of(("storage", "encrypted"))
            yield Finding(
                "the storage class is not encrypted", span, help="use an encrypted one, and set `encrypted: true`"
            )


@rule(
    "VLT146",
    "no separate volume for Raft",
    "The Raft data is not on its own volume, and could be lost with the pod.",
    fix="Add a volume claim template, and mount it at the Raft path.",
)
def check_data_volume(inputs: LintInput) -> Iterator[Finding]:
    """Check that a volume claim template provides the Raft volume. All servers would share a named claim."""
    for server in inputs.servers:
        if server.configurations and not any(configuration.raft for configuration in server.configurations):
            continue
        if not server.has_claim(server.raft_path):
            shared = [dig(volume, ("persistentVolumeClaim", "claimName")) for _, volume, _ in server.mounts()]
            text = f"the Raft data of {server.manifest} is not on a separate volume"
            text += "".join(f", but on {claim}" for claim in shared if claim)
            help_text = f"mount a claim of `volumeClaimTemplates` at {server.raft_path}"
            yield Finding(text, server.container.at("volumeMounts"), help=help_text, subject=server.manifest)


@rule(
    "VLT113",
    "missing audit volume",
    "Without a separate volume, the audit log is lost with the pod, or fills the Raft volume and stops Vault.",
    fix="Add a volume claim mounted at `/vault/audit`, and monitor its free space.",
)
def check_audit_volume(inputs: LintInput) -> Iterator[Finding]:
    """Check that each server has a persistent volume besides that of Raft."""
    for server in inputs.servers:
        raft = server.raft_path
        kept = [
            (path, span)
            for path, volume, span in server.mounts()
            if server.has_claim(path) or dig(volume, ("persistentVolumeClaim",))
        ]
        if not any(path != raft and not path.startswith(f"{raft}/") for path, _ in kept):
            text = f"{server.manifest} has no audit volume"
            help_text = "add a volume claim, mounted at /vault/audit"
            yield Finding(text, server.container.at("volumeMounts"), help=help_text, subject=server.manifest)


@rule(
    "VLT114",
    "fewer than two audit devices",
    "Vault stops answering if it cannot write to any audit device. With only one device, or one on "
    "the Raft volume, a single failure is enough.",
    fix="Use two devices of different types, such as a file on its own volume and stdout.",
)
def check_audit_devices(inputs: LintInput) -> Iterator[Finding]:
    """Check the devices in the configuration. Only OpenBao requires them there; Vault has an API for them."""
    for config, server in inputs.configurations:
        devices = [
            (body, block.at(name))
            for block in config.blocks("audit")
            for name, body in block.body.items()
            if isinstance(body, dict | list)
        ]
        help_text = "use two, not both of them files: a full disk affects all files"
        if len(devices) < 2 and (devices or (server is not None and server.is_openbao)):
            text = f"{config.manifest} declares {count_of(len(devices), 'audit device')}"
            span = devices[0][1] if devices else config.head
            yield Finding(text, span, help=help_text, subject=config.manifest)
        raft = str(config.raft.get("path")) if config.raft else ""
        for body, span in devices:
            if raft and f"'{raft}/" in str(body):
                text = f"an audit device of {config.manifest} writes to the Raft volume"
                yield Finding(text, span, help="use a separate volume for the audit log", subject=config.manifest)
