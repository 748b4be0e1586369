change: Vault's name leads elsewhere
caught: EKS133
in: VaultRecord
set:
  Properties ResourceRecords:
  - 10.2.0.10
