resource "datadog_monitor" "queue" {
  name    = "The mail queue grows"
  type    = "query alert"
  query   = "avg(last_5m):avg:queue.depth{*} > 100"
  message = "Add a worker. @slack-mail"
}
