change: One injector
caught: EKS218
file: prod/kubernetes/vault-injector/values.yaml
set:
  injector replicas: 1
