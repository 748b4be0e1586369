# Rendered by `sightline eks render`: edit the specs instead.
version: sightline/flows/v1
subjects:
- argocd
- aws-load-balancer-controller
- cert-manager
- datadog
- default
- karpenter
- kyverno
- metrics-server
- secops
- velero
peers:
  api-server:
    cidrs:
    - 172.20.0.1/32
  api-server+control-plane:
    cidrs:
    - 10.0.216.0/27
    - 10.0.216.32/27
    - 10.0.216.64/27
  argocd-agent-load-balancer:
    cidrs:
    - 10.0.224.5/32
    - 10.0.224.37/32
    - 10.0.224.69/32
  argocd-agent-principal:
    namespace: argocd
    labels:
      app.kubernetes.io/name: argocd-agent-principal
  argocd-application-controller:
    namespace: argocd
    labels:
      app.kubernetes.io/name: argocd-application-controller
  argocd-applicationset-controller:
    namespace: argocd
    labels:
      app.kubernetes.io/name: argocd-applicationset-controller
  argocd-notifications:
    namespace: argocd
    labels:
      app.kubernetes.io/name: argocd-notifications
  argocd-redis:
    namespace: argocd
    labels:
      app.kubernetes.io/name: argocd-redis
  argocd-repo-server:
    namespace: argocd
    labels:
      app.kubernetes.io/name: argocd-repo-server
  argocd-server:
    namespace: argocd
    labels:
      app.kubernetes.io/name: argocd-server
  aws-load-balancer-controller:
    namespace: aws-load-balancer-controller
    labels:
      app.kubernetes.io/name: aws-load-balancer-controller
  cert-manager:
    namespace: cert-manager
    labels:
      app.kubernetes.io/name: cert-manager
  cert-manager-cainjector:
    namespace: cert-manager
    labels:
      app.kubernetes.io/name: cainjector
  cert-manager-webhook:
    namespace: cert-manager
    labels:
      app.kubernetes.io/name: webhook
  datadog-agent:
    namespace: datadog
    labels:
      agent.datadoghq.com/component: agent
  datadog-cluster-agent:
    namespace: datadog
    labels:
      agent.datadoghq.com/component: cluster-agent
  datadog-cluster-checks-runner:
    namespace: datadog
    labels:
      agent.datadoghq.com/component: cluster-checks-runner
  datadog-operator:
    namespace: datadog
    labels:
      app.kubernetes.io/name: datadog-operator
  dns:
    namespace: kube-system
    labels:
      k8s-app: kube-dns
  internet:
    cidrs:
    - 0.0.0.0/5
    - 8.0.0.0/7
    - 11.0.0.0/8
    - 12.0.0.0/6
    - 16.0.0.0/4
    - 32.0.0.0/3
    - 64.0.0.0/3
    - 96.0.0.0/6
    - 100.0.0.0/10
    - 100.128.0.0/9
    - 101.0.0.0/8
    - 102.0.0.0/7
    - 104.0.0.0/5
    - 112.0.0.0/4
    - 128.0.0.0/3
    - 160.0.0.0/5
    - 168.0.0.0/8
    - 169.0.0.0/9
    - 169.128.0.0/10
    - 169.192.0.0/11
    - 169.224.0.0/12
    - 169.240.0.0/13
    - 169.248.0.0/14
    - 169.252.0.0/15
    - 169.255.0.0/16
    - 170.0.0.0/7
    - 172.0.0.0/12
    - 172.32.0.0/11
    - 172.64.0.0/10
    - 172.128.0.0/9
    - 173.0.0.0/8
    - 174.0.0.0/7
    - 176.0.0.0/4
    - 192.0.0.0/9
    - 192.128.0.0/11
    - 192.160.0.0/13
    - 192.169.0.0/16
    - 192.170.0.0/15
    - 192.172.0.0/14
    - 192.176.0.0/12
    - 192.192.0.0/10
    - 193.0.0.0/8
    - 194.0.0.0/7
    - 196.0.0.0/6
    - 200.0.0.0/5
    - 208.0.0.0/4
    - 224.0.0.0/3
  karpenter:
    namespace: karpenter
    labels:
      app.kubernetes.io/name: karpenter
  kyverno-admission-controller:
    namespace: kyverno
    labels:
      app.kubernetes.io/component: admission-controller
  kyverno-reports-controller:
    namespace: kyverno
    labels:
      app.kubernetes.io/component: reports-controller
  metrics-server:
    namespace: metrics-server
    labels:
      app.kubernetes.io/name: metrics-server
  nodes:
    cidrs:
    - 10.0.0.0/18
    - 10.0.64.0/18
    - 10.0.128.0/18
  pod-identity-agent:
    cidrs:
    - 169.254.170.23/32
  secops:
    namespace: secops
    labels:
      app.kubernetes.io/name: secops
  vault-drill:
    namespace: vault
    labels:
      app.kubernetes.io/name: vault
      app.kubernetes.io/instance: vault
      component: drill
  vault-kms-probe:
    namespace: vault
    labels:
      app.kubernetes.io/name: vault
      app.kubernetes.io/instance: vault
      component: kms-probe
  vault-servers:
    namespace: vault
    labels:
      app.kubernetes.io/name: vault
      app.kubernetes.io/instance: vault
      component: server
  vault-snapshot:
    namespace: vault
    labels:
      app.kubernetes.io/name: vault
      app.kubernetes.io/instance: vault
      component: snapshot
  velero:
    namespace: velero
    labels:
      app.kubernetes.io/name: velero
  vpc-endpoints:
    cidrs:
    - 10.0.208.0/23
    - 10.0.210.0/23
    - 10.0.212.0/23
