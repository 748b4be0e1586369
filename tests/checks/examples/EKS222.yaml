change: Nonprod's agent gets prod's name
caught: EKS222
file: hub/kubernetes/argocd-agent/manifests/spoke-nonprod.yaml
set:
  spec commonName: prod
