# The configuration of Zensical for `make docs`.
site_name: Sightline
theme:
  font: false # no requests to other hosts
  features: [content.code.copy, navigation.footer, navigation.indexes, search.highlight]
markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: {object: pymdownx.slugs.slugify, kwds: {case: lower}} # the anchors of GitHub
validation:
  invalid_links: true
  invalid_link_anchors: true
# A folder stands for its pages: the README, then the others in the order of its last links to them.
nav:
  - Manual: README.md
  - Overview: overview.md
  - Getting started: start/
  - SLOs: slo/
  - Datadog as code: datadog/
  - Dashboards: dashboards/
  - Journeys and load tests: synthetics/
  - Incidents: incidents/
  - Telemetry: telemetry/
  - Local backend: local/
  - EKS: eks/
  - Vault: vault/
  - Kubernetes checks: kube/
  - Signing: signing/
  - Compliance: compliance/
  - Security operations: secops/
  - Runbooks:
      - Shop: runbooks/shop/
      - EKS: runbooks/eks/
      - Vault: runbooks/vault/
      - Signing: runbooks/signing/
  - Reference: reference/
  - Commands: commands/
  - Specs and JSON: fields/
  - Finding codes: checks/
  - Older upgrades: upgrades/
  - Development: development/
  - Decisions: adr/
