version: sightline/vault-cluster/v1
name: vault
region: eu-central-1
zones: [eu-central-1a, eu-central-1b, eu-central-1c]
nodes: 5
software: {version: 1.21.0, image: vault, digest: "sha256:0000000000000000000000000000000000000000000000000000000000000001"}
helper: {image: sightline, digest: "sha256:0000000000000000000000000000000000000000000000000000000000000002"}
storage: {class_name: gp3-encrypted}
seal: {key: vault-hub-seal}
certificates: {issuer: platform-ca}
network: {kms_cidrs: [10.0.255.16/28], s3_cidrs: [10.0.255.32/28]}
clusters:
  - {name: hub, local: true, api: "https://kubernetes.default.svc", api_cidrs: [172.20.0.1/32], issuer: "https://oidc.example/hub"}
audit:
  - {name: file, kind: file, path: /vault/audit/audit.log}
  - {name: stdout, kind: stdout}
snapshots: {bucket: vault-hub-snapshots}
operators:
  - {name: ada, pgp_key: "(an armoured public key)"}
  - {name: grace, pgp_key: "(another)"}
