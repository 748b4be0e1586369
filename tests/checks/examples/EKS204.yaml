change: A misspelt field
caught: EKS204
file: prod/kubernetes/storage/manifests/storage-class.yaml
set:
  reclaimPolicies: Retain
