change: No values for the injector
caught: EKS200
file: prod/kubernetes/vault-injector/values.yaml
write: null
