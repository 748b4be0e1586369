version: sightline/eks-versions/v1
charts:
  vault-injector:
    repository: https://helm.releases.hashicorp.com
    chart: vault
    version: 0.34.1
    source: https://github.com/hashicorp/vault-helm/blob/v0.34.1/Chart.yaml
images:
  # The servers, and the agents in injected pods.
  vault:
    repository: docker.io/hashicorp/vault
    tag: 1.21.0
    source: https://github.com/hashicorp/vault/tree/v1.21.0
  vault-k8s:
    repository: docker.io/hashicorp/vault-k8s
    tag: 1.7.6
    source: https://github.com/hashicorp/vault-helm/blob/v0.34.1/values.yaml
