version: sightline/v1
service: payments
slos:
- name: native
  objective: 95
  period: 28d
  labels:
    job: payments
  sli:
    events:
      prometheus:
        good_query: histogram_fraction(0, 0.2, sum(rate(duration_seconds{job="payments"}[{{.window}}]))) * histogram_count(sum(rate(duration_seconds{job="payments"}[{{.window}}])))
        total_query: histogram_count(sum(rate(duration_seconds{job="payments"}[{{.window}}])))
  windows:
  - name: fast
    severity: page
    long: 1h
    short: 5m
    burn_rate: 14
  - name: medium
    severity: page
    long: 6h
    short: 30m
    burn_rate: 7
  - name: slow
    severity: ticket
    long: 1d
    short: 2h
    burn_rate: 2
  - name: slowest
    severity: ticket
    long: 4d
    short: 6h
    burn_rate: 1
  alerting:
    name: ErrorBudgetBurn
    page_alert:
      disable: true
    ticket_alert:
      disable: true
---
version: sightline/v1
service: shop
slos:
- name: requests
  description: Requests that were answered.
  objective: 99.5
  period: 4w
  labels:
    team: checkout
    job: shop
  by:
  - route
  sli:
    events:
      prometheus:
        error_query: sum by (route) (rate(requests_total{job="shop",code=~"5.."}[{{.window}}]))
        total_query: sum by (route) (rate(requests_total{job="shop"}[{{.window}}]))
  windows:
  - name: fast
    severity: page
    long: 1h
    short: 5m
    burn_rate: 14
  - name: medium
    severity: page
    long: 6h
    short: 30m
    burn_rate: 7
  - name: slow
    severity: ticket
    long: 1d
    short: 2h
    burn_rate: 2
  - name: slowest
    severity: ticket
    long: 4d
    short: 6h
    burn_rate: 1
  alerting:
    name: RequestsFail
- name: latency
  objective: 99
  period: 1w
  labels:
    job: shop
  sli:
    events:
      prometheus:
        good_query: sum(rate(duration_seconds_bucket{job="shop",le="0.3"}[{{.window}}]))
        total_query: sum(rate(duration_seconds_count{job="shop"}[{{.window}}]))
  budget: averaged
  windows:
  - name: fast
    severity: page
    long: 15m
    short: 1m
    burn_rate: 14
  - name: medium
    severity: page
    long: 90m
    short: 8m
    burn_rate: 7
  - name: slow
    severity: ticket
    long: 6h
    short: 30m
    burn_rate: 2
  - name: slowest
    severity: ticket
    long: 1d
    short: 90m
    burn_rate: 1
  alerting:
    name: ErrorBudgetBurn
- name: up
  objective: 99.9
  period: 28d
  labels:
    job: shop
  sli:
    events:
      prometheus:
        error_query: sum(count_over_time(probe_success{job="shop"}[{{.window}}])) - sum(sum_over_time(probe_success{job="shop"}[{{.window}}]))
        total_query: sum(count_over_time(probe_success{job="shop"}[{{.window}}]))
  windows:
  - name: fast
    severity: page
    long: 1h
    short: 5m
    burn_rate: 14
  - name: medium
    severity: page
    long: 6h
    short: 30m
    burn_rate: 7
  - name: slow
    severity: ticket
    long: 1d
    short: 2h
    burn_rate: 2
  - name: slowest
    severity: ticket
    long: 4d
    short: 6h
    burn_rate: 1
  alerting:
    name: ErrorBudgetBurn
