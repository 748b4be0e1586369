version: sightline/signing/v1
signers:
  release:
    github: {repository: acme/shop, workflow: release.yml, ref: refs/tags/v*}
  pipeline:
    kubernetes: {issuer: "https://oidc.example.com", namespace: ci, service_account: builder}
  staff:
    keyless: {issuer: "https://login.example.com", identity: "*@example.com"}
  retired:
    key: {public: signer.pub, log: true}
    not_after: 2026-06-01T00:00:00Z
rules:
  - name: shop
    images: [registry.example.com/shop/*]
    files: ["*.whl"]
    signers: [release, pipeline, staff, retired]
    threshold: 2
    max_age: 90d
    legacy: false
    signed_as: [origin.example.com/shop/*]
    require_repository: true
    min_version: 1.2.0
    attestations:
      - {type: provenance, signers: [release], max_age: 30d, source: "https://github.com/acme/*"}
revoked: ["sha256:0000000000000000000000000000000000000000000000000000000000000000"]
builders:
  - {id: "https://builder.example.com", signers: [release], max_level: 3}
source_systems:
  - {id: "https://source.example.com", signers: [pipeline], max_level: 2}
