change: A privileged namespace
caught: EKS207
file: prod/kubernetes/namespaces/manifests/shop.yaml
set:
  metadata labels pod-security.kubernetes.io/enforce: privileged
