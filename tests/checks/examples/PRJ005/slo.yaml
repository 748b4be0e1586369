version: sightline/v1
service: billing
vars: {env: prod}
slos:
  - name: availability
    objective: 99.9
    sli: {apm: {env: "${env}", operation: flask.request}}
    alerting: {notify: ["@ops"]}
    tests:
      - {name: an outage, traffic: 200/m, errors: 100%x10m, expect: {page: none, ticket: 0m..20m}}
