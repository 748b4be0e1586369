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
    - protocol: UDP
      port: 8125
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
    - protocol: UDP
      port: 8125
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
    - protocol: UDP
      port: 8125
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
    - protocol: UDP
      port: 8125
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
    - protocol: TCP
      port: 443
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: argocd
      podSelector:
        matchLabels:
          app.kubernetes.io/name: argocd-application-controller
    ports:
    - protocol: TCP
      port: 8082
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: cert-manager
      podSelector:
        matchLabels:
          app.kubernetes.io/name: cert-manager
    ports:
    - protocol: TCP
      port: 9402
  - to:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-agent
    ports:
    - protocol: TCP
      port: 5000
    - protocol: TCP
      port: 5005
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
      podSelector:
        matchLabels:
          k8s-app: kube-dns
    ports:
    - protocol: TCP
      port: 53
    - protocol: UDP
      port: 53
    - protocol: TCP
      port: 9153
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
    - protocol: TCP
      port: 443
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: karpenter
      podSelector:
        matchLabels:
          app.kubernetes.io/name: karpenter
    ports:
    - protocol: TCP
      port: 8080
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kyverno
      podSelector:
        matchLabels:
          app.kubernetes.io/component: admission-controller
    ports:
    - protocol: TCP
      port: 8000
  - to:
    - ipBlock:
        cidr: 10.0.0.0/18
    - ipBlock:
        cidr: 10.0.64.0/18
    - ipBlock:
        cidr: 10.0.128.0/18
    ports:
    - protocol: TCP
      port: 10250
    - protocol: TCP
      port: 61678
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
    - protocol: TCP
      port: 8200
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: velero
      podSelector:
        matchLabels:
          app.kubernetes.io/name: velero
    ports:
    - protocol: TCP
      port: 8085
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
    - protocol: TCP
      port: 8000
  - from:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: agent
    ports:
    - protocol: TCP
      port: 5000
    - protocol: TCP
      port: 5005
  - from:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-agent
    ports:
    - protocol: TCP
      port: 5005
  - from:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-checks-runner
    ports:
    - protocol: TCP
      port: 5005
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
    - protocol: TCP
      port: 443
  - to:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-agent
    ports:
    - protocol: TCP
      port: 5005
  - to:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-checks-runner
    ports:
    - protocol: TCP
      port: 5005
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
      podSelector:
        matchLabels:
          k8s-app: kube-dns
    ports:
    - protocol: TCP
      port: 53
    - protocol: UDP
      port: 53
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
    - protocol: TCP
      port: 443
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
    - protocol: TCP
      port: 8200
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
    - protocol: TCP
      port: 5005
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
    - protocol: TCP
      port: 443
  - to:
    - podSelector:
        matchLabels:
          agent.datadoghq.com/component: cluster-agent
    ports:
    - protocol: TCP
      port: 5005
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
      podSelector:
        matchLabels:
          k8s-app: kube-dns
    ports:
    - protocol: TCP
      port: 53
    - protocol: UDP
      port: 53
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
    - protocol: TCP
      port: 443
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
    - protocol: TCP
      port: 8200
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
    - protocol: TCP
      port: 443
  - to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
      podSelector:
        matchLabels:
          k8s-app: kube-dns
    ports:
    - protocol: TCP
      port: 53
    - protocol: UDP
      port: 53
