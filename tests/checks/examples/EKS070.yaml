signing:
  policy: signing.yaml
  namespaces: {argocd: enforce}
