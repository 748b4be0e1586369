version: sightline/vault-cluster/v1
nodes: 3
