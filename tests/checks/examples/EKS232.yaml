change: No self-healing
caught: EKS232
file: hub/kubernetes/gitops/manifests/environment-prod.yaml
in: ApplicationSet/prod
set:
  spec template spec syncPolicy automated selfHeal: false
