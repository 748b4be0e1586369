version: sightline/vault-cluster/v1
snapshots: {bucket: acme-snapshots, keep_days: 90}
