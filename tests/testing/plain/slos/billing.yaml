version: sightline/v1
service: billing
labels:
  env: ${env}
slos:
  - name: availability
    objective: 99.9
    sli:
      apm: {env: "${env}", operation: flask.request}
    alerting:
      name: BillingFails
      notify: ["@pagerduty-billing"]
