apiVersion: datadoghq.com/v1alpha1
kind: DatadogMonitor
metadata: {name: disk}
spec:
  name: The disk is full
  type: metric alert
  query: avg(last_10m):avg:system.disk.in_use{*} by {host} > 0.9
  message: Free some space. @slack-shop
