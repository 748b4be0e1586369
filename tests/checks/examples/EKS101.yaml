change: No liveness probe
caught: EKS101 CKV_K8S_8
file: bases/shop/cart.yaml
in: Deployment/cart
delete:
- spec template spec containers 0 livenessProbe
