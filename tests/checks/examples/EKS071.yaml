signing:
  policy: signing.yaml
  namespaces: {secret-sample: enforce}
