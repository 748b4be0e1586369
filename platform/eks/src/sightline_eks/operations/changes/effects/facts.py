"""Every effect that a change can have, with the source of the fact. The other modules only decide which apply."""

from sightline_eks.model.argocd import AUTOSCALED
from sightline_eks.operations.changes.effects.model import Fact, Impact

_EKS = "https://docs.aws.amazon.com/eks/latest"
_UPDATES = (
    "https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/using-cfn-updating-stacks-update-behaviors.html"
)
_DRIFT = "https://karpenter.sh/v1.14/concepts/disruption/#drift"
_AL2023 = "https://github.com/aws/karpenter-provider-aws/blob/v1.14.1/pkg/providers/amifamily/al2023.go"
_HANDSHAKE = "https://github.com/argoproj-labs/argocd-agent/blob/v0.9.0/principal/apis/auth/auth.go#L149"
_ROLLOUT = "https://kubernetes.io/docs/concepts/workloads/controllers/deployment/#updating-a-deployment"
_GITOPS = "docs/eks/gitops.md"
_VAULT_UPGRADE = "https://developer.hashicorp.com/vault/docs/upgrade"
_NEW_ENVIRONMENT = ("Undo the change, or add a new environment.",)
_REMOVAL = "docs/runbooks/eks/remove-environment.md"

# The stack
STACK_UPDATED = Fact(Impact.IN_PLACE, _UPDATES, "changes {count} of the stack")
CLUSTER_REPLACED = Fact(Impact.REFUSED, _UPDATES, "it would replace {names}", _NEW_ENVIRONMENT)
STACK_MOVED = Fact(
    Impact.REFUSED,
    _UPDATES,
    "a stack cannot move from {old} to {new}; a second cluster would be created",
    _NEW_ENVIRONMENT,
)
UPDATE_FAILS = Fact(
    Impact.REFUSED,
    _UPDATES,
    "CloudFormation cannot update {name} ({reason})",
    ("Give it another name, or remove it in one deployment and add it in the next.",),
)
ZONES_CHANGED = Fact(
    Impact.REFUSED,
    "https://github.com/aws/containers-roadmap/issues/2258",
    "the control plane cannot change its zones, from {old} to {new}",
    ("{way}",),
)
ZONES_UNKNOWN = Fact(
    Impact.NEEDS_ORDER,
    ZONES_CHANGED.source,
    "the control plane gets other subnets, and the zones of the old ones are not known here",
    ("Check that {old} cover exactly the zones {new}: EKS refuses any other set.",),
)
ADMINISTRATORS_REPLACED = Fact(
    Impact.REFUSED,
    "https://docs.aws.amazon.com/kms/latest/APIReference/API_PutKeyPolicy.html",
    "no role administers the keys both before and after, so none can deploy this",
    (
        "Add the new roles to `access.key_administrators`, and deploy.",
        "Remove the old ones, and deploy with a new one.",
    ),
)
DATA_REMOVED = Fact(Impact.IRREVERSIBLE, _UPDATES, "takes {names} out of the stack; a revert does not bring it back")
RETENTION_LOWERED = Fact(
    Impact.IRREVERSIBLE,
    "https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/Working-with-log-groups-and-streams.html",
    "deletes what is older than {days} days in {name}",
)
LOCK_RAISED = Fact(
    Impact.IRREVERSIBLE,
    "https://docs.aws.amazon.com/AmazonS3/latest/userguide/object-lock.html",
    "nobody can delete a new object of {name} for {days} days",
)
ADDRESSES_RELEASED = Fact(
    Impact.IRREVERSIBLE,
    "https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/elastic-ip-addresses-eip.html",
    "releases the public addresses {names}, and ends the connections that use them",
)
ADDON_CHANGED = Fact(Impact.RESTARTS_PODS, f"{_EKS}/userguide/updating-an-add-on.html", "restarts the pods of {names}")
ADDON_REMOVED = Fact(
    Impact.IRREVERSIBLE,
    f"{_EKS}/userguide/removing-an-add-on.html",
    "uninstalls {names}, which may delete its custom resources",
)
IDENTITY_ADDED = Fact(
    Impact.NEEDS_ORDER,
    f"{_EKS}/userguide/pod-id-how-it-works.html",
    "pods of {names} get an IAM role, but only those that start after the deployment",
    ("Deploy the stack.", "Restart those pods, if they are running already."),
)
IDENTITY_TAKEN = Fact(
    Impact.REFUSED,
    "https://github.com/eksctl-io/eksctl/issues/7753",
    "EKS allows one role for {names}, and CloudFormation would add the new one before it removes the old",
    ("Keep the role's name, or remove the role in one deployment and add it in the next.",),
)
ACCESS_REMOVED = Fact(
    Impact.NEEDS_ORDER,
    _GITOPS,
    "deletes {names} with the deployment, although the pinned revision may still need that",
    ("Promote before you deploy the stack. If the change also adds something, add that in an earlier change.",),
)

