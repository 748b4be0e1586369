# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: default-deny
  namespace: metrics-server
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
  name: allow-metrics-server
  namespace: metrics-server
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: metrics-server
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - from:
    - ipBlock:
        cidr: 10.2.216.0/27
    - ipBlock:
        cidr: 10.2.216.32/27
    - ipBlock:
        cidr: 10.2.216.64/27
    ports:
    - port: 10250
      protocol: TCP
  egress:
  - to:
    - ipBlock:
        cidr: 172.20.0.1/32
    - ipBlock:
        cidr: 10.2.216.0/27
    - ipBlock:
        cidr: 10.2.216.32/27
    - ipBlock:
        cidr: 10.2.216.64/27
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
  - to:
    - ipBlock:
        cidr: 10.2.0.0/18
    - ipBlock:
        cidr: 10.2.64.0/18
    - ipBlock:
        cidr: 10.2.128.0/18
    ports:
    - port: 10250
      protocol: TCP
