version: sightline/v1
service: billing
vars: {env: prod}
slos:
  - name: availability
    objective: 99.9
    sli: {apm: {env: "${env}", operation: flask.request}}
    alerting: {notify: ["@ops"]}
