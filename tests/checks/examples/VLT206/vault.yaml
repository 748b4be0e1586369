# What Vault answers to reads, by path.
get:
  sys/policies/acl/snapshot: {policy: 'path "secret/*" { capabilities = ["read"] }'}
lists:
  sys/policies/acl: [snapshot]
