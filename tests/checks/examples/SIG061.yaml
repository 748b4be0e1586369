version: sightline/signing/v1
signers:
  ci: {github: {repository: acme/shop, workflow: release.yml, ref: "refs/tags/v*"}}
rules:
  - {name: shop, files: ["*.tar.gz"], signers: [ci]}
