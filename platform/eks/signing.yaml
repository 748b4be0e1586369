# Who may sign the images that the clusters run. Each spec says which of its namespaces are checked.
version: sightline/signing/v1
signers:
  release:
    github: {repository: your.org/sightline, workflow: release.yml, ref: refs/tags/v*}
rules:
  - name: sightline
    images: [registry.example.com/platform/sightline-*]
    # The release workflow signs the images there. Without this line, a cluster refuses their copies.
    signed_as: [ghcr.io/your.org/sightline-*]
    signers: [release]
    attestations:
      - {type: provenance, source: https://github.com/your.org/sightline}
      - {type: sbom}
admission:
  kind: ImageValidatingPolicy
  kyverno: 1.19.1
  strict: true
  on_failure: deny
  # Other makers' images in the checked namespaces: the shop's stores, and Vault with its agent. images.lock pins them.
  exempt: [docker.io/library/postgres, docker.io/library/redis, docker.io/hashicorp/vault]
