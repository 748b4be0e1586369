change: Parameters for Argo CD in a hidden file
caught: EKS201
file: prod/kubernetes/karpenter/manifests/.argocd-source.yaml
write: 'directory: {exclude: nodes.yaml}

  '
