change: The latest image of a chart
caught: EKS211
file: prod/kubernetes/karpenter/values.yaml
set:
  controller image tag: latest
