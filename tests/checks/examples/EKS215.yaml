change: A key in the operator's values
caught: EKS215
file: prod/kubernetes/datadog-operator/values.yaml
set:
  apiKey: example
