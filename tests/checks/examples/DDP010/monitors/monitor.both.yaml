name: Both
type: composite
query: 41 && 42
message: "@ops"
