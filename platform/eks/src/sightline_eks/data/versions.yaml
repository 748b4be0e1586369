# The versions that Sightline deploys. Entries of a versions.yaml beside the specs replace these.
version: sightline/eks-versions/v1

# `amis_after` is the last release without the minor in https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md.
# `amis.al2023` must have an image for each of these minors, and for no newer one: `readiness` relies on both.
kubernetes:
  "1.33": {standard_support: "2026-07-29", extended_support: "2027-07-29", amis_after: v20250514, source: "https://endoflife.date/amazon-eks"}
  "1.34": {standard_support: "2026-12-02", extended_support: "2027-12-02", amis_after: v20250904, source: "https://endoflife.date/amazon-eks"}
  "1.35": {standard_support: "2027-03-27", extended_support: "2028-03-27", amis_after: v20260107, source: "https://endoflife.date/amazon-eks"}
  "1.36": {standard_support: "2027-08-02", extended_support: "2028-08-02", amis_after: v20260505, source: "https://endoflife.date/amazon-eks"}

addons:
  # Only `aws eks describe-addon-versions` lists the builds of add-ons, so these are builds that others deploy: for 1.36 see
  # `source`, for 1.34 and 1.35 https://github.com/cookpad/terraform-aws-eks (versions.tf of release-1-34 and release-1-35).
  aws-ebs-csi-driver:
    versions: {"1.34": v1.56.0-eksbuild.1, "1.35": v1.56.0-eksbuild.1, "1.36": v1.62.0-eksbuild.1}
    source: https://github.com/cogrion/cogrion-bootstrap/blob/18873a529e6a3376b035a204c7beaf687061f54b/examples/terraform/aws-eks-byo/README.md
  coredns:
    versions: {"1.34": v1.13.2-eksbuild.1, "1.35": v1.13.2-eksbuild.1, "1.36": v1.14.3-eksbuild.3}
    source: https://github.com/cogrion/cogrion-bootstrap/blob/18873a529e6a3376b035a204c7beaf687061f54b/examples/terraform/aws-eks-byo/README.md
  eks-pod-identity-agent:
    versions: {"1.36": v1.3.10-eksbuild.3}
    source: https://github.com/cogrion/cogrion-bootstrap/blob/18873a529e6a3376b035a204c7beaf687061f54b/examples/terraform/aws-eks-byo/README.md
  kube-proxy:
    versions: {"1.34": v1.34.3-eksbuild.5, "1.35": v1.35.0-eksbuild.2, "1.36": v1.36.0-eksbuild.9}
    source: https://github.com/cogrion/cogrion-bootstrap/blob/18873a529e6a3376b035a204c7beaf687061f54b/examples/terraform/aws-eks-byo/README.md
  vpc-cni:
    versions: {"1.34": v1.21.1-eksbuild.3, "1.35": v1.21.1-eksbuild.3, "1.36": v1.22.3-eksbuild.1}
    source: https://github.com/cogrion/cogrion-bootstrap/blob/18873a529e6a3376b035a204c7beaf687061f54b/examples/terraform/aws-eks-byo/README.md

amis:
  al2023: {version: v20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}
  # The release of the managed node groups for each minor. Without one, EKS takes the newest when the minor changes.
  node-groups-1.34: {version: 1.34.9-20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}
  node-groups-1.35: {version: 1.35.6-20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}
  node-groups-1.36: {version: 1.36.2-20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}

