# A `sightline.yaml`. Under that name, it would apply to the commands of all transcripts.
version: sightline/project/v1
name: shop
vars: {pager: "@slack-shop"}
environments:
  staging: {}
  prod: {project: shop, vars: {pager: "@pagerduty-shop"}}
slos: slos
gates: {environments: [prod], watch: 10m}
monitors: {path: monitors, project: checkout, environments: [prod]}
dashboards: {path: boards, source: shop/boards}
journeys: {path: journeys, project: "journeys-${env}", notify: ["${pager}"]}
external: operator
platform: {vault: cluster.yaml, signing: signing.yaml}
