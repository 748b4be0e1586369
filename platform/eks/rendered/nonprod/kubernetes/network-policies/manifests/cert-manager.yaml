# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: default-deny
  namespace: cert-manager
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
  name: allow-cert-manager
  namespace: cert-manager
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: cert-manager
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: datadog
      podSelector:
        matchLabels:
          agent.datadoghq.com/component: agent
    ports:
    - port: 9402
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
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-cert-manager-cainjector
  namespace: cert-manager
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: cainjector
  policyTypes:
  - Egress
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
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-cert-manager-webhook
  namespace: cert-manager
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: webhook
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
    - port: 10260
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