charts:
  argo-cd:
    repository: https://argoproj.github.io/argo-helm
    chart: argo-cd
    version: 10.1.1
    # The minors that Argo CD 3.4 is tested with (docs/operator-manual/tested-kubernetes-versions.md); 3.5 adds 1.36.
    kubernetes: ["1.32", "1.35"]
    source: https://github.com/argoproj/argo-helm/tree/argo-cd-10.1.1/charts/argo-cd
  argo-rollouts:
    repository: https://argoproj.github.io/argo-helm
    chart: argo-rollouts
    version: 2.41.0
    # The minors that Argo Rollouts 1.9.1 is tested with (.github/workflows/testing.yaml).
    kubernetes: ["1.32", "1.35"]
    source: https://github.com/argoproj/argo-helm/tree/argo-rollouts-2.41.0/charts/argo-rollouts
  aws-load-balancer-controller:
    repository: https://aws.github.io/eks-charts
    chart: aws-load-balancer-controller
    version: 3.5.0
    source: https://github.com/kubernetes-sigs/aws-load-balancer-controller/tree/v3.5.0/helm/aws-load-balancer-controller
  cert-manager:
    repository: https://charts.jetstack.io
    chart: cert-manager
    version: v1.21.1
    kubernetes: ["1.33", "1.36"]
    source: https://github.com/cert-manager/cert-manager/blob/v1.21.1/make/kind_images.sh
  datadog-csi-driver:
    repository: https://helm.datadoghq.com
    chart: datadog-csi-driver
    version: 0.17.0
    source: https://github.com/DataDog/helm-charts/blob/datadog-csi-driver-0.17.0/charts/datadog-csi-driver/Chart.yaml
  datadog-operator:
    repository: https://helm.datadoghq.com
    chart: datadog-operator
    version: 2.25.1
    source: https://github.com/DataDog/helm-charts/blob/datadog-operator-2.25.1/charts/datadog-operator/Chart.yaml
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
  kyverno:
    repository: https://kyverno.github.io/kyverno
    chart: kyverno
    version: 3.8.2
    # The minors of Kyverno 1.18 (https://endoflife.date/kyverno).
    kubernetes: ["1.33", "1.35"]
    source: https://github.com/kyverno/kyverno/blob/v1.18.2/charts/kyverno/Chart.yaml
  metrics-server:
    repository: https://kubernetes-sigs.github.io/metrics-server
    chart: metrics-server
    version: 3.13.1
    source: https://github.com/kubernetes-sigs/metrics-server/tree/metrics-server-helm-chart-3.13.1/charts/metrics-server
  vault-injector:
    repository: https://helm.releases.hashicorp.com
    chart: vault
    version: 0.34.1
    source: https://github.com/hashicorp/vault-helm/blob/v0.34.1/Chart.yaml
  velero:
    repository: https://vmware-tanzu.github.io/helm-charts
    chart: velero
    version: 12.1.0
    source: https://github.com/vmware-tanzu/helm-charts/tree/velero-12.1.0/charts/velero