flows:
- from: argocd-agent-load-balancer
  to: argocd-agent-principal
  ports:
  - 8443
  why: the agents
- from: argocd-agent-principal
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Kubernetes API
- from: argocd-agent-principal
  to: argocd-redis
  ports:
  - 6379
  why: cache
- from: argocd-agent-principal
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: argocd-application-controller
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Kubernetes API
- from: argocd-application-controller
  to: argocd-redis
  ports:
  - 6379
  why: cache
- from: argocd-application-controller
  to: argocd-repo-server
  ports:
  - 8081
  why: manifests
- from: argocd-application-controller
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: argocd-applicationset-controller
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Kubernetes API
- from: argocd-applicationset-controller
  to: argocd-repo-server
  ports:
  - 8081
  why: manifests
- from: argocd-applicationset-controller
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: argocd-notifications
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: the status of the Applications
- from: argocd-notifications
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: argocd-notifications
  to: internet
  ports:
  - 443
  why: Datadog's API
- from: argocd-redis
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: argocd-repo-server
  to: argocd-redis
  ports:
  - 6379
  why: cache
- from: argocd-repo-server
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: argocd-repo-server
  to: internet
  ports:
  - 443
  why: the Git repository and Helm charts
- from: argocd-server
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Kubernetes API
- from: argocd-server
  to: argocd-agent-principal
  ports:
  - 6379
  - 9090
  why: the state and live objects of all clusters
- from: argocd-server
  to: argocd-repo-server
  ports:
  - 8081
  why: manifests
- from: argocd-server
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: aws-load-balancer-controller
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: The controller watches Ingresses, Services and their endpoints.
- from: aws-load-balancer-controller
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: aws-load-balancer-controller
  to: internet
  ports:
  - 443
  why: The controller calls Elastic Load Balancing and ACM.
- from: aws-load-balancer-controller
  to: pod-identity-agent
  ports:
  - 80
  why: credentials from EKS Pod Identity
- from: aws-load-balancer-controller
  to: vpc-endpoints
  ports:
  - 443
  why: The controller finds subnets and security groups in EC2.
- from: cert-manager
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Kubernetes API
- from: cert-manager
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: cert-manager-cainjector
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Kubernetes API
- from: cert-manager-cainjector
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: cert-manager-webhook
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Kubernetes API
- from: cert-manager-webhook
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: api-server+control-plane
  to: aws-load-balancer-controller
  ports:
  - 9443
  why: webhook aws-load-balancer-controller
- from: api-server+control-plane
  to: cert-manager-webhook
  ports:
  - 10260
  why: webhook cert-manager-webhook
- from: api-server+control-plane
  to: datadog-cluster-agent
  ports:
  - 8000
  why: webhook datadog-webhook
- from: api-server+control-plane
  to: kyverno-admission-controller
  ports:
  - 9443
  why: webhook kyverno
- from: api-server+control-plane
  to: metrics-server
  ports:
  - 10250
  why: webhook metrics-server
- from: datadog-agent
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: the objects of the cluster, and the API server's metrics
- from: datadog-agent
  to: argocd-application-controller
  ports:
  - 8082
  why: the check argocd of argocd-application-controller
- from: datadog-agent
  to: argocd-notifications
  ports:
  - 9001
  why: the check argocd of argocd-notifications
- from: datadog-agent
  to: cert-manager
  ports:
  - 9402
  why: the check cert_manager of cert-manager
- from: datadog-agent
  to: datadog-cluster-agent
  ports:
  - 5005
  - 5000
  why: tags, checks and metrics
- from: datadog-agent
  to: dns
  ports:
  - 9153
  why: metrics of CoreDNS
- from: datadog-agent
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: datadog-agent
  to: internet
  ports:
  - 443
  why: Datadog's intake
- from: datadog-agent
  to: karpenter
  ports:
  - 8080
  why: the check karpenter of karpenter
