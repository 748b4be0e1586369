# Who may sign the releases of Sightline. See docs/reference/releases.md.
# Replace `your.org` by the owner of the repository on GitHub, in lower case for the images. No account can have that name.
version: sightline/signing/v1
signers:
  release:
    github: {repository: your.org/sightline, workflow: release.yml, ref: refs/tags/v*}
rules:
  - name: files
    files: [sightline.release.json, "sightline-*.tgz", "sightline-*.tar.gz", requirements.lock]
    signers: [release]
    attestations:
      - {type: provenance, source: "https://github.com/your.org/sightline"}
  - name: programs
    files: ["sightline_toolkit-*.whl"]
    images: ["ghcr.io/your.org/sightline-*"]
    signers: [release]
    legacy: false
    attestations:
      - {type: provenance, source: "https://github.com/your.org/sightline"}
      - {type: sbom}
builders:
  # The workflow that builds also writes its provenance, so Build L3 is out of its reach.
  - id: https://github.com/your.org/sightline/.github/workflows/release.yml@refs/tags/v*
    signers: [release]
    max_level: 2
