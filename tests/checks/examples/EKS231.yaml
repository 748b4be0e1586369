change: Prod follows main
caught: EKS231
file: hub/kubernetes/gitops/manifests/environment-prod.yaml
in: ApplicationSet/prod
set:
  spec generators 0 git revision: main
