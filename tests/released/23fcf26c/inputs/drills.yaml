version: sightline/drills/v1
monitor_tags: ["team:billing"]
vars: {metric: billing.errors}
drills:
  - name: failing-invoices
    description: Invoices fail.
    service: billing
    start:
      request:
        url: ${DD_HOST}/api/v1/series
        json: {series: [{metric: "${metric}", points: [[MINUTE_AGO, 9]]}]}
    stop:
      request: {method: GET, url: "${DD_HOST}/healthz", headers: {Accept: application/json}}
      timeout: 30s
    fires:
      - {name: billing errors, within: 2m}
    quiet:
      - tags: ["signal:disk"]

  - name: dead-payments
    service: payments
    start:
      - shop: kill payments
      - command: echo 'payments is down'
    stop:
      - shop: start payments
      - command: [echo, payments is up]
    fires:
      - {id: 1234567, group: ["env:staging"], within: 20m}
    for: 5m
    max_pages: 1
    cause: {service: payments, within: 4m}
