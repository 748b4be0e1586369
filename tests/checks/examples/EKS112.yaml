change: A version without support
caught: EKS112
in: Cluster
set:
  Properties Version: '1.12'
