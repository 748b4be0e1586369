# The fields and forms of `sightline.yaml` that project.yaml lacks. It is read, but not run.
version: sightline/project/v1
name: shop
slos:
  - slos
  - {path: slo.prometheus.yaml, backend: prometheus, include: [slo], exclude: [draft], plugins: [boards], windows: [probes], default_period: 28d}
gates:
  - {env: live, identifier: canary, severities: [page, ticket], watch: 10m, warmup: 2m, allow_no_data: true, dry_run: true}
monitors: [monitors]
dashboards: boards
journeys: {path: journeys, env: live, locations: [eu, us, asia], min_locations_failed: 3, objective: 99.5, slo: false}
external: [operator]
platform: {compliance: compliance/compliance.yaml, eks: eks, kube: [pod.yaml, policies.json]}
