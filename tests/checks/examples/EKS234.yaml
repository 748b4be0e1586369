change: Anonymous users of Argo CD
caught: EKS234
file: hub/kubernetes/argocd/values.yaml
set:
  configs cm users.anonymous.enabled: true
