"""Raft snapshots: take, verify, store, list, restore, and test the restore.

| module | what it does |
|---|---|
| `archive`, `structure` | read a complete snapshot in constant memory |
| `sealed`, `aws` | decrypt the sealed checksums with KMS, without Vault |
| `manifest` | the signed metadata of a snapshot |
| `checking` | all checks together, as findings |
| `source`, `take` | stream a snapshot from the leader into a file |
| `store`, `s3`, `catalogue` | upload, verify, list and delete snapshots in a bucket |
| `restore` | restore into the confirmed cluster |
| `temporary_server`, `recovery`, `drill` | test a restore in a temporary server |
| `reporting` | metrics, events, and the signed report of a drill |
"""
