version: sightline/signing/v1
signers:
  ci: {key: {public: ci.pub}}
  build: {github: {repository: acme/shop, workflow: release.yml, ref: refs/heads/main}}
rules:
  - name: shop
    images: [ghcr.io/acme/*]
    signers: [build]
    attestations: [{type: sbom, signers: [ci]}]
admission:
  namespaces: {shop: enforce}
