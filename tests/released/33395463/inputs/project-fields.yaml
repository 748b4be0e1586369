# The fields and forms of `sightline.yaml` that project.yaml lacks. It is read, but not run.
version: sightline/project/v1
name: shop
slos:
  - slos
  - {path: slo.prometheus.yaml, backend: prometheus, include: [slo], exclude: [draft], plugins: [boards], windows: [probes], default_period: 28d, name_suffix: ""}
gates:
  - {env: live, identifier: canary, severities: [page, ticket], watch: 10m, warmup: 2m, allow_no_data: true, dry_run: true}
monitors: [monitors]
dashboards: boards
journeys:
  - {path: journeys, env: live, locations: [eu, us, asia], min_locations_failed: 3, objective: 99.5, slo: false}
  - {path: probes, project: site, env: live, combine_as: shop, notify_tickets: ["@slack-shop"], name_suffix: live}
external: [operator]
platform: {compliance: compliance/compliance.yaml, eks: eks, kube: [pod.yaml, policies.json]}
repository: git.example.com/acme/shop
moved:
  - {from: service.basket, to: service.cart}
  - {from: project.store, to: project.shop}
removed: [service.search, monitor.queue-*]
prometheus: {url: "https://mimir.example/prometheus", headers: {X-Scope-OrgID: "shop"}, token_variable: MIMIR_TOKEN, user: 1234}
coverage: {exclude: [aws.*]}
cardinality: {max_series: 5000, max_series_per_metric: 200, metrics: {shop.orders.*: 1000}}
prometheus_rule_labels: {release: monitoring}
