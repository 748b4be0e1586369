# Rendered by `sightline eks render`: edit the specs instead.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../../../bases/shop
- ingress.yaml
images:
- name: sightline-storefront
  newName: registry.example.com/platform/sightline-storefront
  newTag: 0.1.0
- name: sightline-catalog
  newName: registry.example.com/platform/sightline-catalog
  newTag: 0.1.0
- name: sightline-cart
  newName: registry.example.com/platform/sightline-cart
  newTag: 0.1.0
- name: sightline-orders
  newName: registry.example.com/platform/sightline-orders
  newTag: 0.1.0
- name: sightline-payments
  newName: registry.example.com/platform/sightline-payments
  newTag: 0.1.0
- name: sightline-fulfilment
  newName: registry.example.com/platform/sightline-fulfilment
  newTag: 0.1.0
- name: postgres
  newName: docker.io/library/postgres
  newTag: 17.11-alpine3.23
- name: redis
  newName: docker.io/library/redis
  newTag: 7.4.11-alpine3.21
replicas:
- name: storefront
  count: 2
- name: catalog
  count: 2
- name: cart
  count: 2
- name: orders
  count: 2
- name: payments
  count: 2
- name: fulfilment
  count: 2
patches:
- path: patches.yaml
