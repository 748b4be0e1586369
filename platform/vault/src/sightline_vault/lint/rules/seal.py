"""Rules about auto-unseal: its configuration and credentials, and the policies, rotation and deletion of KMS keys."""

from collections.abc import Iterator
from dataclasses import replace

from sightline_aws.simulation import Request, Verdict, statements, texts, verdict
from sightline_core.diagnostics import Related
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import mapping
from sightline_vault.lint.lint_input import LintInput


@rule(
    "VLT115",
    "no auto-unseal",
    "Without auto-unseal, every restart waits for people with unseal keys.",
    fix='Add `seal "awskms"` with its own key.',
)
def check_seal(inputs: LintInput) -> Iterator[Finding]:
    """Check that each server configuration has an auto-unseal."""
    for config, _ in inputs.configurations:
        if not [*config.blocks("storage", "backend")]:
            continue
        if not any(block.label != "shamir" for block in config.blocks("seal")):
            text = f"{config.manifest} has no auto-unseal"
            yield Finding(text, config.head, help='add `seal "awskms"` with its own key', subject=config.manifest)


_FIELDS = {"access_key", "secret_key", "session_token", "token", "client_secret", "credentials"}
_VARIABLES = ("AWS_SECRET_ACCESS_KEY", "AWS_ACCESS_KEY_ID", "AZURE_CLIENT_SECRET", "GOOGLE_APPLICATION_CREDENTIALS")


@rule(
    "VLT116",
    "static cloud credentials",
    "Static credentials can be read by everybody with access to the ConfigMap or the pod, and are rarely rotated.",
    fix="Remove them, and use EKS Pod Identity.",
)
def check_static_keys(inputs: LintInput) -> Iterator[Finding]:
    """Search the seal's section and the server's environment variables for credentials."""
    help_text = "use short-lived credentials (EKS Pod Identity)"
    for block in inputs.blocks("seal"):
        for name in sorted(_FIELDS & block.body.keys()):
            text = f"the seal of {block.part.manifest} has static credentials"
            yield Finding(text, block.at(name), help=help_text, subject=block.part.manifest)
    for server in inputs.servers:
        for name in _VARIABLES:
            if variable := server.env(name):
                yield Finding(
                    f"{server.manifest} has the static key {name}", variable[1], help=help_text, subject=server.manifest
                )


@rule(
    "VLT117",
    "shared seal key",
    "Two clusters use the same seal key. A snapshot of one could be restored into the other, and "
    "losing the key affects both.",
    fix="Create one key per cluster, and migrate the seal.",
)
def check_shared_key(inputs: LintInput) -> Iterator[Finding]:
    """Check that no two clusters use the same key."""
    users: dict[str, dict[str, tuple[Finding, Related]]] = {}
    for config, server in inputs.configurations:
        for block in config.blocks("seal"):
            key = block.get("kms_key_id")
            if isinstance(key, str) and block.label == "awskms":
                owner = server.manifest if server else config.manifest
                text, help_text = f"{owner} uses the seal key of another cluster", "use a separate key for each"
                place = block.at("kms_key_id")
                finding = Finding(text, place, help=help_text, subject=block.part.manifest)
                # Configuration files belong to the same cluster if they have the same `cluster_name`.
                names = str(config.value("cluster_name")[0]) if owner.kind == "File" else "/".join(owner.key)
                users.setdefault(key, {}).setdefault(names, (finding, Related(place, f"used by {owner}")))
    for clusters in users.values():
        (_, first), *others = clusters.values()
        for finding, _ in others:
            yield replace(finding, related=(first,))


_ADMINISTRATION = ("kms:PutKeyPolicy", "kms:ScheduleKeyDeletion")
_USE = ("kms:Decrypt", "kms:Encrypt", "kms:CreateGrant", "kms:ReEncryptFrom")


