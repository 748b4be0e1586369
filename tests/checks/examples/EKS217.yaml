change: The injector on another port
caught: EKS217
file: prod/kubernetes/vault-injector/values.yaml
set:
  injector port: 8443
