change: Agents need no certificate
caught: EKS233
file: hub/kubernetes/argocd-agent/manifests/principal.yaml
replace:
- --require-client-certs=true
- --require-client-certs=false