@rule(
    "VLT118",
    "key policy too broad",
    "The key policy lets somebody administer and use the key, share it with others, or opens it to the whole account.",
    fix=(
        "Allow `kms:Encrypt`, `kms:Decrypt` and `kms:DescribeKey` for named roles, administration for "
        "others, and `kms:CreateGrant` for nobody."
    ),
)
def check_key_use(inputs: LintInput) -> Iterator[Finding]:
    """Evaluate the key policies for each of their principals."""
    for document in inputs.policies:
        known: set[str] = set()
        for index, statement in enumerate(statements(document.value)):
            actions = texts(statement.get("Action"))
            if statement.get("Effect") != "Allow" or not any(
                action == "*" or action.startswith("kms:") for action in actions
            ):
                continue
            span = document.span_of(("Statement", index))
            for who in dict.fromkeys(_principals(statement)):
                if who in known:
                    continue
                known.add(who)
                if why := _find_problem(document.value, who):
                    help_text = "allow usage only to named roles and actions, and administration to others"
                    yield Finding(f"{who} {why}", span, help=help_text)


def _principals(statement: object) -> list[str]:
    principal = mapping(statement).get("Principal")
    return texts(principal) + texts(mapping(principal).get("AWS"))


def _find_problem(policy: object, who: str) -> str:
    may = {action for action in (*_ADMINISTRATION, *_USE) if verdict(policy, Request(who, action)) is Verdict.ALLOWED}
    used = may & set(_USE)
    if used and (who == "*" or who.endswith(":root")):
        return "allows everybody with an IAM policy to use the key"
    if used and may & set(_ADMINISTRATION):
        return "can administer and use the key"
    return "can grant others access to the key" if "kms:CreateGrant" in may else ""


@rule(
    "VLT119",
    "key rotation off",
    "Automatic rotation is off. Rotation keeps old key material for decryption, so it is safe to enable.",
    fix="Set `rotation: true`.",
)
def check_key_rotation(inputs: LintInput) -> Iterator[Finding]:
    """Check that automatic rotation of each key is on."""
    for required in inputs.asked:
        for index, key in enumerate(required.needs.keys):
            if not key.rotation:
                span = required.document.span_of(("keys", index, "rotation"))
                yield Finding(f"automatic rotation of the key {key.name} is off", span, help="set `rotation: true`")


_MIN_DELETION_DAYS = 30


@rule(
    "VLT120",
    "short deletion window of a key",
    "Deleting the seal key destroys all secrets and snapshots. The deletion window is the time to "
    "notice and cancel it.",
    fix="Set `deletion_window_days: 30`, the maximum of AWS.",
)
def check_deletion_window(inputs: LintInput) -> Iterator[Finding]:
    """Check that each key has the longest deletion window of AWS."""
    for required in inputs.asked:
        for index, key in enumerate(required.needs.keys):
            if key.deletion_window_days < _MIN_DELETION_DAYS:
                span = required.document.span_of(("keys", index, "deletion_window_days"))
                text = f"the deletion window of the key {key.name} is only {key.deletion_window_days} days"
                yield Finding(text, span, help=f"set `deletion_window_days: {_MIN_DELETION_DAYS}`")


_SEAL = {"kms:Encrypt", "kms:Decrypt", "kms:DescribeKey"}
_STORE = {"kms:GenerateDataKey", *_SEAL}


@rule(
    "VLT121",
    "grant beyond the seal",
    "The role has more rights on the key than the seal requires.",
    fix=(
        "Grant only `kms:Encrypt`, `kms:Decrypt` and `kms:DescribeKey`; for the snapshots' key "
        "`kms:GenerateDataKey` instead of encrypting."
    ),
)
def check_seal_grants(inputs: LintInput) -> Iterator[Finding]:
    """Compare the grants on keys with the required actions. The key of a bucket also needs `kms:GenerateDataKey`."""
    for required in inputs.asked:
        stored = {bucket.key for bucket in required.needs.buckets}
        for index, role in enumerate(required.needs.roles):
            for place, grant in enumerate(role.grants):
                kind, _, name = grant.on.partition("/")
                more = sorted(set(grant.actions) - (_STORE if name in stored else _SEAL)) if kind == "key" else []
                if more:
                    span = required.document.span_of(("roles", index, "grants", place, "actions"))
                    text = f"{role.name} is granted {', '.join(more)} on {grant.on}"
                    yield Finding(text, span, help=f"grant only {', '.join(sorted(_SEAL))}")
