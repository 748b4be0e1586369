apiVersion: v2
name: sightline-vault
description: A highly available Vault or OpenBao cluster with auto-unseal by AWS KMS. `sightline vault render` writes the values.
type: application
version: 0.1.0
appVersion: 1.21.0
# Required for sidecars (1.33) and the preStop action `sleep` (1.34).
kubeVersion: ">=1.34.0-0"
keywords: [vault, openbao, secrets]
icon: https://developer.hashicorp.com/favicon.svg
