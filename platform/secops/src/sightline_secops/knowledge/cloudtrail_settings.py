"""Rules for calls to AWS that weaken a setting, read secrets or start costly work."""

import re
from collections.abc import Iterator

from sightline_core.typed_values import pick, pick_text
from sightline_secops.knowledge.cloudtrail_rules import Call, Rules
from sightline_secops.knowledge.policies import is_foreign
from sightline_secops.knowledge.typed_values import as_list, find, find_numbers, find_texts, is_off, is_on

RULES = Rules()

_LARGE_TYPE = re.compile(r"(?:ml\.)?(?:(?:p|g|gr|dl|trn|inf|f|vt)[0-9].*|.*\.(?:metal.*|(?:1[2-9]|[2-9][0-9])xlarge))")
_SHORT_DAYS = 3
_MANY_INSTANCES = 20
_MANY_SECRETS = 5
_GUARDS = re.compile(
    r"(cloudtrail|config|securitylake|guardduty|securityhub|access-analyzer|macie|inspector2|detective)\.amazonaws\.com"
)

# Actions, and what it means if one of their parameters is false.
_SWITCHES = (
    ("cloudtrail:UpdateTrail", "logging-off", "ismultiregiontrail includeglobalserviceevents enablelogfilevalidation"),
    ("guardduty:Update(Detector|MemberDetectors)", "detection-off", "enable"),
    ("securityhub:(Create|Update)ConfigurationPolicy", "detection-off", "serviceenabled"),
    ("ecr:PutImageScanningConfiguration", "protection-off", "scanonpush"),
    ("rds:ModifyDB(Instance|Cluster)", "protection-off", "deletionprotection"),
    ("dynamodb:Update.*", "protection-off", "deletionprotectionenabled pointintimerecoveryenabled"),
    ("ec2:ModifyInstanceAttribute", "protection-off", "disableapitermination"),
    ("cloudformation:UpdateTerminationProtection", "protection-off", "enableterminationprotection"),
    ("cloudtrail:UpdateEventDataStore", "protection-off", "terminationprotectionenabled"),
    (
        "s3:Put(Bucket|Account)?PublicAccessBlock",
        "protection-off",
        "blockpublicacls ignorepublicacls blockpublicpolicy restrictpublicbuckets",
    ),
    ("redshift:ModifyCluster", "encryption-off", "encrypted"),
    ("es:Update.*DomainConfig", "encryption-off", "enforcehttps"),
)


def _add_switch(actions: str, mark: str, names: str) -> None:
    @RULES.apply_to(actions)
    def mark_switch(call: Call) -> Iterator[str]:
        if is_off(call.parameters, *names.split()):
            yield mark


for _switch in _SWITCHES:
    _add_switch(*_switch)


@RULES.apply_to(r"rds:ModifyDB(Instance|Cluster)|redshift:ModifyCluster")
def _mark_database(call: Call) -> Iterator[str]:
    if find_texts(call.parameters, "masteruserpassword"):
        yield "password-changed"
    if 0 in find_numbers(call.parameters, "backupretentionperiod", "automatedsnapshotretentionperiod"):
        yield "protection-off"
    if find_texts(call.parameters, "disablelogtypes"):
        yield "logging-off"


@RULES.apply_to(r"cloudtrail:PutEventSelectors")
def _mark_selectors(call: Call) -> Iterator[str]:
    selectors = as_list(pick(call.parameters, "eventSelectors"))
    advanced = as_list(pick(call.parameters, "advancedEventSelectors"))
    logs_changes = "Management" in find_texts(advanced, "equals") or any(
        not is_off(selector, "includemanagementevents") and pick(selector, "readWriteType") != "ReadOnly"
        for selector in selectors
    )
    if (selectors or advanced) and not logs_changes:
        yield "logging-off"


@RULES.apply_to(r"eks:UpdateClusterConfig")
def _mark_cluster_logging(call: Call) -> Iterator[str]:
    setups = as_list(pick(call.parameters, "logging", "clusterLogging"))
    if any(is_off(setup, "enabled") and "audit" in find_texts(setup, "types") for setup in setups):
        yield "logging-off"


@RULES.apply_to(r"guardduty:Update(Detector|MemberDetectors)")
def _mark_features(call: Call) -> Iterator[str]:
    for feature in as_list(pick(call.parameters, "features")):
        # Runtime monitoring is off by default, so an ordinary set-up lists it as disabled.
        if pick(feature, "status") == "DISABLED" and not pick_text(feature, "name").endswith("RUNTIME_MONITORING"):
            yield "detection-off"