images:
  argo-rollouts:
    repository: quay.io/argoproj/argo-rollouts
    tag: v1.9.1
    source: https://github.com/argoproj/argo-rollouts/tree/v1.9.1
  argocd: {repository: quay.io/argoproj/argocd, tag: v3.4.7, source: "https://github.com/argoproj/argo-cd/tree/v3.4.7"}
  argocd-agent:
    repository: quay.io/argoprojlabs/argocd-agent
    tag: v0.9.0
    source: https://github.com/argoproj-labs/argocd-agent/blob/v0.9.0/install/kubernetes/agent/kustomization.yaml
  argocd-redis:
    repository: ecr-public.aws.com/docker/library/redis
    tag: 8.2.3-alpine
    source: https://github.com/argoproj/argo-helm/blob/argo-cd-10.1.1/charts/argo-cd/values.yaml
  aws-load-balancer-controller:
    repository: public.ecr.aws/eks/aws-load-balancer-controller
    tag: v3.5.0
    source: https://github.com/kubernetes-sigs/aws-load-balancer-controller/tree/v3.5.0
  cert-manager-cainjector:
    repository: quay.io/jetstack/cert-manager-cainjector
    tag: v1.21.1
    source: https://github.com/cert-manager/cert-manager/blob/v1.21.1/deploy/charts/cert-manager/values.yaml
  cert-manager-controller:
    repository: quay.io/jetstack/cert-manager-controller
    tag: v1.21.1
    source: https://github.com/cert-manager/cert-manager/blob/v1.21.1/deploy/charts/cert-manager/values.yaml
  cert-manager-webhook:
    repository: quay.io/jetstack/cert-manager-webhook
    tag: v1.21.1
    source: https://github.com/cert-manager/cert-manager/blob/v1.21.1/deploy/charts/cert-manager/values.yaml
  datadog-agent:
    repository: registry.datadoghq.com/agent
    tag: 7.81.2
    source: https://github.com/DataDog/datadog-operator/blob/v1.29.0/pkg/images/images.go
  datadog-cluster-agent:
    repository: registry.datadoghq.com/cluster-agent
    tag: 7.81.2
    source: https://github.com/DataDog/datadog-operator/blob/v1.29.0/pkg/images/images.go
  datadog-csi-driver:
    repository: gcr.io/datadoghq/csi-driver
    tag: 1.4.0
    source: https://github.com/DataDog/helm-charts/blob/datadog-csi-driver-0.17.0/charts/datadog-csi-driver/values.yaml
  datadog-csi-registrar:
    repository: registry.k8s.io/sig-storage/csi-node-driver-registrar
    tag: v2.0.1
    source: https://github.com/DataDog/helm-charts/blob/datadog-csi-driver-0.17.0/charts/datadog-csi-driver/values.yaml
  datadog-operator:
    repository: registry.datadoghq.com/operator
    tag: 1.29.0
    source: https://github.com/DataDog/helm-charts/blob/datadog-operator-2.25.1/charts/datadog-operator/values.yaml
  external-dns:
    repository: registry.k8s.io/external-dns/external-dns
    tag: v0.21.0
    source: https://github.com/kubernetes-sigs/external-dns/tree/v0.21.0
  karpenter:
    repository: public.ecr.aws/karpenter/controller
    tag: 1.14.1
    source: https://github.com/aws/karpenter-provider-aws/tree/v1.14.1
  kyverno:
    repository: reg.kyverno.io/kyverno/kyverno
    tag: v1.18.2
    source: https://github.com/kyverno/kyverno/blob/v1.18.2/charts/kyverno/values.yaml
  kyverno-pre:
    repository: reg.kyverno.io/kyverno/kyvernopre
    tag: v1.18.2
    source: https://github.com/kyverno/kyverno/blob/v1.18.2/charts/kyverno/values.yaml
  kyverno-reports:
    repository: reg.kyverno.io/kyverno/reports-controller
    tag: v1.18.2
    source: https://github.com/kyverno/kyverno/blob/v1.18.2/charts/kyverno/values.yaml
  metrics-server:
    repository: registry.k8s.io/metrics-server/metrics-server
    tag: v0.8.1
    source: https://github.com/kubernetes-sigs/metrics-server/tree/v0.8.1
  postgres:
    repository: docker.io/library/postgres
    tag: 17.11-alpine3.23
    source: https://github.com/docker-library/official-images/blob/37079fb336f572a88700cf32e5e1f6be54a04e8f/library/postgres
  redis:
    repository: docker.io/library/redis
    tag: 7.4.11-alpine3.21
    source: https://github.com/docker-library/official-images/blob/37079fb336f572a88700cf32e5e1f6be54a04e8f/library/redis
  # The servers, and the agents in injected pods.
  # Specs that name no version run this one, so it never changes. New specs get starter/vault-versions.yaml.
  vault:
    repository: docker.io/hashicorp/vault
    tag: 1.21.0
    source: https://github.com/hashicorp/vault/tree/v1.21.0
  vault-k8s:
    repository: docker.io/hashicorp/vault-k8s
    tag: 1.7.6
    source: https://github.com/hashicorp/vault-helm/blob/v0.34.1/values.yaml
  velero:
    repository: docker.io/velero/velero
    tag: v1.18.1
    source: https://github.com/velero-io/velero/tree/v1.18.1
  velero-plugin-for-aws:
    repository: docker.io/velero/velero-plugin-for-aws
    tag: v1.14.2
    source: https://github.com/velero-io/velero-plugin-for-aws/tree/v1.14.2
