version: sightline/project/v1
name: billing
environments:
  prod: {}
slos: slos
monitors: monitors
dashboards: {path: dashboards, source: billing}
external: [terraform/plan.json]
