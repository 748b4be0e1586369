applications:
  - {name: argocd, path: apps/billing}
