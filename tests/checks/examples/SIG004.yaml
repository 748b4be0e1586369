version: sightline/signing/v1
signers:
  ci: {key: {public: release.pub}}
rules:
  - {name: shop, images: [ghcr.io/acme/*], signers: [ci]}
