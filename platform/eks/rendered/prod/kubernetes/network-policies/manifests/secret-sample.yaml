# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: default-deny
  namespace: secret-sample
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
  name: allow-secret-sample
  namespace: secret-sample
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: secret-sample
  policyTypes:
  - Egress
  egress:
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
        cidr: 10.0.224.4/32
    - ipBlock:
        cidr: 10.0.224.36/32
    - ipBlock:
        cidr: 10.0.224.68/32
    ports:
    - port: 8200
      protocol: TCP
