"""Raft snapshots: take, verify, store, list, restore, and test the restore.

| module | what it does |
|---|---|
| `archive`, `raft_archive` | read a complete snapshot in constant memory |
| `sealed_data` | decrypt the sealed checksums with KMS, without Vault |
| `manifest` | the signed metadata of a snapshot |
| `verification` | all checks together, as findings |
| `cluster_api`, `take` | stream a snapshot from the leader into a file |
| `store`, `aws`, `catalogue` | upload, verify, list and delete snapshots in a bucket |
| `restore` | restore into the confirmed cluster |
| `temporary_server`, `recovery_key`, `drill` | test a restore in a temporary server |
| `reports` | metrics, events, and the signed report of a drill |
"""
