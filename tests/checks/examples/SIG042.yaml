version: sightline/signing/v1
sigstore: sigstore.json
signers:
  ci: {key: {public: release.pub}}
rules:
  - {name: shop, images: [ghcr.io/acme/*], signers: [ci]}
instance:
  domain: sigstore.acme.com
  region: eu-central-1
  bucket: acme-sigstore
  aws_cli_image: registry.example.com/aws-cli@sha256:0000000000000000000000000000000000000000000000000000000000000000
  load_balancer_cidrs: [10.0.0.0/24]
  endpoint_cidrs: [10.0.1.0/28]