- from: datadog-agent
  to: kyverno-admission-controller
  ports:
  - 8000
  why: the check kyverno of kyverno-admission-controller
- from: datadog-agent
  to: nodes
  ports:
  - 10250
  why: the pods and metrics of its kubelet
- from: datadog-agent
  to: nodes
  ports:
  - 61678
  why: the check openmetrics of aws-node
- from: datadog-agent
  to: vault-servers
  ports:
  - 8200
  why: secrets from Vault
- from: datadog-agent
  to: velero
  ports:
  - 8085
  why: the check velero of velero
- from: datadog-cluster-agent
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: the objects of the cluster, and the API server's metrics
- from: datadog-cluster-agent
  to: datadog-cluster-agent
  ports:
  - 5005
  why: a follower forwards requests to the leader
- from: datadog-cluster-agent
  to: datadog-cluster-checks-runner
  ports:
  - 5005
  why: the load of the runners
- from: datadog-cluster-agent
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: datadog-cluster-agent
  to: internet
  ports:
  - 443
  why: Datadog's intake
- from: datadog-cluster-agent
  to: vault-servers
  ports:
  - 8200
  why: secrets from Vault
- from: datadog-cluster-checks-runner
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: the objects of the cluster, and the API server's metrics
- from: datadog-cluster-checks-runner
  to: datadog-cluster-agent
  ports:
  - 5005
  why: cluster checks
- from: datadog-cluster-checks-runner
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: datadog-cluster-checks-runner
  to: internet
  ports:
  - 443
  why: Datadog's intake
- from: datadog-cluster-checks-runner
  to: vault-servers
  ports:
  - 8200
  why: secrets from Vault
- from: datadog-operator
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: the DatadogAgent and the objects that it makes of it
- from: datadog-operator
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: karpenter
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Karpenter watches pods and manages nodes.
- from: karpenter
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: karpenter
  to: internet
  ports:
  - 443
  why: Karpenter calls EKS, IAM, SQS, ARC and the price list.
- from: karpenter
  to: pod-identity-agent
  ports:
  - 80
  why: credentials from EKS Pod Identity
- from: karpenter
  to: vpc-endpoints
  ports:
  - 443
  why: Karpenter starts instances, and reads the AMI's ID from SSM.
- from: kyverno-admission-controller
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Kyverno reads its policies, and writes webhooks and reports.
- from: kyverno-admission-controller
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: kyverno-admission-controller
  to: internet
  ports:
  - 443
  why: Kyverno reaches other registries, ECR's S3 and Sigstore's TUF.
- from: kyverno-admission-controller
  to: vpc-endpoints
  ports:
  - 443
  why: Kyverno reads images and signatures in ECR.
- from: kyverno-reports-controller
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Kyverno reads its policies, and writes webhooks and reports.
- from: kyverno-reports-controller
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: kyverno-reports-controller
  to: internet
  ports:
  - 443
  why: Kyverno reaches other registries, ECR's S3 and Sigstore's TUF.
- from: kyverno-reports-controller
  to: vpc-endpoints
  ports:
  - 443
  why: Kyverno reads images and signatures in ECR.
- from: metrics-server
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Metrics Server lists nodes and pods, and authorises its callers.
- from: metrics-server
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: metrics-server
  to: nodes
  ports:
  - 10250
  why: Metrics Server reads the kubelets' metrics.
- from: secops
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: secops
  to: internet
  ports:
  - 443
  why: Datadog, and the gateway to S3
- from: secops
  to: pod-identity-agent
  ports:
  - 80
  why: credentials from EKS Pod Identity
- from: secops
  to: vault-servers
  ports:
  - 8200
  why: secrets from Vault
- from: secops
  to: vpc-endpoints
  ports:
  - 443
  why: S3, if it has an interface endpoint
- from: vault-drill
  to: datadog-agent
  ports:
  - 8125/UDP
  why: metrics
- from: vault-kms-probe
  to: datadog-agent
  ports:
  - 8125/UDP
  why: metrics
- from: vault-servers
  to: datadog-agent
  ports:
  - 8125/UDP
  why: metrics
- from: vault-snapshot
  to: datadog-agent
  ports:
  - 8125/UDP
  why: metrics
- from: velero
  to:
  - api-server
  - api-server+control-plane
  ports:
  - 443
  why: Velero reads and restores all objects.
- from: velero
  to: dns
  ports:
  - 53/UDP
  - 53
  why: DNS
- from: velero
  to: internet
  ports:
  - 443
  why: Velero reaches S3, whose gateway endpoint has public addresses.
- from: velero
  to: pod-identity-agent
  ports:
  - 80
  why: credentials from EKS Pod Identity
- from: velero
  to: vpc-endpoints
  ports:
  - 443
  why: Velero takes snapshots through EC2.