# Nodes and Kubernetes' version
GROUP_REPLACED = Fact(
    Impact.REPLACES_NODES, f"{_EKS}/userguide/launch-templates.html", "replaces all nodes of the group `{group}`"
)
GROUP_DELETED = Fact(
    Impact.REPLACES_NODES,
    f"{_EKS}/userguide/delete-managed-node-group.html",
    "drains and removes all nodes of the group `{group}`",
)
GROUP_SHRUNK = Fact(
    Impact.REPLACES_NODES,
    f"{_EKS}/userguide/managed-node-groups.html#managed-node-group-concepts",
    "removes nodes of the group `{group}` without waiting for disruption budgets",
)
GROUP_UPDATES_COMBINED = Fact(
    Impact.REFUSED,
    "https://github.com/aws/containers-roadmap/issues/1258",
    "EKS cannot replace the nodes of the group `{group}` and change its {others} in one update",
    ("Change only the sizes, merge and deploy.", "Change the disk, the tags or the version, merge and deploy."),
)
RELEASE_LOWERED = Fact(
    Impact.REFUSED,
    f"{_EKS}/APIReference/API_UpdateNodegroupVersion.html",
    "the group `{group}` cannot go back from the AMI {old} to {new}",
    ("Keep the release, or change `instance_types` as well: a new group may have an older AMI.",),
)
UPGRADED = Fact(
    Impact.IRREVERSIBLE,
    f"{_EKS}/userguide/rollback-cluster.html",
    "upgrades the control plane to {minor}, which EKS can roll back only within 7 days",
)
KARPENTER_REPLACES = Fact(Impact.REPLACES_NODES, _DRIFT, "replaces all nodes of Karpenter, because of {cause}")
KARPENTER_NARROWED = Fact(Impact.REPLACES_NODES, _DRIFT, "replaces Karpenter's nodes that no longer match {cause}")
_AMI_FIRST = (
    "Set `karpenter.ami` to a release with images for the old and the new version, and merge only that.",
    "Promote it, if `revision` is pinned, and wait until Argo CD has synced Karpenter.",
    "Change `cluster.version`, and deploy the stack.",
)
AMI_MISSING = Fact(Impact.REFUSED, _AL2023, "Karpenter would start no node for applications: {reason}", _AMI_FIRST)
AMI_UNKNOWN = Fact(Impact.NEEDS_ORDER, _AL2023, "Karpenter needs an image for {minor} first: {reason}", _AMI_FIRST)

