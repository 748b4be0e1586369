change: Prod's data counts for nonprod
caught: EKS219
file: prod/kubernetes/shop/manifests/patches.yaml
in: Deployment/orders
set:
  spec template metadata labels tags.datadoghq.com/env: nonprod
