# Who may sign what. `sightline sign`, `verify` and `signing render` read this file: review changes to it like code.
version: sightline/signing/v1
sigstore: public

signers:
  release:
    key:
      public: release.pub
      private: release.key

rules:
  - name: release
    files:
    - '*'
    signers: [release]
    # Require these as soon as your builds attach them:
    # attestations: [{type: provenance}, {type: sbom}]

# `sightline slsa level` gives more than Build L1 only to the builders that you name here.
# builders:
#   - {id: "URI", signers: [release], max_level: 2}

# To check the pods of a cluster, name namespaces and run `sightline signing render`. Begin with audit, then enforce.
admission:
  kind: ImageValidatingPolicy
  kyverno: 1.19.1
  strict: true
  # namespaces: {default: audit}
