addons:
  needs: [key-secrets.yaml]
