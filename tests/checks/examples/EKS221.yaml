change: A pod logs in at another Vault
caught: EKS221
file: prod/kubernetes/shop/manifests/patches.yaml
in: Deployment/orders
set:
  spec template metadata annotations vault.hashicorp.com/service: https://vault.example.com
