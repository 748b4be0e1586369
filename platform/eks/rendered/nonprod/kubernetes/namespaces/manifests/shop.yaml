# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/audit: restricted
    pod-security.kubernetes.io/warn: restricted
    pod-security.kubernetes.io/enforce-version: v1.36
    sightline.dev/vault-injection: enabled
    elbv2.k8s.aws/pod-readiness-gate-inject: enabled
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
---
apiVersion: v1
kind: ResourceQuota
metadata:
  name: platform
  namespace: shop
spec:
  hard:
    requests.cpu: '32'
    services.loadbalancers: '0'
    services.nodeports: '0'
---
apiVersion: v1
kind: LimitRange
metadata:
  name: platform
  namespace: shop
spec:
  limits:
  - type: Container
    defaultRequest:
      cpu: 50m
