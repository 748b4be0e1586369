version: sightline/eks/v1
name: hub
account: "111111111111"
region: eu-central-1
hub: {company: acme, repository: "https://git.example.com/acme.git", registry: ghcr.io/acme, release: 1.0.0}
network: {cidr: 10.0.0.0/16}
cluster: {version: "1.36"}
access:
  key_administrators: [arn:aws:iam::111111111111:role/admin]
  grants: [{persona: break-glass, role: arn:aws:iam::111111111111:role/admin}]
budget: {monthly_usd: 1600}
node_groups: [{name: system, instance_types: [m5n.large]}]
