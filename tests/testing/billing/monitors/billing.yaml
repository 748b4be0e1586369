kind: monitor
key: declined-payments
name: Many payments by {{method.name}} are declined
type: query alert
query: sum(last_10m):sum:billing.payments{env:${env},outcome:declined} by {method}.as_count() > 100
message: Ask the provider whether it has changed its fraud rules. @slack-billing
options: {thresholds: {critical: 100}, require_full_window: false}
---
kind: monitor
key: provider-timeouts
name: The provider does not answer
type: log alert
query: logs("env:${env} service:billing status:error @reason:timeout").index("*").rollup("count").last("5m") > 10
message: Look at the provider's status page. @slack-billing
options: {thresholds: {critical: 10}}
---
kind: monitor
key: failed-charges
name: Charges at Acme fail
type: trace-analytics alert
query: trace-analytics("env:${env} operation_name:billing.charge status:error @payment.provider:acme").rollup("count").last("5m") > 10
message: Switch to the second provider. @slack-billing
options: {thresholds: {critical: 10}}
---
kind: monitor
key: many-refunds
name: There are unusually many refunds
type: query alert
query: sum(last_1h):sum:trace.flask.request.hits{env:${env},service:billing,resource_name:post_/refunds}.as_count() > 500
message: Look for a stolen account. @slack-billing
options: {thresholds: {critical: 500}, require_full_window: false}