@RULES.apply_to(r"organizations:(DisableAWSServiceAccess|DeregisterDelegatedAdministrator)")
def _mark_organization_service(call: Call) -> Iterator[str]:
    if any(map(_GUARDS.fullmatch, find_texts(call.parameters, "serviceprincipal"))):
        yield "detection-off"


@RULES.apply_to(
    r"s3:PutBucket(Logging|Versioning)|ec2:ModifyInstanceMetadata(Options|Defaults)|macie2:Update(Macie|Member)Session"
)
def _mark_status(call: Call) -> Iterator[str]:
    if any(not any(find(status, "loggingenabled")) for status in find(call.parameters, "bucketloggingstatus")):
        yield "logging-off"
    states = find_texts(call.parameters, "status", "httptokens")
    if "Suspended" in states or "optional" in states:
        yield "protection-off"
    if "PAUSED" in states:
        yield "detection-off"


@RULES.apply_to(r"s3:PutBucketLifecycle(Configuration)?|logs:PutRetentionPolicy|backup:UpdateRecoveryPointLifecycle")
def _mark_retention(call: Call) -> Iterator[str]:
    rules = [rule for item in find(call.parameters, "rule", "rules") for rule in as_list(item)]
    expiries = [expiry for rule in rules if pick(rule, "Status") != "Disabled" for expiry in find(rule, "expiration")]
    days = find_numbers(expiries, "days") + find_numbers(call.parameters, "retentionindays", "deleteafterdays")
    if any(0 <= day <= _SHORT_DAYS for day in days):
        yield "short-retention"


@RULES.apply_to(
    r"s3:(PutBucketEncryption|CopyObject|PutObject)|ec2:(ModifyEbsDefaultKmsKeyId|CopySnapshot)|kms:CreateKey"
)
def _mark_key(call: Call) -> Iterator[str]:
    keys = find_texts(call.parameters, "kmsmasterkeyid", "kmskeyid", "x-amz-server-side-encryption-aws-kms-key-id")
    if (
        any(is_foreign(key, call.account) for key in keys)
        or pick(call.parameters, "x-amz-server-side-encryption-customer-algorithm")
        or pick_text(call.parameters, "origin").startswith("EXTERNAL")
    ):
        yield "foreign-key"


@RULES.apply_to(r"lambda:UpdateFunctionConfiguration")
def _mark_layers(call: Call) -> Iterator[str]:
    if any(is_foreign(layer, call.account) for layer in find_texts(call.parameters, "layers")):
        yield "foreign-code"


@RULES.apply_to(
    r"ec2:(RunInstances|RequestSpot(Instances|Fleet))|sagemaker:Create(NotebookInstance|(Training|Processing)Job)"
)
def _mark_capacity(call: Call) -> Iterator[str]:
    counts = find_numbers(call.parameters, "maxcount", "instancecount", "targetcapacity")
    types = find_texts(call.parameters, "instancetype")
    if any(count >= _MANY_INSTANCES for count in counts) or any(_LARGE_TYPE.fullmatch(name[:40]) for name in types):
        yield "large-compute"


@RULES.apply_to(r"ec2:DescribeInstanceAttribute")
def _mark_user_data_read(call: Call) -> Iterator[str]:
    if pick(call.parameters, "attribute") == "userData":
        yield "user-data-read"


@RULES.apply_to(r"ec2:ModifyInstanceAttribute")
def _mark_user_data_change(call: Call) -> Iterator[str]:
    if pick(call.parameters, "userData") is not None or pick(call.parameters, "attribute") == "userData":
        yield "user-data-changed"


@RULES.apply_to(r"ssm:GetParameter(s|sByPath|History)?")
def _mark_decryption(call: Call) -> Iterator[str]:
    if is_on(call.parameters, "withdecryption"):
        yield "decrypted"
        if len(find_texts(call.parameters, "names")) >= _MANY_SECRETS or is_on(call.parameters, "recursive"):
            yield "bulk-secrets"


@RULES.apply_to(r"secretsmanager:BatchGetSecretValue")
def _mark_batch(call: Call) -> Iterator[str]:
    if pick(call.parameters, "filters") or len(find_texts(call.parameters, "secretidlist")) >= _MANY_SECRETS:
        yield "bulk-secrets"
