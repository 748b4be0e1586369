change: Kyverno's webhooks leave out the shop
caught: EKS243
file: prod/kubernetes/kyverno/values.yaml
set:
  config webhooks namespaceSelector matchExpressions 0 values: [default]