# What Argo CD applies
FILES_UPDATED = Fact(Impact.IN_PLACE, _GITOPS, "changes {names}")
PODS_RESTARTED = Fact(Impact.RESTARTS_PODS, _ROLLOUT, "restarts pods of {names}")
CHART_CHANGED = Fact(
    Impact.RESTARTS_PODS, _ROLLOUT, "may restart pods of {names}: a chart, its values or a folder changes"
)
SYNC_FAILS = Fact(
    Impact.REFUSED,
    "https://argo-cd.readthedocs.io/en/stable/user-guide/sync-options/#force-sync",
    "Kubernetes cannot update {name} ({reason})",
    ("Undo the change. Or override this error, and delete the object once Argo CD has the new one.",),
)
OBJECT_KEPT = Fact(
    Impact.NEEDS_ORDER,
    _GITOPS,
    "removes {names}, which Argo CD does not delete",
    ("Let Argo CD sync.", "Delete what is left as break-glass, webhooks first. That loses its data."),
)
WEBHOOK_ADDED = Fact(
    Impact.NEEDS_ORDER,
    f"{_EKS}/userguide/sec-group-reqs.html",
    "adds a webhook on port {ports}, whose calls fail until the stack lets the control plane reach it",
    ("Deploy the stack right after the merge, and before a promotion.",),
)
BALANCER_REPLACED = Fact(
    Impact.IRREVERSIBLE,
    "https://github.com/kubernetes-sigs/aws-load-balancer-controller/issues/1959",
    "replaces the load balancer of {name}; its host is down until DNS has the new address",
)
DATABASE_UPGRADED = Fact(
    Impact.REFUSED,
    "https://www.postgresql.org/docs/current/upgrading.html",
    "PostgreSQL {new} cannot open the shop's data of version {old}",
    ("Keep the version. Or dump the data, override this error, delete the volume and load the dump.",),
)
PROMOTION_UNKNOWN = Fact(
    Impact.NEEDS_ORDER,
    _GITOPS,
    "promotes from {old} to {new}; the effect is not known, as this clone lacks the files of {missing}",
    ("Create and push the tag, or run `git fetch --tags`.", "Run this command again before you merge."),
)
SOURCE_MOVED = Fact(
    Impact.NEEDS_ORDER,
    _GITOPS,
    "Argo CD is to read {new} instead of {old}",
    ("Put the new files at both places, with each pinned `revision`.", "Remove the old place once all have synced."),
)

# Applications
APPLICATION_ADDED = Fact(Impact.IN_PLACE, _GITOPS, "adds the application {name} at {new}")
APPLICATION_CHANGED = Fact(Impact.IN_PLACE, _ROLLOUT, "changes the application {name} from {old} to {new}")
APPLICATION_REMOVED = Fact(
    Impact.IN_PLACE, _GITOPS, "removes the application {name} from Argo CD; its pods keep running"
)
APPLICATION_WAITS = Fact(
    Impact.NEEDS_ORDER,
    _GITOPS,
    "Argo CD neither syncs nor heals the application {name} until a promotion: {reason}",
    ("Promote the environment to a commit whose spec has the application as it is now.",),
)
CHANGED_JOB_STEPS = ("A Job with a new template fails the sync: make it a hook, or give it a new name.",)
REMOVED_REPLICAS_STEPS = (f'First release the workload with `replicas` and the annotation `{AUTOSCALED}: "true"`.',)
NOT_COMPARED_STEPS = ("Before you merge, make it readable and run this again, or review its images and Jobs yourself.",)

# The hub
_AGENTS_FIRST = (
    f"Keep `images.argocd-principal` at the old version in versions.yaml, as {_GITOPS} shows. Lock, render and merge.",
    "Promote each pinned environment to that commit. Its agent upgrades itself, and is then disconnected.",
    "When all agents run the new version, remove that entry. Lock, render, merge, and sync or promote the hub.",
)
PRINCIPAL_FIRST = Fact(
    Impact.REFUSED,
    _HANDSHAKE,
    "the principal {principal} would refuse the agent {agent} of {env}, which could then get no promotion or rollback",
    _AGENTS_FIRST,
)
AGENT_CHANGED = Fact(
    Impact.NEEDS_ORDER,
    _HANDSHAKE,
    "argocd-agent goes from {old} to {new}, and a principal refuses agents of any other version",
    _AGENTS_FIRST,
)
AGENT_STRANDED = Fact(
    Impact.REFUSED,
    _HANDSHAKE,
    "{revision} has the agent {agent}, which the principal {principal} refuses: no later promotion would arrive",
    ("Revert the unwanted changes on the main branch instead, and promote that commit.",),
)
HUB_RENAMED = Fact(
    Impact.REFUSED,
    _GITOPS,
    "the hub would stop answering at {old}, where the running agents and pods call it",
    ("Undo the change. Or override this error, and run `bootstrap --reinstall` for each environment.",),
)
HUB_MOVED = Fact(
    Impact.NEEDS_ORDER,
    "docs/eks/existing.md",
    "the cluster is to reach {service} at {new} instead of {old}",
    ("Serve both addresses, with both in `networks`.", "Deploy the stack and promote.", "Retire the old address."),
)
SECRETS_MOVED = Fact(
    Impact.NEEDS_ORDER,
    "docs/eks/external-vault.md",
    "pods are to log in or read their secrets at other paths of Vault",
    ("Have Vault's owner run the new script, and copy the secrets.", "Only then let Argo CD deploy the change."),
)
OWNERS_APPLY = Fact(
    Impact.NEEDS_ORDER,
    "docs/eks/existing.md",
    "changes files for the owner of {service}, which a merge does not apply",
    ("Merge.", "Have the owner apply {folder}."),
)
ENVIRONMENT_ADDED = Fact(
    Impact.NEEDS_ORDER, "docs/eks/README.md", "is a new environment", ("Follow docs/eks/README.md#add-an-environment.",)
)
ENVIRONMENT_ABANDONED = Fact(
    Impact.REFUSED,
    _REMOVAL,
    "has no spec any more, but is deployed: the hub would lock it out, and its stack would keep running",
    (f"Restore the spec, and follow {_REMOVAL}.",),
)
ENVIRONMENT_REMOVED = Fact(Impact.IRREVERSIBLE, _REMOVAL, "is removed from the specs; this deletes nothing in AWS")

