# What notifies whatever the budget. A row is an action, a mark, or `ACTION (MARK)`; `|` separates alternatives.
# The numbers are those of the CIS AWS Foundations Benchmark 1.4:
# https://docs.aws.amazon.com/securityhub/latest/userguide/cloudwatch-controls.html
# A call that provably loses nothing matches no row: detection/resource_history.py adds `/own` or `/no-less` to its action.
cloudtrail:
  - root-user  # 4.3
  - sts:AssumeRoot
  - no-mfa  # 4.2
  - cloudtrail:StopLogging|cloudtrail:DeleteTrail|cloudtrail:UpdateTrail|cloudtrail:PutEventSelectors  # 4.5
  - cloudtrail:DeleteEventDataStore|cloudtrail:StopEventDataStoreIngestion
  - ec2:DeleteFlowLogs
  - securitylake:DeleteDataLake|securitylake:DeleteAwsLogSource
  - eks:UpdateClusterConfig (logging-off)
  - config:StopConfigurationRecorder|config:DeleteConfigurationRecorder|config:DeleteDeliveryChannel  # 4.9
  - detection-off
  - guardduty:DeleteDetector|guardduty:DeletePublishingDestination|guardduty:DisableOrganizationAdminAccount
  - guardduty:DisassociateFromMasterAccount|guardduty:DisassociateFromAdministratorAccount
  - guardduty:DisassociateMembers|guardduty:DeleteMembers|guardduty:StopMonitoringMembers
  - securityhub:DisableSecurityHub|securityhub:DeleteMembers|securityhub:DisassociateMembers
  - securityhub:DisassociateFromMasterAccount|securityhub:DisassociateFromAdministratorAccount
  - access-analyzer:DeleteAnalyzer|macie2:DisableMacie|inspector2:Disable|detective:DeleteGraph
  - kms:DisableKey|kms:ScheduleKeyDeletion  # 4.7
  - organizations:LeaveOrganization  # 4.15
# The API server's audit log is switched off outside of its API; for EKS, see above.
kubernetes:
  - create|update|patch clusterrolebindings (cluster-admin)  # CIS Kubernetes Benchmark, 5.1.1
  - public-role
  - anonymous
# https://developer.hashicorp.com/vault/docs/concepts/production-hardening
vault:
  - root-token
  - new-root-token
  - write sys/generate-root|sys/generate-root/attempt|sys/generate-root/update
  - write sys/generate-recovery-token/attempt|sys/generate-recovery-token/update
  - write sys/rekey/init|sys/rekey-recovery-key/init
  - delete sys/audit/*
  - write sys/audit/* (protection-off)
  - read|list|write|delete sys/raw|sys/raw/*
  - write sys/seal
  - write sys/storage/raft/snapshot|sys/storage/raft/snapshot-force
