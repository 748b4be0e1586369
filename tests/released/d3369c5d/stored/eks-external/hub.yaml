version: sightline/eks-hub/v1
company: sightline
repository: https://git.example.com/sightline.git
path: platform/eks/rendered
registry: registry.example.com/platform
release: 0.1.0
datadog_site: datadoghq.eu
vault:
  address: https://vault.acme.com:8243
  ca: vault-ca.crt
  networks:
  - 10.50.1.0/24
argocd:
  address: argocd-agent.acme.com:9443
  ca: argocd-ca.crt
  networks:
  - 34.90.20.7/32
