change: No deletion protection
caught: EKS151
in: Cluster
set:
  Properties DeletionProtection: false
