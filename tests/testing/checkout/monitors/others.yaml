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