# Vault
VAULT_RESTARTS = Fact(
    Impact.NEEDS_ORDER,
    "https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#update-strategies",
    "Vault's servers keep their old settings until they are restarted",
    ("Let Argo CD sync.", "Run `sightline vault rollout`, which restarts one server at a time."),
)
VAULT_CONFIGURED = Fact(
    Impact.NEEDS_ORDER,
    "docs/vault/changes.md",
    "changes Vault's configuration, which Argo CD does not apply",
    ("Merge.", "Run `sightline vault apply` with {file}. Its plan shows what the change does to clients."),
)
VAULT_UPGRADED = Fact(
    Impact.IRREVERSIBLE,
    _VAULT_UPGRADE,
    "upgrades Vault from {old} to {new}; the only way back is a snapshot",
    ("Take a snapshot, and follow docs/runbooks/vault/upgrade.md.",),
)
VAULT_DOWNGRADED = Fact(
    Impact.REFUSED,
    _VAULT_UPGRADE,
    "Vault {new} may not be able to read the data of {old}",
    ("Keep the version. Or override this error, and restore a snapshot from before the upgrade.",),
)
VAULT_VOLUMES = Fact(
    Impact.REFUSED,
    "https://github.com/kubernetes/kubernetes/issues/68737",
    "Kubernetes cannot change the volumes of Vault's StatefulSet",
    ("Enlarge the claims, override this error, and delete the StatefulSet with `--cascade=orphan`.",),
)
VAULT_SHRUNK = Fact(
    Impact.NEEDS_ORDER,
    "https://developer.hashicorp.com/vault/docs/commands/operator/raft#remove-peer",
    "Vault goes from {old} to {new} servers, but the stopped ones still count for its quorum",
    ("Let Argo CD sync.", "Run `vault operator raft remove-peer` for each stopped server, and delete its volumes."),
)
VAULT_QUORUM_LOST = Fact(
    Impact.REFUSED,
    "https://developer.hashicorp.com/vault/docs/internals/integrated-storage#deployment-table",
    "Vault would lose its quorum with {new} of {old} servers",
    ("Remove two servers at a time.",),
)
SEAL_LOST = Fact(
    Impact.REFUSED,
    "https://developer.hashicorp.com/vault/docs/configuration/seal/awskms#key-rotation",
    "Vault's servers could no longer decrypt with {old}, and would stay sealed after a restart",
    ("Set `seal.retired_key` to the old key, and follow docs/runbooks/vault/kms-key-migration.md.",),
)
SEAL_CHANGED = Fact(
    Impact.NEEDS_ORDER,
    SEAL_LOST.source,
    "changes the keys of Vault's seal; a snapshot can be restored only while its key is one of them",
    ("Follow docs/runbooks/vault/kms-key-migration.md.",),
)
VAULT_PROXY = Fact(
    Impact.REFUSED,
    "https://developer.hashicorp.com/vault/docs/configuration/listener/tcp#proxy_protocol_behavior",
    "the load balancer would send PROXY headers to servers that refuse them",
    ("Deploy `proxy_protocol: accept`, and run `sightline vault rollout`.", "Deploy the setting that you want."),
)
