change: Vault's chart without its network policies
caught: EKS202
file: hub/vault/chart/templates/network.yaml
write: '# none

  '
