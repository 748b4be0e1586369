# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: default-deny
  namespace: datadog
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
  name: allow-datadog-agent
  namespace: datadog
spec:
  podSelector:
    matchLabels:
      agent.datadoghq.com/component: agent
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: vault
      podSelector:
        matchLabels:
          app.kubernetes.io/name: vault
          app.kubernetes.io/instance: vault
          component: drill
    ports:
    - port: 8125
      protocol: UDP
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: vault
      podSelector:
        matchLabels:
          app.kubernetes.io/name: vault
          app.kubernetes.io/instance: vault
          component: kms-probe
    ports:
    - port: 8125
      protocol: UDP
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: vault
      podSelector:
        matchLabels:
          app.kubernetes.io/name: vault
          app.kubernetes.io/instance: vault
          component: server
    ports:
    - port: 8125
      protocol: UDP
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: vault
      podSelector:
        matchLabels:
          app.kubernetes.io/name: vault
          app.kubernetes.io/instance: vault
          component: snapshot
    ports:
    - port: 8125
      protocol: UDP
  egress:
  - to:
    - ipBlock:
        cidr: 172.20.0.1/32
    - ipBlock:
        cidr: 10.0.216.0/27
    - ipBlock:
        cidr: 10.0.216.32/27
    - ipBlock:
        cidr: 10.0.216.64/27
    ports:
    - port: 443
      protocol: TCP
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: argocd
      podSelector:
        matchLabels:
          app.kubernetes.io/name: argocd-application-controller
    ports:
    - port: 8082
      protocol: TCP
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: argocd
      podSelector:
        matchLabels:
          app.kubernetes.io/name: argocd-notifications
    ports:
    - port: 9001
      protocol: TCP
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: cert-manager
      podSelector:
        matchLabels:
          app.kubernetes.io/name: cert-manager
    ports:
    - port: 9402
      protocol: TCP
  - to:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-agent
    ports:
    - port: 5000
      protocol: TCP
    - port: 5005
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
    - port: 9153
      protocol: TCP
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
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: karpenter
      podSelector:
        matchLabels:
          app.kubernetes.io/name: karpenter
    ports:
    - port: 8080
      protocol: TCP
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kyverno
      podSelector:
        matchLabels:
          app.kubernetes.io/component: admission-controller
    ports:
    - port: 8000
      protocol: TCP
  - to:
    - ipBlock:
        cidr: 10.0.0.0/18
    - ipBlock:
        cidr: 10.0.64.0/18
    - ipBlock:
        cidr: 10.0.128.0/18
    ports:
    - port: 10250
      protocol: TCP
    - port: 61678
      protocol: TCP
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: vault
      podSelector:
        matchLabels:
          app.kubernetes.io/name: vault
          app.kubernetes.io/instance: vault
          component: server
    ports:
    - port: 8200
      protocol: TCP
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: velero
      podSelector:
        matchLabels:
          app.kubernetes.io/name: velero
    ports:
    - port: 8085
      protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-datadog-cluster-agent
  namespace: datadog
spec:
  podSelector:
    matchLabels:
      agent.datadoghq.com/component: cluster-agent
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - from:
    - ipBlock:
        cidr: 10.0.216.0/27
    - ipBlock:
        cidr: 10.0.216.32/27
    - ipBlock:
        cidr: 10.0.216.64/27
    ports:
    - port: 8000
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: agent
    ports:
    - port: 5000
      protocol: TCP
    - port: 5005
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-agent
    ports:
    - port: 5005
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-checks-runner
    ports:
    - port: 5005
      protocol: TCP
  egress:
  - to:
    - ipBlock:
        cidr: 172.20.0.1/32
    - ipBlock:
        cidr: 10.0.216.0/27
    - ipBlock:
        cidr: 10.0.216.32/27
    - ipBlock:
        cidr: 10.0.216.64/27
    ports:
    - port: 443
      protocol: TCP
  - to:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-agent
    ports:
    - port: 5005
      protocol: TCP
  - to:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-checks-runner
    ports:
    - port: 5005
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
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: vault
      podSelector:
        matchLabels:
          app.kubernetes.io/name: vault
          app.kubernetes.io/instance: vault
          component: server
    ports:
    - port: 8200
      protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-datadog-cluster-checks-runner
  namespace: datadog
spec:
  podSelector:
    matchLabels:
      agent.datadoghq.com/component: cluster-checks-runner
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - from:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-agent
    ports:
    - port: 5005
      protocol: TCP
  egress:
  - to:
    - ipBlock:
        cidr: 172.20.0.1/32
    - ipBlock:
        cidr: 10.0.216.0/27
    - ipBlock:
        cidr: 10.0.216.32/27
    - ipBlock:
        cidr: 10.0.216.64/27
    ports:
    - port: 443
      protocol: TCP
  - to:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-agent
    ports:
    - port: 5005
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
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: vault
      podSelector:
        matchLabels:
          app.kubernetes.io/name: vault
          app.kubernetes.io/instance: vault
          component: server
    ports:
    - port: 8200
      protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-datadog-operator
  namespace: datadog
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: datadog-operator
  policyTypes:
  - Egress
  egress:
  - to:
    - ipBlock:
        cidr: 172.20.0.1/32
    - ipBlock:
        cidr: 10.0.216.0/27
    - ipBlock:
        cidr: 10.0.216.32/27
    - ipBlock:
        cidr: 10.0.216.64/27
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
