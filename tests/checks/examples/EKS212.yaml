change: A controller on the node's network
caught: EKS212
file: prod/kubernetes/aws-load-balancer-controller/values.yaml
set:
  hostNetwork: true
