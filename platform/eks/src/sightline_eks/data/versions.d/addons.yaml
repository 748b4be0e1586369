version: sightline/eks-versions/v1
amis:
  al2023: {version: v20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}
charts:
  aws-load-balancer-controller:
    repository: https://aws.github.io/eks-charts
    chart: aws-load-balancer-controller
    version: 3.5.0
    source: https://github.com/kubernetes-sigs/aws-load-balancer-controller/tree/v3.5.0/helm/aws-load-balancer-controller
  external-dns:
    repository: https://kubernetes-sigs.github.io/external-dns
    chart: external-dns
    version: 1.21.1
    source: https://github.com/kubernetes-sigs/external-dns/tree/external-dns-helm-chart-1.21.1/charts/external-dns
  karpenter:
    repository: oci://public.ecr.aws/karpenter
    chart: karpenter
    version: 1.14.1
    kubernetes: ["1.30", "1.36"]
    source: https://github.com/aws/karpenter-provider-aws/blob/1d927085d/website/content/en/v1.14/upgrading/compatibility.md
  metrics-server:
    repository: https://kubernetes-sigs.github.io/metrics-server
    chart: metrics-server
    version: 3.13.1
    source: https://github.com/kubernetes-sigs/metrics-server/tree/metrics-server-helm-chart-3.13.1/charts/metrics-server
  velero:
    repository: https://vmware-tanzu.github.io/helm-charts
    chart: velero
    version: 12.1.0
    source: https://github.com/vmware-tanzu/helm-charts/tree/velero-12.1.0/charts/velero
images:
  aws-load-balancer-controller:
    repository: public.ecr.aws/eks/aws-load-balancer-controller
    tag: v3.5.0
    source: https://github.com/kubernetes-sigs/aws-load-balancer-controller/tree/v3.5.0
  external-dns:
    repository: registry.k8s.io/external-dns/external-dns
    tag: v0.21.0
    source: https://github.com/kubernetes-sigs/external-dns/tree/v0.21.0
  karpenter:
    repository: public.ecr.aws/karpenter/controller
    tag: 1.14.1
    source: https://github.com/aws/karpenter-provider-aws/tree/v1.14.1
  metrics-server:
    repository: registry.k8s.io/metrics-server/metrics-server
    tag: v0.8.1
    source: https://github.com/kubernetes-sigs/metrics-server/tree/v0.8.1
  velero:
    repository: docker.io/velero/velero
    tag: v1.18.1
    source: https://github.com/velero-io/velero/tree/v1.18.1
  velero-plugin-for-aws:
    repository: docker.io/velero/velero-plugin-for-aws
    tag: v1.14.2
    source: https://github.com/velero-io/velero-plugin-for-aws/tree/v1.14.2
