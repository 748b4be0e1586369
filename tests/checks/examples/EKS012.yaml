version: sightline/vault-cluster/v1
policies:
  - {name: billing, paths: {secret/data/+/billing: [read]}}
roles:
  - name: billing
    cluster: nonprod
    service_accounts: [billing]
    namespaces: [shop]
    policies: [billing]
