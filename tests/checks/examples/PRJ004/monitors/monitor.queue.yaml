name: Queue
type: query alert
query: avg(last_5m):avg:queue.depth{*} > 5
message: "@ops"
