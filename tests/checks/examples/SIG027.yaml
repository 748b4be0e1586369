version: sightline/signing/v1
signers:
  ci: {key: {public: ci.pub}}
rules:
  - name: shop
    images: [ghcr.io/acme/*]
    signers: [ci]
admission:
  namespaces: {shop: enforce}
