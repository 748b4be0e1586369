name: Budget of a deleted SLO
type: slo alert
query: error_budget("0123456789abcdef0123456789abcdef").over("30d") > 75
message: "@ops"
