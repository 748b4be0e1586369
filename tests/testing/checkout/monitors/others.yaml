kind: monitor
key: anomaly
name: anomaly
type: query alert
query: 'avg(last_4h):anomalies(avg:checkout.queue{env:${env}}, "basic", 2) >= 1'
message: Look. @slack-checkout
options: {"threshold_windows": {"trigger_window": "last_15m", "recovery_window": "last_15m"}, "thresholds": {"critical": 1}}
---
kind: monitor
key: anomaly-or-errors
name: anomaly-or-errors
type: composite
query: '${monitor:anomaly} || ${monitor:errors}'
message: Look. @slack-checkout
options: {}
---
kind: monitor
key: browser-errors
name: browser-errors
type: rum alert
query: 'rum("@type:error").rollup("count").last("5m") > 10'
message: Look. @slack-checkout
options: {}
---
kind: monitor
key: jump-of-queue
name: jump-of-queue
type: query alert
query: 'change(avg(last_1m),last_5m):avg:checkout.queue{env:${env}} > 50'
message: Look. @slack-checkout
options: {"require_full_window": false}
---
kind: monitor
key: queue-since-last-week
name: queue-since-last-week
type: query alert
query: 'avg(last_5m):avg:checkout.queue{env:${env}} / week_before(avg:checkout.queue{env:${env}}) > 5'
message: Look. @slack-checkout
options: {"require_full_window": false}
---
kind: monitor
key: few-requests
name: few-requests
type: query alert
query: 'sum(last_10m):sum:trace.web.request.hits{env:${env}}.as_count() < 500'
message: Look. @slack-checkout
options: {"require_full_window": false}
---
kind: slo
key: availability
name: Checkout is available
type: metric
query:
  numerator: sum:trace.web.request.hits{env:${env}}.as_count() - sum:trace.web.request.errors{env:${env}}.as_count()
  denominator: sum:trace.web.request.hits{env:${env}}.as_count()
thresholds: [{timeframe: 30d, target: 99}]
---
kind: monitor
key: burn
name: burn
type: slo alert
query: 'burn_rate("${slo:availability}").over("30d").long_window("1h").short_window("5m") > 14.4'
message: Look. @slack-checkout
options: {"thresholds": {"critical": 14.4}}
---
kind: monitor
key: any-error
name: any-error
type: log alert
query: 'logs("env:${env} status:error").index("*").rollup("count").last("1m") >= 100'
message: Look. @slack-checkout
options: {}
---
kind: monitor
key: busy
name: busy
type: query alert
query: 'sum(last_5m):sum:trace.web.request.hits{env:${env}} by {service}.as_count() >= 1000'
message: Look. @slack-checkout
options: {"require_full_window": false}
---
kind: monitor
key: draft
name: draft
type: query alert
query: 'avg(last_1m):avg:checkout.queue{env:${env}} > 1'
message: Look. @slack-checkout
draft_status: draft
options: {}
---
kind: monitor
key: europe
name: europe
type: log alert
query: 'logs("env:(prod-eu OR prod-uk) @reason:NOT_FOUND").index("*").rollup("count").last("5m") > 1'
message: Look. @slack-checkout
options: {}
---
kind: monitor
key: not-production
name: not-production
type: query alert
query: 'avg(last_1m):avg:checkout.queue{NOT env IN (prod,production) AND host:*} > 1'
message: Look. @slack-checkout
options: {}
---
kind: slo
key: uptime
name: Payments are not declined
type: monitor
monitor_ids: ['${monitor:queue-by-host}']
thresholds: [{timeframe: 30d, target: 99.9}]
---
kind: monitor
key: uptime-budget
name: uptime-budget
type: slo alert
query: 'error_budget("${slo:uptime}").over("30d") > 50'
message: Look. @slack-checkout
options: {"thresholds": {"critical": 50}}
