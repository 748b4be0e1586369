kind: monitor
key: declined
name: Many payments are declined
type: query alert
query: sum(last_10m):sum:billing.declined{env:${env}}.as_count() > 100
message: Ask the provider. @slack-billing
options: {thresholds: {critical: 100}, require_full_window: false}
---
kind: monitor
key: error-logs
name: Many errors are logged
type: log alert
query: logs("env:${env} status:error").index("*").rollup("count").last("10m") > 100
message: Read them. @slack-billing
options: {thresholds: {critical: 100}}
