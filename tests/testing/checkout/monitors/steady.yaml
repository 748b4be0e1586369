# These are also compared with the backend on the real clock.
kind: monitor
key: errors
name: errors
type: query alert
query: 'sum(last_2m):sum:trace.web.request.errors{env:${env}}.as_count() > 100'
message: Look. @slack-checkout
options: {"require_full_window": false}
---
kind: monitor
key: error-ratio-full-window
name: error-ratio-full-window
type: query alert
query: 'sum(last_5m):sum:trace.web.request.errors{env:${env}}.as_count() / sum:trace.web.request.hits{env:${env}}.as_count() > 0.3'
message: Look. @slack-checkout
options: {"require_full_window": true}
---
kind: monitor
key: queue-full-window
name: queue-full-window
type: query alert
query: 'min(last_3m):avg:checkout.queue{env:${env}} > 50'
message: Look. @slack-checkout
options: {"require_full_window": true}
---
kind: monitor
key: queue-by-host
name: queue-by-host
type: query alert
query: 'avg(last_1m):avg:checkout.queue{env:${env}} by {host} > 50'
message: Look. @slack-checkout
options: {"require_full_window": false}
---
kind: monitor
key: declined-by-provider
name: declined-by-provider
type: query alert
query: 'sum(last_2m):sum:checkout.declined{env:${env}} by {provider}.as_count() > 20'
message: Look. @slack-checkout
options: {"require_full_window": false, "new_group_delay": 120}
---
kind: monitor
key: latency-delayed
name: latency-delayed
type: query alert
query: 'percentile(last_2m):p95:checkout.latency{env:${env}} > 1'
message: Look. @slack-checkout
options: {"require_full_window": false, "evaluation_delay": 120}
---
kind: monitor
key: paid-too-few
name: paid-too-few
type: query alert
query: 'sum(last_2m):sum:checkout.paid{env:${env},provider:acme}.as_count() < 30'
message: Look. @slack-checkout
options: {"require_full_window": true}
---
kind: monitor
key: heartbeat-missing
name: heartbeat-missing
type: query alert
query: 'avg(last_1m):avg:checkout.heartbeat{env:${env}} < 0'
message: Look. @slack-checkout
options: {"require_full_window": false, "notify_no_data": true, "no_data_timeframe": 2}
---
kind: monitor
key: timeouts-in-logs
name: timeouts-in-logs
type: log alert
query: 'logs("env:${env} status:error @reason:timeout").index("*").rollup("count").by("@provider").last("5m") > 150'
message: Look. @slack-checkout
options: {"new_group_delay": 60}
---
kind: monitor
key: failed-spans
name: failed-spans
type: trace-analytics alert
query: 'trace-analytics("env:${env} status:error").rollup("count").by("@provider").last("5m") > 30'
message: Look. @slack-checkout
options: {"new_group_delay": 60, "evaluation_delay": 60}
---
kind: monitor
key: provider-down
name: provider-down
type: service check
query: '"checkout.provider".over("env:${env}").by("provider").last(3).count_by_status()'
message: Look. @slack-checkout
options: {"thresholds": {"critical": 2, "ok": 1, "warning": 1}}
---
kind: monitor
key: errors-and-queue
name: errors-and-queue
type: composite
query: '${monitor:errors} && ${monitor:queue-full-window}'
message: Look. @slack-checkout
options: {}
---
kind: monitor
key: too-many-errors
name: too-many-errors
type: query alert
query: 'sum(last_2m):sum:trace.web.request.errors{env:${env}}.as_count() > 160'
message: Look. @slack-checkout
options: {"require_full_window": false}
