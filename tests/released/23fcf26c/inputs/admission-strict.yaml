version: sightline/signing/v1
signers:
  release:
    github: {repository: your.org/sightline, workflow: release.yml, ref: refs/tags/v*}
rules:
  - name: sightline
    images: [registry.example.com/platform/sightline-*]
    signers: [release]
    attestations:
      - {type: provenance, source: https://github.com/your.org/sightline}
      - {type: sbom}
admission:
  on_failure: deny
  strict: true
  namespaces: {shop: enforce}
