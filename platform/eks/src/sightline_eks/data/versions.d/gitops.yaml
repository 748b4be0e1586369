version: sightline/eks-versions/v1
charts:
  argo-cd:
    repository: https://argoproj.github.io/argo-helm
    chart: argo-cd
    version: 10.1.1
    # The minors that Argo CD 3.4 is tested with (docs/operator-manual/tested-kubernetes-versions.md); 3.5 adds 1.36.
    kubernetes: ["1.32", "1.35"]
    source: https://github.com/argoproj/argo-helm/tree/argo-cd-10.1.1/charts/argo-cd
  cert-manager:
    repository: https://charts.jetstack.io
    chart: cert-manager
    version: v1.21.1
    kubernetes: ["1.33", "1.36"]
    source: https://github.com/cert-manager/cert-manager/blob/v1.21.1/make/kind_images.sh
images:
  argocd: {repository: quay.io/argoproj/argocd, tag: v3.4.7, source: "https://github.com/argoproj/argo-cd/tree/v3.4.7"}
  argocd-agent:
    repository: quay.io/argoprojlabs/argocd-agent
    tag: v0.9.0
    source: https://github.com/argoproj-labs/argocd-agent/blob/v0.9.0/install/kubernetes/agent/kustomization.yaml
  argocd-redis:
    repository: ecr-public.aws.com/docker/library/redis
    tag: 8.2.3-alpine
    source: https://github.com/argoproj/argo-helm/blob/argo-cd-10.1.1/charts/argo-cd/values.yaml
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
