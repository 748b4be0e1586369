# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: default-deny
  namespace: vault-injector
  annotations:
    argocd.argoproj.io/sync-options: Prune=false
spec:
  podSelector: {}
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-vault-injector
  namespace: vault-injector
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: vault-agent-injector
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - from:
    - ipBlock:
        cidr: 10.1.216.0/27
    - ipBlock:
        cidr: 10.1.216.32/27
    - ipBlock:
        cidr: 10.1.216.64/27
    ports:
    - port: 8080
      protocol: TCP
  egress:
  - to:
    - ipBlock:
        cidr: 172.20.0.1/32
    - ipBlock:
        cidr: 10.1.216.0/27
    - ipBlock:
        cidr: 10.1.216.32/27
    - ipBlock:
        cidr: 10.1.216.64/27
    ports:
    - port: 443
      protocol: TCP
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
      podSelector:
        matchLabels:
          k8s-app: kube-dns
    ports:
    - port: 53
      protocol: TCP
    - port: 53
      protocol: UDP
