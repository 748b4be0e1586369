# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: default-deny
  namespace: kyverno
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
  name: allow-kyverno-admission-controller
  namespace: kyverno
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/component: admission-controller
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
    - port: 9443
      protocol: TCP
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: datadog
      podSelector:
        matchLabels:
          agent.datadoghq.com/component: agent
    ports:
    - port: 8000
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
  - to:
    - ipBlock:
        cidr: 0.0.0.0/0
        except:
        - 10.0.0.0/8
        - 100.64.0.0/10
        - 169.254.0.0/16
        - 172.16.0.0/12
        - 192.168.0.0/16
    ports:
    - port: 443
      protocol: TCP
  - to:
    - ipBlock:
        cidr: 10.1.208.0/23
    - ipBlock:
        cidr: 10.1.210.0/23
    - ipBlock:
        cidr: 10.1.212.0/23
    ports:
    - port: 443
      protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-kyverno-reports-controller
  namespace: kyverno
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/component: reports-controller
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
  - to:
    - ipBlock:
        cidr: 0.0.0.0/0
        except:
        - 10.0.0.0/8
        - 100.64.0.0/10
        - 169.254.0.0/16
        - 172.16.0.0/12
        - 192.168.0.0/16
    ports:
    - port: 443
      protocol: TCP
  - to:
    - ipBlock:
        cidr: 10.1.208.0/23
    - ipBlock:
        cidr: 10.1.210.0/23
    - ipBlock:
        cidr: 10.1.212.0/23
    ports:
    - port: 443
      protocol: TCP
