version: sightline/signing/v1
signers:
  ci: {github: {repository: acme/shop, workflow: release.yml, ref: refs/heads/main}}
rules:
  - name: shop
    images: [ghcr.io/acme/*]
    signers: [ci]
admission:
  namespaces: {shop: enforce}
