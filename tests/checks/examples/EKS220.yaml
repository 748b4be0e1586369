change: Pods start without their secrets
caught: EKS220
file: prod/kubernetes/vault-injector/values.yaml
set:
  injector webhook failurePolicy: Ignore
