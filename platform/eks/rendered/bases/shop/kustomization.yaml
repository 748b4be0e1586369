apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- storefront.yaml
- catalog.yaml
- cart.yaml
- orders.yaml
- payments.yaml
- fulfilment.yaml
- postgres.yaml
- redis.yaml
