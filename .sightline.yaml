# The sample shop and the platform. The name has a dot, like the other settings at the top level.
version: sightline/project/v1
name: shop
slos: slo/specs
gates: {env: production, severities: [page, ticket]} # most inner services only open tickets
dashboards: dashboards/src/sightline_dashboards/boards
journeys:
  path: synthetics/journeys
  project: journeys-staging
  env: staging
  combine_as: shop
platform:
  signing: platform/signing/signing.yaml
  vault: platform/vault/clusters/hub.yaml
