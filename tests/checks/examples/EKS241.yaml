change: Unencrypted volumes
caught: EKS241
file: prod/kubernetes/storage/manifests/storage-class.yaml
set:
  parameters encrypted: 'false'
