change: IMDSv1 on Karpenter's nodes
caught: EKS240
file: prod/kubernetes/karpenter/manifests/nodes.yaml
set:
  spec metadataOptions httpTokens: optional
