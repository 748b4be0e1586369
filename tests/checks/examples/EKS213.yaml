change: A binding among a chart's objects
caught: EKS213
file: prod/kubernetes/argocd/values.yaml
set:
  extraObjects:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata:
      name: all
