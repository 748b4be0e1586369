apiVersion: datadoghq.com/v1alpha1
kind: DatadogMonitor
metadata: {name: queue}
spec:
  name: The mail queue grows
  type: query alert
  query: avg(last_5m):avg:queue.depth{*} > 100
  message: Add a worker. @slack-mail
