change: metrics-server trusts any kubelet
caught: EKS214
file: prod/kubernetes/metrics-server/values.yaml
set:
  args:
  - --kubelet-insecure-tls
